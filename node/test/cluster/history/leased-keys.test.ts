import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historyLimits } from "#cluster/history";
import { rangeOfPrefix } from "#cluster/replicas";
import { LeasedKeys } from "../../../src/cluster/history/leased-keys.ts";
import { aDelete, aGrant, aPut, aTxn } from "../mvcc/a-cluster.ts";
import { enabling, Logged } from "./a-log.ts";

const putsOf = (keys, lease) => keys.map((key) => aPut(`${key}=v`, { lease }).put);

function aTxnOf(puts) {
  return aTxn({ success: puts.map((put) => ({ ...etcd.requestOpWire.empty(), requestPut: put })) });
}

describe("the logged keys of a lease", () => {
  it("HISTORY_LEASE_FULL: are no more than one deletion may have", () => {
    const cluster = new Logged();
    const aBatch = (keys, sequence) => ({
      bulkBatch: etcd.PackedBatch.from({ client: 1n, sequence, puts: putsOf(keys, 7n) }),
    });
    const leased = (key, lease = 7n) => aPut(`${key}=v`, { lease });
    for (const id of [7, 8]) cluster.tell(aGrant(id));
    const batches = BigInt(historyLimits.deletedKeysMax / 4000);
    for (let batch = 1n; batch <= batches; batch++) {
      const keys = Array.from({ length: 4000 }, (_, at) => `/p/${100n + batch}/${1000 + at}`);
      cluster.tell(aBatch(keys, batch));
    }
    cluster.tell(leased("/p/z"));
    assert.equal(cluster.tell(enabling()), "HISTORY_LEASE_FULL");
    assert.ok(cluster.machine.history.isEmpty);
    cluster.tell(leased("/p/z", 8n));
    cluster.tell(enabling());
    const { head, machine } = cluster;
    const { revision } = machine;
    const more = [leased("/p/z"), aTxnOf(putsOf(["/p/y"], 7n)), aBatch(["/p/y"], batches + 1n)];
    for (const request of more) assert.equal(cluster.tell(request), "HISTORY_LEASE_FULL");
    assert.deepEqual([cluster.head, machine.revision], [head, revision]);
    const allowed = [leased("/p/101/1000"), leased("/q/a"), aDelete("/p/101/1001"), leased("/p/z")];
    for (const request of allowed) cluster.tell(request);
    assert.equal(machine.revision, revision + allowed.length);
    assert.equal(cluster.tell(enabling("/q/")), "HISTORY_LEASE_FULL");
  });

  it("are counted exactly, whatever was counted before", () => {
    const prefixes = ["/a/", "/b/", "/c/", "/d/"];
    const keysMax = 60;
    const run = fc
      .tuple(fc.constantFrom(...prefixes), fc.nat(30), fc.integer({ min: 1, max: 40 }))
      .map(([prefix, from, length]) => Array.from({ length }, (_, at) => prefix + (from + at)));
    const step = fc.record({
      kind: fc.constantFrom("put", "put", "put", "put", "delete", "enable", "enable", "revoke"),
      keys: run,
      lease: fc.constantFrom(0n, 1n, 1n, 1n, 2n),
    });
    const property = fc.property(fc.array(step, { minLength: 30, maxLength: 50 }), (steps) => {
      const cluster = new Logged();
      const { leases, history } = cluster.machine;
      const limit = new LeasedKeys({ leases, logs: history.logs, keysMax });
      const [model, logged] = [new Map(), new Set()];
      const isOver = (keys, prefixesLogged, id) =>
        [...keys].filter(([key, one]) => one === id && prefixesLogged.has(key.slice(0, 3))).length >
        keysMax;
      for (const { kind, keys, lease } of steps) {
        for (const id of [1, 2]) cluster.tell(aGrant(id));
        const prefix = keys[0].slice(0, 3);
        if (kind === "put") {
          const after = new Map([...model, ...keys.map((key) => [key, lease])]);
          const request = aTxnOf(putsOf(keys, lease));
          const isRefused = limit.refusalOf(request) !== undefined;
          assert.equal(isRefused, lease !== 0n && isOver(after, logged, lease));
          if (isRefused) continue;
          cluster.tell(request);
          for (const key of keys) model.set(key, lease);
        } else if (kind === "delete") {
          for (const key of keys) cluster.tell(aDelete(key));
          for (const key of keys) model.delete(key);
        } else if (kind === "revoke") {
          cluster.tell({ leaseRevoke: { id: lease } });
          for (const [key, id] of model) if (id === lease) model.delete(key);
        } else if (!logged.has(prefix)) {
          const isRefused = finish(limit.checkRange(rangeOfPrefix(prefix))) !== undefined;
          const after = new Set([...logged, prefix]);
          assert.equal(isRefused, isOver(model, after, 1n) || isOver(model, after, 2n));
          if (isRefused) continue;
          cluster.tell(enabling(prefix));
          logged.add(prefix);
        }
      }
    });
    fc.assert(property, { numRuns: 25 });
  });
});
