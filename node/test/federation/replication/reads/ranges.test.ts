import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { commitCommandWire } from "#cluster/shards";
import { ClusterHandler } from "../../../../src/api/etcd/cluster-handler.ts";
import { keyValueMethods } from "../../../../src/api/etcd/services/key-value.ts";
import { openSnapshot } from "../../../../src/api/etcd/sql/open-snapshot.ts";
import {
  activeActive,
  activePassive,
  eventsOf,
  federated,
  remote,
  keyOf,
  recordOf,
} from "../a-federation.ts";
import { administer, get, keysOf, put, threeShards } from "../commit/three-shards.ts";

const all = keysOf("a-z");
const revisionOf = ({ header }) => header.revision;
const compact = ({ replicator }, revision) =>
  replicator.propose({ compaction: { revision, physical: false } });

describe("a range across shards", () => {
  it(
    "includes the writes of all nodes, and later writes get higher revisions",
    threeShards(async ({ c0, c1, c2 }) => {
      for (let count = 0; count < 5; count++) await c1.put(`b=${count}`);
      await c2.put("d=1");
      const read = await c0.range(all);
      assert.deepEqual(read.kvs.map(recordOf), ["b=4", "d=1"]);
      assert.ok(revisionOf(await c2.put("d=2")) > revisionOf(read));
      assert.deepEqual((await c2.range({ ...all, revision: revisionOf(read) })).kvs, read.kvs);
    }),
  );

  it(
    "takes a revision as future only if no shard has reached it",
    threeShards(async ({ c1, c2 }) => {
      const revision = revisionOf(await c1.put("b=1"));
      assert.equal((await c2.range({ key: keyOf("d"), revision })).count, 0n);
      for (const future of [revision + 1n, 2n ** 62n]) {
        const refused = { code: "REVISION_FUTURE" };
        await assert.rejects(c2.range({ key: keyOf("d"), revision: future }), refused);
        await assert.rejects(c2.txn({ success: [get("a-z", { revision: future })] }), refused);
      }
    }),
  );

  it(
    "arrives whole and in order when it is larger than a frame",
    threeShards(async ({ c0, c1 }) => {
      const names = Array.from({ length: 17 }, (_, at) => `b${10 + at}`);
      const value = new Uint8Array(1024 * 1024);
      for (const name of names) await c1.putWith({ key: keyOf(name), value });
      await c1.put("d=1");
      const read = async (request) => {
        const { kvs, more, count } = await c0.range({ ...all, ...request });
        return [kvs.map(({ key }) => recordOf({ key, value: new Uint8Array() })), more, count];
      };
      const keys = [...names, "d"].map((name) => `${name}=`);
      const { descend } = etcd.sortOrder;
      const newest = { sortOrder: descend, limit: 7n };
      assert.deepEqual(await read({}), [keys, false, 18n]);
      assert.deepEqual(await read({ ...keysOf("b-c"), limit: 6n }), [keys.slice(0, 6), true, 17n]);
      for (const sortTarget of [etcd.sortTarget.key, etcd.sortTarget.mod]) {
        const wanted = [keys.toReversed().slice(0, 7), true, 18n];
        assert.deepEqual(await read({ ...newest, sortTarget }), wanted);
      }
    }),
  );

  it(
    "names an unreachable shard, and does not need one that has none of its keys",
    threeShards(async ({ c0, c1, c2, isolate }) => {
      const revision = revisionOf(await c1.put("b=1"));
      isolate(c2);
      await assert.rejects(c0.range(all), { code: "REPLICA_UNREACHABLE", message: /c2/ });
      assert.equal((await c0.range({ ...keysOf("a-d"), revision })).count, 1n);
      isolate(c0);
      assert.equal((await c2.range(keysOf("d"))).count, 0n);
    }),
  );

  it(
    "waits for a prepared transaction, as a watch does, and then names its decider",
    threeShards(async ({ c0, c1, c2, isolate, network, sleep, until }) => {
      const heard = c0.watch(keysOf("a-c"));
      await until(() => heard.length > 0);
      const propose = c2.backend.propose.bind(c2.backend);
      c2.backend.propose = (request) => {
        const { topic, body } = request.shardEntry ?? {};
        if (topic === "commit" && commitCommandWire.decode(body).decide) isolate(c2);
        return propose(request);
      };
      const committed = revisionOf(await c2.txn({ success: [put("b=1"), put("d=1")] }));
      await c1.put("b1=2");
      const later = revisionOf(await c1.put("b1=3"));
      await assert.rejects(c1.get("b"), { code: "KEY_LOCKED", message: /c2/ });
      assert.equal(recordOf(await c1.get("b1")), "b1=3");
      assert.equal((await c1.range({ key: keyOf("b"), serializable: true })).count, 0n);
      assert.deepEqual(eventsOf(heard), []);
      network.heal();
      assert.equal((await c1.get("b")).modRevision, committed);
      await sleep(200);
      const events = eventsOf(heard);
      assert.deepEqual(
        [events.length, events[0], events[2]],
        [3, `b=1@${committed}`, `b1=3@${later}`],
      );
    }),
  );

  for (const mode of [activeActive, remote]) {
    it(
      `reads and watches a prefix that the root has from another cluster in mode ${mode}`,
      federated(async ({ c0, c1, c2, share, until }) => {
        await share([mode === remote ? activePassive : mode, mode]);
        await c2.replicator.sharding.join("c1");
        await administer(c1, { action: "add", shard: "c2" });
        await administer(c1, { action: "move", shard: "c2", prefix: keyOf("/q/") });
        const heard = c1.watch();
        await until(() => heard.length > 0);
        await c0.put("a=1");
        await until(() => eventsOf(heard).length === 1);
        assert.deepEqual(await c1.records(), ["a=1"]);
        const both = c2.range(keysOf("/p-/r"));
        if (mode === remote)
          await assert.rejects(both, { code: "REPLICA_SPANS_HOMES", message: /c0/ });
        else assert.equal((await both).count, 1n);
      }),
    );
  }

  it(
    "gives a query one revision for all shards",
    threeShards(async ({ c0, c1, c2 }) => {
      const first = revisionOf(await c1.put("b=1"));
      const last = revisionOf(await c1.put("d=1"));
      const open = async (revisions) => {
        const asked = { prefixes: [keyOf("")], revisions, caller: { header: () => undefined } };
        const snapshot = await openSnapshot(c0.handler, asked);
        const pages = await Array.fromAsync(snapshot.pages(0));
        snapshot.close();
        const kvs = pages.flatMap((page) => etcd.rangeResponseWire.decode(page).kvs);
        return [snapshot.revisions.map(({ revision }) => revision), kvs.map(recordOf)];
      };
      assert.deepEqual(await open([]), [
        [last, last, last],
        ["b=1", "d=1"],
      ]);
      await c2.put("d=2");
      assert.deepEqual(await open([{ shard: "", revision: first }]), [
        [first, first, first],
        ["b=1"],
      ]);
    }),
  );
});

describe("a compaction of shards", () => {
  it(
    "waits for every shard to remove the versions, if it is physical",
    threeShards(async ({ c0, c1, c2, sleep }) => {
      const revision = revisionOf(await c1.put("b=1"));
      const cleaning = { isDone: false };
      const done = sleep(20_000).then(() => (cleaning.isDone = true));
      c2.backend.cleaned = () => done;
      const { backend, replicator } = c0;
      const handler = new ClusterHandler({ backend, replicator, nowSecond: () => 0 });
      const propose = handler.propose.bind(handler);
      const whenProposed = [];
      handler.propose = (...args) =>
        propose(...args).finally(() => whenProposed.push(cleaning.isDone));
      const request = etcd.compactionRequestWire.encode({ revision, physical: true });
      await keyValueMethods(handler)["/etcdserverpb.KV/Compact"].answer(request, {});
      // A proposal times out after a few seconds, so the wait must not be part of it.
      assert.deepEqual([whenProposed, cleaning.isDone], [[false], true]);
    }),
  );

  it(
    "covers all of them, from any node",
    threeShards(async ({ c1, c2, sites }) => {
      const revision = revisionOf(await c1.put("b=1"));
      assert.equal((await compact(c2, revision + 1n)).error.code, "REVISION_FUTURE");
      assert.equal((await compact(c2, revision)).kind, "ok");
      for (const { backend } of sites)
        assert.equal(backend.machine.compactRevision, Number(revision));
      assert.equal((await compact(c1, revision)).error.code, "REVISION_COMPACTED");
      await assert.rejects(c2.range({ ...all, revision: revision - 1n }), {
        code: "REVISION_COMPACTED",
      });
    }),
  );

  it(
    "names a shard that is away, which follows when it returns",
    threeShards(async ({ c1, c2, isolate, network, until }) => {
      const revision = revisionOf(await c1.put("b=1"));
      isolate(c2);
      assert.match((await compact(c1, revision)).error.message, /unreachable: c2/);
      assert.equal(c1.backend.machine.compactRevision, Number(revision));
      network.heal();
      await until(() => c2.backend.machine.compactRevision === Number(revision));
    }),
  );
});
