import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { boundsOf } from "#cluster/tables";
import { findRecords } from "../../../src/api/etcd/tables/find.ts";
import { tableMethods, tableService } from "../../../src/api/etcd/tables/service.ts";
import { aCommand, aTable } from "../../cluster/tables/a-table.ts";
import { activeActive, activePassive, federated, keyOf, puts, remote } from "./a-federation.ts";
import { administer, threeShards } from "./commit/three-shards.ts";
import { addUsers } from "./leases/a-client.ts";

const callerAt = ({ user }) => ({
  commonName: user,
  requestBytes: 0,
  signal: new AbortController().signal,
  header: () => undefined,
});

async function call(site, [name, fields]) {
  const method = tableMethods(site.handler)[tableService + name];
  const { wires } = method;
  const request = wires.request.encode({ ...wires.request.empty(), ...fields });
  return wires.response.decode(await method.answer(request, callerAt(site)));
}

/** Does the work of each site's leader. */
async function build(sites) {
  for (const { backend } of sites) {
    const next = () => backend.machine.tables.indexes.nextBatch();
    for (let batch = next(); batch !== undefined; batch = next())
      await backend.propose(aCommand({ batch }));
  }
}

/** The keys whose `n` is that value, how many records were read, and by which indexes. */
async function find(site, { n, revision = 0n }) {
  const conditions = [{ column: "n", operator: "=", value: String(n) }];
  const request = { ...etcd.findRequestWire.empty(), conditions, revision };
  const table = site.backend.machine.tables.get("t");
  const search = { table, request, caller: callerAt(site) };
  const pages = await Array.fromAsync(findRecords(site.handler, search));
  return {
    keys: pages.flatMap(({ kvs }) => kvs.map(({ key }) => textFromBytes(key).slice(3))).join(),
    examined: pages.reduce((sum, { examined }) => sum + examined, 0),
    indexes: [...new Set(pages.map(({ index }) => index))],
  };
}

const strict = aTable({ isStrict: true });
const indexed = aTable({ indexes: ["n"] });
const slash = bytesFromText("/");
const misfit = { code: "TABLE_MISFIT", message: /the field "n" must be an integer/ };
const records = ["a", "b", "c", "d", "e", "f"].map((key, at) => `${key}={"n":${at % 2}}`);

describe("a table on shards", () => {
  it(
    "is defined through any node, and refuses on every shard, also within a spanning transaction",
    threeShards(async ({ c1, c2, sites }) => {
      assert.deepEqual((await call(c1, ["Create", strict])).notices, []);
      await assert.rejects(call(c2, ["Create", strict]), { code: "TABLE_EXISTS" });
      for (const site of sites) {
        await assert.rejects(site.put('d={"n":"x"}'), misfit);
        await assert.rejects(site.txn({ success: puts('b={"n":1}', 'd={"n":"x"}') }), misfit);
      }
      assert.deepEqual(await c1.records(), []);
      await call(c2, ["Drop", { name: "t" }]);
      for (const site of sites) await site.put("d=text");
    }),
  );

  it(
    "reaches a shard that was away, which a notice names until then",
    threeShards(async ({ c0, c1, c2, isolate, network, until }) => {
      isolate(c2);
      const { tables, notices } = await call(c1, ["Create", indexed]);
      assert.equal(tables[0].indexes[0].state, "unknown");
      assert.match(notices.join(), /^the shard c2 does not answer/);
      await assert.rejects(call(c2, ["Create", strict]), { code: "REPLICA_UNREACHABLE" });
      network.heal();
      await until(() => c2.backend.machine.tables.digest === c0.backend.machine.tables.digest);
    }),
  );

  it(
    "is searched by each shard's index, which follows a move with its history",
    threeShards(async ({ c0, c1, c2, sites, until }) => {
      await c0.txn({ success: puts(...records) });
      await call(c2, ["Create", indexed]);
      await build(sites);
      const { revision } = (await c1.put('a={"n":0}')).header;
      await c2.txn({ success: puts('a={"n":1}', 'b={"n":0}') });
      await administer(c0, { action: "move", shard: "c2", prefix: keyOf("b") });
      for (const site of sites) {
        assert.deepEqual(await find(site, { n: 1 }), {
          keys: "a,d,f",
          examined: 3,
          indexes: ["n"],
        });
        assert.equal((await find(site, { n: 1, revision })).keys, "b,d,f");
      }
      await administer(c0, { action: "move", shard: "c0", prefix: keyOf("f") });
      await until(() => c1.backend.machine.tables.indexes.bytes === 0);
      const [{ state, keysDone }] = (await call(c1, ["List", {}])).tables[0].indexes;
      assert.deepEqual([state, keysDone], ["ready", 6]);
    }),
  );

  it(
    "is scanned from the first shard on whose index is not ready",
    threeShards(async ({ c0, c1, c2 }) => {
      c2.backend.stop();
      await c0.txn({ success: puts(...records) });
      await call(c0, ["Create", indexed]);
      await build([c0, c1]);
      const { keys, indexes } = await find(c0, { n: 1 });
      assert.deepEqual([keys, indexes], ["b,d,f", ["n", ""]]);
    }),
  );

  it(
    "has its prefix's permissions on every node",
    threeShards(async ({ c0, c2, until }) => {
      await call(c0, ["Create", strict]);
      await addUsers(c0);
      await until(() => c2.backend.machine.auth.isEnabled);
      await assert.rejects(call(c2, ["List", {}]), { code: "USER_EMPTY" });
      c2.user = "ann";
      await call(c2, ["Create", aTable({ name: "own", prefix: "/p/b" })]);
      const listed = (await call(c2, ["List", {}])).tables.map(({ name }) => name);
      assert.deepEqual(listed, ["own"]);
      const denied = { code: "PERMISSION_DENIED" };
      for (const request of [
        ["Create", aTable({ name: "wide" })],
        ["List", { name: "t" }],
        ["Alter", { name: "t", strictness: { isStrict: false } }],
        ["CreateIndex", { table: "t", column: "n" }],
        ["Drop", { name: "t" }],
      ]) {
        await assert.rejects(call(c2, request), denied);
      }
      await assert.rejects(find(c2, { n: 1 }), denied);
    }),
  );
});

describe("a table on a replicated prefix", () => {
  it(
    "refuses forwarded writes at the home, and warns on a copy",
    federated(async ({ c0, c1, c2, share }) => {
      await share([activePassive, activePassive, remote]);
      const { notices } = await call(c1, ["Create", strict]);
      assert.match(notices.join(), /has its home in c0.* create the table in c0 too/);
      await assert.rejects(c1.put('a={"n":"x"}'), misfit);
      assert.deepEqual((await call(c0, ["Create", strict])).notices, []);
      await assert.rejects(c2.put('a={"n":"x"}'), misfit);
    }),
  );

  it(
    "warns of active-active merges, and indexes what they bring",
    federated(async ({ c0, c1, share, settled }) => {
      await share([activeActive, activeActive]);
      const { notices } = await call(c0, ["Create", { ...indexed, isStrict: true }]);
      assert.match(notices.join(), /is active-active: t cannot refuse/);
      await build([c0]);
      await c1.txn({ success: puts('a={"n":1}', "b=text") });
      await settled();
      assert.deepEqual(await find(c0, { n: 1 }), { keys: "a", examined: 1, indexes: ["n"] });
    }),
  );

  for (const [type, change] of [
    ["counter", (site) => site.increment({ key: keyOf("a"), delta: 1n })],
    ["set", (site) => site.changeSet({ key: keyOf("a"), add: ["x"] })],
  ]) {
    it(
      `refuses a ${String(type)}, and says so`,
      federated(async ({ c0, share }) => {
        await share([activeActive, activeActive], { type: etcd.replicaType[type] });
        assert.match((await call(c0, ["Create", strict])).notices.join(), /refuses every write/);
        await assert.rejects(change(c0), { code: "TABLE_MISFIT" });
      }),
    );
  }

  it(
    "uses a remote home's index if that has the same, and scans otherwise",
    federated(async ({ c0, c1, share }) => {
      await share([remote, remote]);
      await c0.txn({ success: puts(...records) });
      await call(c1, ["Create", indexed]);
      assert.deepEqual(await find(c1, { n: 1 }), { keys: "b,d,f", examined: 6, indexes: [""] });
      await call(c0, ["Create", { ...indexed, name: "other" }]);
      await build([c0]);
      assert.deepEqual(await find(c1, { n: 1 }), { keys: "b,d,f", examined: 3, indexes: ["n"] });
      const secret = { ...c0.backend.machine.tables.get("other"), prefix: bytesFromText("/") };
      const read = { ...secret, column: "n", type: "integer", key: secret.prefix, revision: 1 };
      const none = { from: new Uint8Array(), to: new Uint8Array(), rangeEnd: Uint8Array.of(0) };
      const asked = c1.replicator.tables.readIndex(
        { id: "id-c0", name: "c0" },
        { ...read, ...none },
      );
      await assert.rejects(asked, { code: "REPLICA_NOT_SHARED" });
    }),
  );

  it(
    "scans where the home's index also has keys that are not shared",
    federated(async ({ c0, c1, share }) => {
      await share([remote, remote]);
      await c0.txn({ success: puts(...records) });
      for (const site of [c0, c1]) await call(site, ["Create", { ...indexed, prefix: slash }]);
      await build([c0, c1]);
      const read = { prefix: slash, column: "n", type: "integer", revision: 1, ...boundsOf({}) };
      const keys = { key: keyOf("a"), rangeEnd: keyOf("z") };
      const home = { id: "id-c0", name: "c0" };
      const page = await c1.replicator.tables.readIndex(home, { ...read, ...keys });
      assert.equal(page.isUsable, false);
      const found = await find(c1, { n: 1 });
      assert.deepEqual([found.keys, found.examined], ["b,d,f", 6]);
    }),
  );

  it(
    "needs feature level 2",
    federated(
      async ({ c0 }) => {
        await assert.rejects(call(c0, ["Create", strict]), { code: "FEATURE_LEVEL_LOW" });
      },
      { old: ["c0"] },
    ),
  );
});
