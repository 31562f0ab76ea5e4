import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historyLimits } from "#cluster/history";
import { keysPerStep } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { bulkPartWire, partKind } from "#cluster/shards";
import { txnPartWire } from "../../../src/cluster/shards/commit/txn-messages.ts";
import { LeasedKeys } from "../../../src/cluster/history/leased-keys.ts";
import { aDelete, aGrant, aPut, aTxn } from "../mvcc/a-cluster.ts";
import { enabling, Logged } from "./a-log.ts";

const leased = (key, lease = 7n) => aPut(`${key}=v`, { lease });
const putsOf = (keys, lease) => keys.map((key) => leased(key, lease).put);

function aTxnOf(puts) {
  return aTxn({ success: puts.map((put) => ({ ...etcd.requestOpWire.empty(), requestPut: put })) });
}

const keysMax = 60;
const prefixOf = (key: string) => key.slice(0, 3);

function isOver(leases: Map<string, bigint>, logged: Set<string>) {
  const ids = [...leases].filter(([key]) => logged.has(prefixOf(key))).map(([, id]) => id);
  return [1n, 2n].some((id) => ids.filter((one) => one === id).length > keysMax);
}

/** Makes each change that the limit allows, both in a cluster and in plain maps. */
class Model {
  cluster = new Logged();
  leases = new Map<string, bigint>();
  logged = new Set<string>();
  limit = new LeasedKeys({
    leases: this.cluster.machine.leases,
    logs: this.cluster.machine.history.logs,
    keysMax,
  });

  put({ keys, lease, isPrepared }) {
    const after = new Map([...this.leases, ...keys.map((key) => [key, lease])]);
    const request = aTxnOf(putsOf(keys, lease));
    if (isPrepared === true) finish(this.limit.prepare([request]));
    const isRefused = this.limit.refusalOf(request) !== undefined;
    assert.equal(isRefused, isOver(after, this.logged));
    if (isRefused) return;
    this.cluster.tell(request);
    this.leases = after;
  }

  delete({ keys }) {
    for (const key of keys) this.cluster.tell(aDelete(key));
    for (const key of keys) this.leases.delete(key);
  }

  revoke({ lease }) {
    this.cluster.tell({ leaseRevoke: { id: lease } });
    this.leases = new Map([...this.leases].filter(([, id]) => id !== lease));
  }

  enable({ keys }) {
    const prefix = prefixOf(keys[0]);
    if (this.logged.has(prefix)) return;
    const isRefused = finish(this.limit.checkRange(rangeOfPrefix(prefix))) !== undefined;
    assert.equal(isRefused, isOver(this.leases, new Set([...this.logged, prefix])));
    if (isRefused) return;
    this.cluster.tell(enabling(prefix));
    this.logged.add(prefix);
  }
}

/** Lease 7 has 1,000 logged keys and lease 8 has five, which nobody has counted yet. */
function aRestarted() {
  const cluster = new Logged();
  for (const request of [aGrant(7), aGrant(8), enabling()]) cluster.tell(request);
  const keys = Array.from({ length: 1005 }, (_, at) => `/p/${at}`);
  cluster.tell(aTxnOf([...putsOf(keys.slice(5), 7n), ...putsOf(keys.slice(0, 5), 8n)]));
  cluster.tell(leased("/q/a"));
  cluster.save();
  cluster.restart();
  const { machine } = cluster;
  const keysOf = machine.leases.keysOf.bind(machine.leases);
  let reads = 0;
  machine.leases.keysOf = (id, from) => keysOf(id, from).filter(() => ++reads > 0);
  /** The most keys of leases that one step of the work reads. */
  const readsMaxOf = (work) => {
    let max = 0;
    for (let isDone = false; !isDone; max = Math.max(max, reads)) {
      reads = 0;
      isDone = work.next().done;
    }
    return max;
  };
  return { machine, readsMaxOf };
}

const whole = (request) => ({ ...etcd.internalRaftRequestWire.empty(), ...request });

describe("the logged keys of a lease", () => {
  it("HISTORY_LEASE_FULL: are no more than one deletion may have", () => {
    const cluster = new Logged();
    const aBatch = (keys, sequence) => ({
      bulkBatch: etcd.PackedBatch.from({ client: 1n, sequence, puts: putsOf(keys, 7n) }),
    });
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
    const resent = cluster.tell(aBatch(["/p/101/1001"], 1n));
    assert.deepEqual([resent.kind, machine.revision], ["bulkBatch", revision + allowed.length]);
  });

  it("are counted in steps when another prefix is logged", () => {
    const { machine, readsMaxOf } = aRestarted();
    const entry = { index: machine.appliedIndex + 1, request: whole(enabling("/q/")) };
    assert.equal(readsMaxOf(machine.applyInSteps(entry)), keysPerStep);
  });

  it("are counted in steps ahead of a check, which then reads none", () => {
    const request = whole(aTxnOf([...putsOf(["/p/y"], 7n), ...putsOf(["/p/z"], 8n)]));
    const chainHeight = { parts: [{ txn: request.txn }] };
    for (const prepared of [request, { chainHeight }]) {
      const { machine, readsMaxOf } = aRestarted();
      assert.equal(readsMaxOf(machine.history.prepare(prepared)), keysPerStep);
      const check = { next: () => ({ done: true, value: machine.history.refusalOf(request) }) };
      assert.equal(readsMaxOf(check), 0);
    }
  });

  it("are counted in steps for a put after a restart", () => {
    const { machine, readsMaxOf } = aRestarted();
    const entry = { index: machine.appliedIndex + 1, request: whole(leased("/p/z")) };
    assert.equal(readsMaxOf(machine.applyInSteps(entry)), keysPerStep);
  });

  it("are counted in steps for a shard's vote", () => {
    const puts = putsOf(["/p/z"], 7n);
    const batch = { client: 1n, sequence: 1n, puts };
    const pieces = [{ number: 0, branch: 0, operation: aTxnOf(puts).txn.success[0] }];
    for (const part of [
      { kind: partKind.bulkBatch, body: bulkPartWire.encode({ ...bulkPartWire.empty(), batch }) },
      { kind: partKind.txn, body: txnPartWire.encode({ ...txnPartWire.empty(), pieces }) },
    ]) {
      const { machine, readsMaxOf } = aRestarted();
      assert.equal(readsMaxOf(machine.shards.commits.open(part).vote()), keysPerStep);
    }
  });

  it("are counted exactly, whatever was counted before", () => {
    const prefixes = ["/a/", "/b/", "/c/", "/d/"];
    const run = fc
      .tuple(fc.constantFrom(...prefixes), fc.nat(30), fc.integer({ min: 1, max: 40 }))
      .map(([prefix, from, length]) => Array.from({ length }, (_, at) => prefix + (from + at)));
    const step = fc.record({
      kind: fc.constantFrom("put", "put", "put", "put", "delete", "enable", "enable", "revoke"),
      keys: run,
      lease: fc.constantFrom(0n, 1n, 1n, 1n, 2n),
      isPrepared: fc.boolean(),
    });
    const property = fc.property(fc.array(step, { minLength: 30, maxLength: 50 }), (steps) => {
      const model = new Model();
      for (const { kind, ...given } of steps) {
        for (const id of [1, 2]) model.cluster.tell(aGrant(id));
        model[kind](given);
      }
    });
    fc.assert(property, { numRuns: 25 });
  });
});
