import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, emptyBytes, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { replicationMetrics } from "#federation/replication";
import {
  activeActive,
  eventsOf,
  federated,
  keyOf,
  prefix,
  putOf,
  puts,
  recordOf,
} from "./a-federation.ts";

const three = [activeActive, activeActive, activeActive];
const two = three.slice(1);
const { multiValue, counter, set } = etcd.replicaType;

describe("an active-active prefix", () => {
  it(
    "takes writes on both sides of a partition, converges, and shows what lost",
    federated(async ({ c0, c1, sites, share, isolate, settled, sleep }) => {
      await share(three);
      await c0.put("gone=1");
      await settled();
      isolate(c1);
      await c1.put("k=early");
      await c1.delete("gone");
      await sleep(5);
      await c0.put("k=late");
      await c0.put("only=0");
      await sleep(2_000);
      const metrics = replicationMetrics(c0.replicator.admin.list(emptyBytes));
      assert.match(metrics, /^pyralog_replication_backlog\{prefix="\/p\/",peer="c1"\} 2$/m);
      assert.match(metrics, /^pyralog_replication_lag_seconds\{prefix="\/p\/",peer="c1"\} 2/m);
      await settled();
      for (const site of sites) {
        assert.deepEqual(await site.records(), ["k=late", "only=0"]);
        const { conflicts } = await site.conflicts();
        const told = conflicts.map(
          (one) => `${recordOf(one)} ${one.cluster} ${one.kind} ${one.winner}`,
        );
        assert.deepEqual(told, ["k=early c1 lost c0"]);
      }
    }),
  );

  it(
    "applies a transaction once, in one local revision, although two peers send it",
    federated(async ({ c0, c1, share, settled }) => {
      await share(three);
      await c1.put("/local=1");
      const heard = c1.watch();
      await c0.txn({ success: puts("a=1", "b=1") });
      await c0.put("a=1");
      await settled();
      assert.deepEqual(eventsOf(heard), ["a=1@3", "b=1@3", "a=1@4"]);
    }),
  );

  it(
    "sends the writes between long transactions that the peer has",
    federated(async ({ c0, c1, sites, share, settled }) => {
      await share(two);
      const expected: string[] = [];
      for (const round of [0, 1, 2]) {
        const long = Array.from({ length: 12 }, (_, at) => `${round}-a${10 + at}=0`);
        await c0.txn({ success: puts(...long) });
        await settled();
        await c0.txn({ success: puts(...long) });
        await c1.put(`${round}-b=1`);
        expected.push(...long, `${round}-b=1`);
      }
      await settled();
      for (const site of sites.slice(0, 2)) assert.deepEqual(await site.records(), expected);
    }),
  );

  it(
    "sums counters exactly, and counts a put as the difference",
    federated(async ({ c0, c1, c2, sites, share, isolate, settled }) => {
      await share(three, { type: counter });
      const key = keyOf("n");
      await c0.increment({ key, delta: 10n });
      await settled();
      isolate(c1);
      assert.equal(textFromBytes((await c1.increment({ key, delta: -3n })).value), "7");
      await c2.put("n=15");
      await settled();
      for (const site of sites) assert.deepEqual(await site.records(), ["n=12"]);
      await assert.rejects(c0.put("n=many"), { code: "REPLICA_VALUE_INVALID" });
      await assert.rejects(c0.increment({ key, delta: 2n ** 63n - 1n }), {
        code: "REPLICA_VALUE_INVALID",
      });
      await assert.rejects(c0.changeSet({ key, add: ["x"] }), { code: "REPLICA_TYPE_WRONG" });
      await assert.rejects(c0.increment({ key: keyOf("/local") }), { code: "REPLICA_TYPE_WRONG" });
    }),
  );

  it(
    "lets an addition to a set win against a concurrent removal",
    federated(async ({ c0, c1, share, isolate, settled }) => {
      const key = keyOf("s");
      await c0.put('s=["x","y"]');
      await share(two, { type: set });
      isolate(c1);
      await c0.changeSet({ key, remove: ["x", "y"] });
      await c1.changeSet({ key, add: ["ü", "x"] });
      await settled();
      for (const site of [c0, c1]) assert.deepEqual(await site.records(), ['s=["x","ü"]']);
      await assert.rejects(c0.put("s=[]"), { code: "REPLICA_TYPE_WRONG" });
      await assert.rejects(c0.changeSet({ key, add: ["x".repeat(1025)] }), {
        code: "REPLICA_VALUE_INVALID",
      });
    }),
  );

  it(
    "keeps the siblings of a multi-value register until a write replaces them",
    federated(async ({ c0, c1, share, isolate, settled }) => {
      await share(two, { type: multiValue });
      isolate(c1);
      await Promise.all([c0.put("k=b"), c1.put("k=a")]);
      await settled();
      assert.deepEqual(await c0.records(), ['k=["a","b"]']);
      assert.equal((await c1.conflicts()).count, 2);
      await c0.put("k=c");
      await settled();
      assert.deepEqual(await c1.records(), ["k=c"]);
      assert.equal((await c1.conflicts()).count, 0);
    }),
  );

  it(
    "delays a change from a clock that is too far ahead, and then applies it",
    federated(async ({ c0, c1, world, share, until, settled }) => {
      await share(two, { skewMsMax: 1_000 });
      await c0.put("before=1");
      world.clock("c0").skewMs = 5_000;
      const writtenAtMs = world.nowMs;
      await c0.put("ahead=1");
      await until(() => c1.status?.peers[0]?.state === "delayed");
      assert.deepEqual(await c1.records(), ["before=1"]);
      await until(() => c1.status?.keys === 2);
      assert.ok(world.nowMs >= writtenAtMs + 4_000);
      await settled();
    }),
  );

  it(
    "keeps a tombstone for a peer that is away, until it is evicted",
    federated(async ({ c0, c2, sites, share, isolate, settled, sleep, until }) => {
      await share(three, { evictAfterMs: 10_000 });
      await c0.put("gone=1");
      await settled();
      const actor = c2.status?.actor;
      isolate(c2);
      await c0.delete("gone");
      await c2.put("own=1");
      await sleep(5_000);
      assert.equal(c0.status?.tombstones, 1);
      await until(() => c0.status?.tombstones === 0);
      assert.equal(c0.status?.peers[1]?.isEvicted, true);
      await settled();
      assert.notEqual(c2.status?.actor, actor);
      for (const site of sites) assert.deepEqual(await site.records(), ["own=1"]);
    }),
  );

  it(
    "repairs a peer that fell behind the log, at a cost proportional to the difference",
    federated(async ({ c0, c1, share, isolate, settled, until }) => {
      const value = "v".repeat(200);
      for (let at = 0; at < 30; at++) {
        await c0.txn({
          success: puts(...Array.from({ length: 100 }, (_, key) => `${at}/${key}=${value}`)),
        });
      }
      await share(two);
      const copied = c1.bytesReceived;
      isolate(c1);
      await c0.delete("7/7");
      for (let at = 0; at < 300; at++) await c0.put(`20/20=${at}`);
      await c0.backend.propose({
        compaction: { revision: BigInt(c0.backend.machine.revision), physical: false },
      });
      await until(() => c0.backend.machine.replicas.log.trimmed > 100);
      await settled();
      assert.deepEqual(await c1.records(), await c0.records());
      assert.ok(
        c1.bytesReceived - copied < copied / 50,
        `${c1.bytesReceived - copied} of ${copied}`,
      );
    }),
  );

  it(
    "delivers a deletion that is too large for one batch",
    federated(async ({ c0, c1, share, settled }) => {
      await share(two);
      for (let at = 0; at < 12; at++) await c0.put(`${at}${"k".repeat(500_000)}=1`);
      await settled();
      await c0.deleteRange({ key: prefix, rangeEnd: bytesFromText("/p0") });
      await settled();
      assert.equal(c1.status?.keys, 0);
    }),
  );

  it(
    "refuses leases, before and after it is added",
    federated(async ({ c0, share }) => {
      await c0.backend.propose({ leaseGrant: { id: 7n, ttl: 600n } });
      await c0.putWith({ ...putOf("k=1"), lease: 7n });
      await assert.rejects(share(two), { code: "REPLICA_LEASE" });
      await c0.put("k=1");
      await share(two);
      await assert.rejects(c0.putWith({ ...putOf("k=1"), lease: 7n }), { code: "REPLICA_LEASE" });
    }),
  );

  it(
    "accepts writes to existing keys that have no CRDT state yet",
    federated(async ({ c0, c1, share }) => {
      for (let at = 0; at < 25; at++) {
        await c0.txn({
          success: puts(...Array.from({ length: 100 }, (_, key) => `${at}/${key}=["x"]`)),
        });
      }
      await c0.add({ peers: ["c1"], mode: activeActive, type: set });
      assert.equal(c0.backend.machine.replicas.log.stateOf("/p/9/8"), undefined);
      await c0.changeSet({ key: keyOf("9/8"), add: ["y"] });
      await c0.delete("9/9");
      await share(two, { type: set });
      assert.equal(recordOf(await c1.get("9/8")), '9/8=["x","y"]');
      assert.equal(c1.status?.keys, 2_499);
    }),
  );

  it(
    "gives up the log that it keeps for a peer when the cluster runs out of space",
    federated(async ({ c0, c1, share, isolate, settled, until }) => {
      await share(two);
      isolate(c1);
      await c0.put("k=1");
      await c0.put("k=2");
      const { log } = c0.backend.machine.replicas;
      await c0.backend.propose({
        alarm: { action: etcd.alarmAction.activate, memberId: 1n, alarm: 1 },
      });
      await until(() => log.trimmed === log.position);
      await settled();
      assert.deepEqual(await c1.records(), ["k=2"]);
    }),
  );
});
