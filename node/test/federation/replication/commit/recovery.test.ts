import assert from "node:assert/strict";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType } from "#cluster/mvcc";
import { replicaLimits } from "#cluster/replicas";
import { commitCommandWire, partKind } from "#cluster/shards";
import { ask } from "../../../../src/federation/replication/shards/commit/ask.ts";
import { isEqual } from "../../../cluster/machine/cross-cluster/a-height.ts";
import { activeActive, federated, keyOf, putOf, recordOf } from "../a-federation.ts";
import { moveAsBefore } from "../older-move.ts";
import { addUsers, clientOf } from "../leases/a-client.ts";
import { administer, del, get, keysOf, put, threeShards } from "./three-shards.ts";

const commitsOf = ({ backend }) => backend.machine.shards.commits;
const both = { success: [put("b=2"), put("d=2")] };

/** Calls `seen` with each command of the two-phase commit, before the shard applies it. */
function intercept({ backend }, seen) {
  const propose = backend.propose.bind(backend);
  backend.propose = async (request) => {
    const { topic, body } = request.shardEntry ?? {};
    if (topic === "commit") await seen(commitCommandWire.decode(body), request);
    return propose(request);
  };
}

/** c2 commits b and d, and is cut off before c1 learns of it. */
async function commitUnheard({ c2, isolate }) {
  intercept(c2, ({ decide }) => decide !== undefined && isolate(c2));
  return await c2.txn(both);
}

async function inDoubtAt(site) {
  const { loads } = await administer(site, { action: "list" });
  return loads
    .flatMap(({ inDoubt }) => inDoubt)
    .map(({ decider, isAborted, keys }) => [decider, isAborted, textFromBytes(keys[0].key)]);
}

describe("a transaction across shards", () => {
  it(
    "takes three entries for two shards, and leaves no state behind",
    threeShards(async ({ c1, c2, sites, sleep, until }) => {
      let entries = 0;
      for (const site of sites) intercept(site, () => entries++);
      await c2.txn(both);
      await sleep(100);
      assert.deepEqual([entries, commitsOf(c1).prepared.size], [3, 0]);
      assert.equal(commitsOf(c2).decisions.slots.length, 1);
      await until(() => commitsOf(c2).decisions.slots.length === 0);
    }),
  );

  it(
    "is retried inside the cluster after conflicts, from every shard",
    threeShards(async ({ c0, sites }) => {
      const orders = [
        ["a", "b", "d"],
        ["d", "b"],
        ["b", "a"],
      ];
      const writes = sites.flatMap((site) =>
        [...orders, ...orders, ["b"]].map((names) =>
          site.txn({ success: names.map((name) => put(`${name}=1`)) }),
        ),
      );
      await Promise.all(writes);
      assert.equal((await c0.get("b")).version, BigInt(writes.length));
    }),
  );

  it(
    "is not left behind by a move, if a compaction has passed it",
    threeShards(async (federation) => {
      const { c0, c1, network, sleep } = federation;
      await commitUnheard(federation);
      // The range brings its shard's compaction to c1.
      await c0.put("f=1");
      const { revision } = (await c0.put("a=1")).header;
      await c0.backend.propose({ compaction: { revision, physical: false } });
      await administer(c0, { action: "move", shard: "c1", prefix: keyOf("a") });
      const move = () => administer(c0, { action: "move", shard: "c0", prefix: keyOf("b") });
      const first = move().catch((error: unknown) => assert.match(String(error), /c2/));
      await sleep(2_000);
      network.heal();
      await first;
      await c1.put("b1=1");
      await sleep(3_000);
      await move();
      assert.equal(recordOf(await c0.get("b")), "b=2");
    }),
  );

  it(
    "locks its keys while the decider is away, names it, and then commits",
    threeShards(async (federation) => {
      const { c0, c1, network, until } = federation;
      const { header } = await commitUnheard(federation);
      await assert.rejects(c1.put("b=3"), { code: "KEY_LOCKED", message: /: c2$/ });
      await assert.rejects(c0.txn({ compare: [isEqual("/p/b", "2")], success: [put("f=3")] }), {
        code: "KEY_LOCKED",
      });
      await c1.put("f=1");
      assert.deepEqual(await inDoubtAt(c0), [["id-c2", false, "/p/b"]]);
      network.heal();
      await until(() => commitsOf(c1).prepared.size === 0);
      assert.equal((await c1.get("b")).modRevision, header.revision);
      assert.deepEqual(await inDoubtAt(c0), []);
    }),
  );

  it(
    "is never committed once a participant has asked the decider",
    threeShards(async ({ c1, c2, until }) => {
      let decides = 0;
      intercept(c2, async ({ decide }) => {
        if (decide === undefined || decides++ > 0) return;
        await until(() => commitsOf(c1).prepared.size === 0);
      });
      await c2.txn(both);
      assert.equal(decides, 2);
      assert.deepEqual([(await c1.get("b")).version, (await c2.get("d")).version], [1n, 1n]);
    }),
  );

  it(
    "is applied once, and answered in full, if the decider's answer is lost",
    threeShards(async ({ c0, c2 }) => {
      await c0.put("d=1");
      intercept(c2, ({ decide }) => void (c0.losesAnswer ||= decide !== undefined));
      const { responses } = await c0.txn({ success: [put("b=2"), del("d", true)] });
      assert.deepEqual(responses[1].responseDeleteRange.prevKvs.map(recordOf), ["d=1"]);
      assert.equal((await c0.get("b")).version, 1n);
    }),
  );

  it(
    "names an unreachable shard, and writes nothing",
    threeShards(async ({ c0, c2, isolate }) => {
      isolate(c2);
      const success = [put("a=2"), ...both.success];
      await assert.rejects(c0.txn({ success }), { code: "REPLICA_UNREACHABLE", message: /c2/ });
      for (const name of ["a", "b"]) assert.equal((await c0.range({ key: keyOf(name) })).count, 0n);
    }),
  );

  it(
    "is aborted, and listed, when its decider is removed by force",
    threeShards(async (federation) => {
      const { c0, c1 } = federation;
      await commitUnheard(federation);
      await administer(c0, { action: "remove", shard: "c2", isForced: true });
      await c1.put("b=3");
      assert.equal((await c1.get("b")).version, 1n);
      assert.deepEqual(await inDoubtAt(c0), [["id-c2", true, "/p/b"]]);
    }),
  );

  it(
    "keeps its decider from an ordinary removal until all have its decision",
    threeShards(async ({ c0, c1, c2, network }) => {
      const cut = () => network.cut((one, other) => one === "id-c1" && other === "id-c2");
      intercept(c2, ({ decide }) => decide !== undefined && cut());
      await c2.txn(both);
      await administer(c0, { action: "move", shard: "c0", prefix: bytesFromText("/p/d") });
      const remove = () => administer(c0, { action: "remove", shard: "c2" });
      await assert.rejects(remove(), { code: "SHARD_BUSY", message: /c1/ });
      network.heal();
      await c1.put("b=3");
      await remove();
      assert.equal((await c1.get("b")).version, 2n);
    }),
  );

  it(
    "is refused as a whole by a full shard or a replicated prefix",
    threeShards(async ({ c0, c1, c2 }) => {
      const alarm = { action: etcd.alarmAction.activate, memberId: 1n, alarm: alarmType.noSpace };
      await c1.backend.propose({ alarm });
      await assert.rejects(c2.txn(both), { code: "SPACE_EXCEEDED" });
      await c2.txn({ success: [del("b"), put("d=1")] });
      await c0.add({ prefix: keyOf("g"), mode: activeActive, peers: ["c1"] });
      await assert.rejects(c2.txn({ success: [put("d=2"), put("g=2")] }), {
        code: "REPLICA_SPANS_HOMES",
      });
      assert.equal(recordOf(await c2.get("d")), "d=1");
    }),
  );

  it(
    "needs permission for the keys of both branches on every shard",
    threeShards(async ({ c0, c2 }) => {
      await addUsers(c0);
      c2.user = "ann";
      const allowed = [put("a=1"), put("b=1")];
      await c2.txn({ success: allowed });
      const denied = { code: "PERMISSION_DENIED" };
      await assert.rejects(c2.txn({ success: allowed, failure: [get("d")] }), denied);
      await assert.rejects(c2.deleteRange(keysOf("a-e")), denied);
      assert.equal((await c2.deleteRange(keysOf("a-c"))).deleted, 2n);
    }),
  );

  it(
    "reads at a revision that only another shard has reached",
    threeShards(async ({ c0, c1, c2 }) => {
      await c1.put("b=1");
      for (const names of [["b", "a"], ["b"]]) {
        await c2.backend.propose({ revisionFloor: c2.backend.machine.revision + 1_000_000 });
        const { revision } = (await c2.put("d=1")).header;
        const success = [get("b", { revision }), ...names.map((name) => put(`${name}=1`))];
        assert.equal((await c0.txn({ success })).responses[0].responseRange.count, 1n);
      }
      const success = [get("b", { revision: 2n ** 50n }), put("a=1")];
      await assert.rejects(c0.txn({ success }), { code: "REVISION_FUTURE" });
    }),
  );

  it(
    "ignores a command that is not one",
    threeShards(async ({ c1 }) => {
      const { links } = c1.replicator.sharding;
      await assert.rejects(links.command("commit", Uint8Array.of(0xff)), {
        code: "REPLICA_PEER_INVALID",
      });
    }),
  );

  it(
    "asks for an upgrade while a shard is at the first feature level",
    federated(
      async (federation) => {
        const { c0, c1, c2 } = federation;
        for (const site of [c2, c1]) {
          await site.replicator.sharding.join("c0");
          await administer(c0, { action: "add", shard: site.name });
        }
        await moveAsBefore(federation, { shard: "c1", prefix: keyOf("b") });
        await assert.rejects(c0.txn(both), { code: "SHARDS_SPANNED", message: /upgrade all/ });
      },
      { old: ["c2"] },
    ),
  );

  it(
    "reports progress in its own slot while it applies another shard's revision",
    threeShards(async (federation) => {
      const { c1, c2, isolate } = federation;
      await c2.backend.propose({ revisionFloor: c2.backend.machine.revision + 1_000_000 });
      intercept(c2, ({ decide }) => decide !== undefined && isolate(c2));
      const many = Array.from({ length: 40 }, (_, at) => put(`b${at}=1`));
      await c2.txn({ success: [...many, put("d=1")] });
      const [{ reservation, prepare }] = commitsOf(c1).prepared.all();
      const finishes = [commitsOf(c2).decisions.inquire({ id: prepare.id, reservation })];
      const body = commitCommandWire.encode({ ...commitCommandWire.empty(), finishes });
      const request = {
        ...etcd.internalRaftRequestWire.empty(),
        shardEntry: { topic: "commit", body },
      };
      const slots = new Set();
      for (const _ of c1.backend.machine.applyBefore(request)) {
        slots.add(commitsOf(c1).progressOf("id-c0").below % replicaLimits.shardsMax);
      }
      assert.deepEqual([...slots], [reservation % replicaLimits.shardsMax]);
    }),
  );

  it(
    "is not decided by a shard that has yet to hear of a participant",
    threeShards(async ({ c2 }) => {
      const part = { kind: partKind.txn, body: new Uint8Array(), user: "" };
      const decide = { id: 1, part, votes: [{ reservation: 5_127, vote: new Uint8Array() }] };
      const asked = ask(c2.replicator.sharding.links, { shard: "id-c2", command: { decide } });
      await assert.rejects(asked, { code: "REPLICA_MOVING" });
    }),
  );

  it(
    "revokes all keys of a lease although a range between them moves meanwhile",
    threeShards(async ({ c0, c1, c2, network, until }) => {
      const lease = await clientOf(c2).grant();
      for (const record of ["b1=1", "b9=1"]) await clientOf(c1).put(record, lease);
      const cut = () => network.cut((one, other) => one !== "id-c0" && other !== "id-c0");
      intercept(c2, ({ decide }) => decide !== undefined && cut());
      await clientOf(c2).revoke(lease);
      await administer(c0, { action: "move", shard: "c0", prefix: keyOf("b5") });
      network.heal();
      await until(() => commitsOf(c1).prepared.size === 0);
      assert.deepEqual(await c0.records(), []);
    }),
  );

  it(
    "is in the keys of its lease once it is acknowledged",
    threeShards(async (federation) => {
      const { c1, c2, isolate, network } = federation;
      const client = clientOf(c1);
      const lease = await client.grant();
      intercept(c2, ({ decide }) => decide !== undefined && isolate(c2));
      await c2.txn({ success: [put("b=1", { lease }), put("d=1")] });
      const time = () => client.call("/LeaseTimeToLive", { id: lease, keys: true });
      await assert.rejects(time(), { code: "KEY_LOCKED", message: /c2$/ });
      network.heal();
      assert.equal((await time()).keys.length, 1);
    }),
  );

  for (const [name, write] of Object.entries({
    transaction: (site) => site.txn(both),
    "bulk batch": (site) => {
      const batch = { client: 5n, sequence: 1n, puts: [putOf("b=2"), putOf("d=2")] };
      return clientOf(site).stream("/Ingest", [etcd.PackedBatch.from(batch)]);
    },
  })) {
    it(
      `keeps a later version from a forced promotion, as a ${name}`,
      threeShards(async ({ c1, c2, isolate, network, until }) => {
        intercept(c2, ({ decide }) => decide !== undefined && isolate(c2));
        await write(c2);
        // A new home's write, which no lock stops.
        commitsOf(c1).checkFree = () => undefined;
        await c1.backend.propose({ put: putOf("b=later"), revisionFloor: 2 ** 32 });
        network.heal();
        await until(() => commitsOf(c1).prepared.size === 0);
        assert.equal(recordOf(await c1.get("b")), "b=later");
      }),
    );
  }
});
