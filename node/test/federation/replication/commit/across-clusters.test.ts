import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { stage } from "#cluster/machine";
import { commitCommandWire } from "#cluster/shards";
import {
  aGrantOf,
  anOutcome,
  aPart,
  isEqual,
} from "../../../cluster/machine/cross-cluster/a-height.ts";
import { keyOf, recordOf } from "../a-federation.ts";
import { chained, restore, restoreRoot, transfer } from "./chained.ts";
import { administer, del, get, put } from "./three-shards.ts";

describe("a cross-cluster transaction on several shards", () => {
  it(
    "locks their keys from the vote on, and writes them at one revision",
    chained(async ({ c0, c1, block, partOf, vote, ended, values }) => {
      const success = [...transfer.success, get("a-e"), del("f-h")];
      assert.equal(await vote(1, { ...transfer, success }), "yes");
      const { reads, keysHeld } = partOf(1);
      assert.deepEqual(reads.responses[3].responseRange.kvs.map(recordOf), ["a=1", "b=1", "d=1"]);
      assert.equal(keysHeld, 4);
      await assert.rejects(c1.put("b=3"), { code: "KEY_HELD" });
      await assert.rejects(c1.txn({ success: [put("f=3"), put("c=3")] }), { code: "KEY_HELD" });
      assert.deepEqual(await values("a", "b", "d"), ["a=1", "b=1", "d=1"]);
      await block({ outcomes: [anOutcome(1, true)] });
      await ended();
      assert.deepEqual(await values("a", "b", "d"), ["a=2", "b=2", "d=2"]);
      const kvs = await Promise.all(["a", "b", "d"].map((name) => c0.get(name)));
      assert.equal(new Set(kvs.map(({ modRevision }) => modRevision)).size, 1);
    }),
  );

  it(
    "charges the root's price for the keys of every shard",
    chained(async ({ c0, block, vote, ended, values }) => {
      const payee = new Uint8Array(64);
      await c0.backend.propose(aGrantOf("/p/", { price: { payee, amount: "5" } }));
      const paying = (amount) => ({ ...transfer, payment: { payee, amount, isOnlyPart: true } });
      assert.deepEqual(
        [await vote(1, paying("14")), await vote(2, paying("15"))],
        ["price", "yes"],
      );
      await block({ outcomes: [anOutcome(1, false), anOutcome(2, true)] });
      await ended();
      assert.deepEqual(await values("a", "b", "d"), ["a=2", "b=2", "d=2"]);
    }),
  );

  it(
    "unlocks them after an abort",
    chained(async ({ c1, block, vote, ended, values }) => {
      assert.equal(await vote(1, transfer), "yes");
      await block({ outcomes: [anOutcome(1, false)] });
      await ended();
      await c1.put("b=3");
      assert.deepEqual(await values("a", "b", "d"), ["a=1", "b=3", "d=1"]);
    }),
  );

  it(
    "sees the commit of the same block, also on the root's keys alone",
    chained(async ({ block, partOf, vote, until }) => {
      await vote(1, transfer);
      const parts = ["a", "b"].map((name, at) =>
        aPart(2 + at, { compare: [isEqual(`/p/${name}`, "2")], success: [put(`${name}=3`)] }),
      );
      await block({ outcomes: [anOutcome(1, true)], parts });
      await until(() => [2, 3].every((id) => partOf(id).isYes === true));
    }),
  );

  it(
    "is voted down with the reasons of one shard, or if a shard is away",
    chained(async ({ c2, isolate, vote }) => {
      assert.equal(await vote(1, { ...transfer, compare: [isEqual("/p/d", "0")] }), "compare");
      assert.equal(await vote(2, { success: [put("b1", { ignoreValue: true })] }), "missing");
      assert.equal(await vote(3, { success: [put("b=2"), put("/q=2")] }), "permission");
      assert.equal(await vote(4, { ...transfer, deadline: 500n }), "deadline");
      assert.equal(await vote(5, { success: [put("b=2")] }), "yes");
      assert.equal(await vote(6, transfer), "held");
      isolate(c2);
      assert.equal(await vote(7, { success: [put("d=2")] }), "shard");
    }),
  );

  it(
    "is written once a shard returns, and holds back a move until then",
    chained(async ({ c0, c2, isolate, network, sleep, block, vote, ended, values }) => {
      await vote(1, transfer);
      const moved = administer(c0, { action: "move", shard: "c0", prefix: keyOf("b") });
      await sleep(2_000);
      isolate(c2);
      await block({ outcomes: [anOutcome(1, true)] });
      await sleep(8_000);
      network.heal();
      await Promise.all([ended(), moved]);
      assert.deepEqual(await values("a", "b", "d"), ["a=2", "b=2", "d=2"]);
    }),
  );

  it(
    "is not written twice on other shards by a root that replays the chain",
    chained(async ({ c0, block, vote, ended, values }) => {
      await vote(1, transfer);
      await block({ outcomes: [anOutcome(1, true)] });
      await ended();
      // The backup's value at the root, and a later one at c1.
      for (const record of ["a=1", "b=later"]) await c0.put(record);
      restoreRoot(c0);
      await block({ parts: [aPart(1, { ...transfer, bound: etcd.boundAnswer.yes })] });
      await block({ outcomes: [anOutcome(1, true)], isCurrent: true });
      await ended();
      assert.deepEqual(await values("a", "b"), ["a=2", "b=later"]);
    }),
  );

  it(
    "is finished by the one cluster that a snapshot of all shards becomes",
    chained(async ({ c0, c1, isolate, block, partOf, vote }) => {
      await vote(1, transfer);
      isolate(c1);
      await block({ outcomes: [anOutcome(1, true)], parts: [aPart(2, { success: [put("b=3")] })] });
      const { shards } = c0.backend.machine.replicas.routes;
      shards.state = { ...shards.state, self: "", map: etcd.shardMapWire.empty() };
      await block({});
      assert.deepEqual(await c0.records(), ["a=2", "b=2", "d=2"]);
      assert.deepEqual([partOf(1), partOf(2).isYes], [undefined, true]);
    }),
  );

  it(
    "uses another shard's lease, if the account may write all its keys",
    chained(async ({ c0, c2, block, vote, ended }) => {
      const granted = await c2.replicator.propose({ leaseGrant: { id: 0n, ttl: 600n } });
      const lease = granted.value.response.id;
      assert.equal(await vote(1, { success: [put("a=2", { lease })] }), "yes");
      await block({ outcomes: [anOutcome(1, true)] });
      await ended();
      assert.equal((await c0.get("a")).lease, lease);
      await c0.backend.propose(aGrantOf("/p/", { isRevoked: true }));
      await c0.backend.propose(aGrantOf("/p/a"));
      await c2.putWith(put("d=2", { lease }).requestPut);
      assert.equal(await vote(2, { success: [put("a1=2", { lease })] }), "permission");
    }),
  );

  it(
    "deletes a locked key whose lease has ended",
    chained(async ({ c1, block, vote, ended, until }) => {
      const leaseGrant = { id: 7n, ttl: 600n };
      await c1.backend.propose({ leaseGrant });
      await c1.putWith(put("b=1", { lease: 7n }).requestPut);
      await vote(1, { compare: transfer.compare, success: [put("d=2")] });
      await until(() => c1.backend.machine.shards.commits.holds.ids.length > 0);
      await c1.backend.propose({ leaseRevoke: { id: 7n } });
      assert.equal((await c1.range({ key: keyOf("b") })).count, 1n);
      await block({ outcomes: [anOutcome(1, true)] });
      await ended();
      assert.equal((await c1.range({ key: keyOf("b") })).count, 0n);
    }),
  );

  it(
    "is voted down if another one commits on its keys between their check and the vote",
    chained(async ({ c0, block, partOf, vote, until }) => {
      await vote(1, transfer);
      const propose = c0.backend.propose.bind(c0.backend);
      c0.backend.propose = async (request) => {
        const { topic, body } = request.shardEntry ?? {};
        if (topic === "commit" && commitCommandWire.decode(body).chainVote?.id === 2n) {
          await block({ outcomes: [anOutcome(1, true)] });
        }
        return propose(request);
      };
      await block({ parts: [aPart(2, transfer)] });
      await until(() => partOf(2).stage !== stage.voting);
      assert.deepEqual([partOf(2).isYes, partOf(2).reason], [false, "held"]);
    }),
  );

  it(
    "is not locked and written again by a root that is restored to before its vote",
    chained(async ({ c0, c1, sleep, block, ended, values }) => {
      await c1.put("b=later");
      restoreRoot(c0);
      await block({ parts: [aPart(1, { success: [put("b=2")] })] });
      await sleep(1_000);
      const answers = [{ id: 1n, isYes: true }];
      await block({ answers, outcomes: [anOutcome(1, true)], isCurrent: true });
      await ended();
      assert.deepEqual(await values("b"), ["b=later"]);
    }),
  );

  it(
    "is written by a shard that is restored to before the vote, except over later writes",
    chained(async ({ c1, sleep, block, vote, ended, values }) => {
      const { revision } = c1.backend.machine;
      await vote(1, { success: [...transfer.success, put("f=2")] });
      await sleep(100);
      restore(c1, revision);
      await c1.put("f=later");
      await block({ outcomes: [anOutcome(1, true)] });
      await ended();
      assert.deepEqual(await values("a", "b", "d", "f"), ["a=2", "b=2", "d=2", "f=later"]);
    }),
  );

  it(
    "is made up for, once and in order, when all shards are restored",
    chained(async ({ c0, sites, block, ended, values }) => {
      const revision = Math.max(...sites.map(({ backend }) => backend.machine.revision));
      for (const site of sites) restore(site, revision);
      const bound = etcd.boundAnswer.yes;
      const second = [put("b=3"), del("d"), put("f", { ignoreValue: true })];
      for (const [id, success] of [
        [1, transfer.success],
        [2, second],
        [1, transfer.success],
        [2, second],
      ]) {
        await block({ parts: [aPart(id, { success, bound })] });
        await block({ outcomes: [anOutcome(id, true)] });
        await ended();
      }
      assert.deepEqual(await c0.records(), ["a=2", "b=3"]);
      assert.deepEqual([await values("b"), (await c0.get("b")).version], [["b=3"], 3n]);
    }),
  );

  it(
    "locks keys that a prepared part only reads, and writes them after it",
    chained(async ({ c1, c2, network, block, vote, ended, values }) => {
      const propose = c2.backend.propose.bind(c2.backend);
      c2.backend.propose = (request) => {
        if (request.shardEntry?.topic === "commit") network.cut((one) => one === "id-c2");
        return propose(request);
      };
      await c2.txn({ compare: transfer.compare, success: [put("d=2")] });
      assert.equal(await vote(1, { success: [put("b=2")] }), "yes");
      assert.ok(c1.backend.machine.shards.commits.prepared.size > 0);
      await block({ outcomes: [anOutcome(1, true)] });
      c2.backend.propose = propose;
      network.heal();
      await ended();
      assert.deepEqual(await values("b", "d"), ["b=2", "d=2"]);
    }),
  );
});
