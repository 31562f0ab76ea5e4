import assert from "node:assert/strict";
import { textFromBytes } from "@pyralog/chain/base";
import { stage } from "#cluster/machine";
import { anOutcome, aPart } from "../../../cluster/machine/cross-cluster/a-height.ts";
import { keyOf } from "../a-federation.ts";
import { chained, restore, restoreRoot, transfer } from "./chained.ts";
import { administer, del, put } from "./three-shards.ts";

const committed = { answers: [{ id: 1n, isYes: true }], outcomes: [anOutcome(1, true)] };

/** Restores the root to before transaction 1, and has it vote again while c2 is away. */
async function voteAgain({ c0, c2, block, partOf, isolate, network, until, sleep }, revision) {
  const { across } = c0.backend.machine;
  await block({ outcomes: [anOutcome(1, false)] });
  restore(c0, revision);
  restoreRoot(c0);
  isolate(c2);
  await block({ parts: [aPart(1, transfer)], isCurrent: true });
  await until(() => partOf(1).stage !== stage.voting);
  assert.deepEqual([partOf(1).reason, across.isBehind], ["shard", false]);
  network.heal();
  await sleep(1_000);
}

async function listed(c0) {
  const { loads } = await administer(c0, { action: "list" });
  return loads
    .flatMap(({ inDoubt }) => inDoubt)
    .map(({ crossClusterId, keys }) => [
      crossClusterId,
      ...keys.map(({ key }) => textFromBytes(key)),
    ]);
}

describe("a restored root that votes to abort, while its vote to commit reaches the chain", () => {
  for (const restored of [[], ["c1"], ["c1", "c2"]]) {
    it(
      `has all shards write their parts, with ${restored.length} others restored`,
      chained(async (federation) => {
        const { c0, sites, block, vote, sleep, ended, values } = federation;
        const revision = Math.max(...sites.map(({ backend }) => backend.machine.revision));
        assert.equal(await vote(1, transfer), "yes");
        await sleep(100);
        for (const name of restored) restore(federation[name], revision);
        await voteAgain(federation, revision);
        await block(committed);
        await ended();
        assert.deepEqual(await values("a", "b", "d"), ["a=2", "b=2", "d=2"]);
        assert.deepEqual(await listed(c0), []);
      }),
    );
  }

  it(
    "unlocks the keys once the chain has the vote to abort",
    chained(async (federation) => {
      const { c0, c1, block, vote } = federation;
      const { revision } = c0.backend.machine;
      await vote(1, transfer);
      await voteAgain(federation, revision);
      await block({ answers: [{ id: 1n, isYes: false }] });
      await c1.put("b=3");
    }),
  );
});

describe("a deposed leader of the root", () => {
  for (const success of [[put("b=2")], [put("b=2"), put("d=2")]]) {
    it(
      `cannot lock and write a finished part again, on ${success.length} shards`,
      chained(async ({ c0, c1, block, vote, ended, values, sleep }) => {
        const { coordinator } = c0.replicator.sharding.transactions;
        const run = coordinator.run.bind(coordinator);
        const plans = [];
        coordinator.run = (makePlan) => (plans.push(makePlan), run(makePlan));
        await vote(1, { success });
        await block(committed);
        await ended();
        await c1.put("b=later");
        const [hold, apply] = plans;
        await run(hold).catch(() => undefined);
        await run(apply);
        await sleep(100);
        assert.deepEqual(await values("b"), ["b=later"]);
      }),
    );
  }
});

describe("a shard that is restored to before a cross-cluster vote", () => {
  it(
    "lists the keys that it leaves out",
    chained(async ({ c0, c1, sleep, block, vote, ended }) => {
      await c1.put("b2=1");
      const { revision } = c1.backend.machine;
      const kept = put("b2", { ignoreValue: true });
      await vote(1, { success: [put("b=2"), put("b1=2"), kept, put("b3=2"), del("f-g")] });
      await sleep(100);
      restore(c1, revision);
      for (const record of ["b1=later", "b3=2", "f1=later", "f2=later"]) await c1.put(record);
      await c1.delete("b2");
      await block(committed);
      await ended();
      assert.deepEqual(await listed(c0), [[1n, "/p/b1", "/p/b2", "/p/f"]]);
    }),
  );

  it(
    "passes the duty to write on with a range that moves",
    chained(async ({ c0, c1, sleep, block, vote, ended, values }) => {
      const { revision } = c1.backend.machine;
      await vote(1, { success: [put("b=2")] });
      await sleep(100);
      restore(c1, revision);
      await administer(c0, { action: "move", shard: "c2", prefix: keyOf("b") });
      await block(committed);
      await ended();
      assert.deepEqual(await values("b"), ["b=2"]);
    }),
  );
});
