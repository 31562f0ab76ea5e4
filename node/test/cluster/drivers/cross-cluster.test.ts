import assert from "node:assert/strict";
import { beforeEach, describe, it } from "mocha";
import { emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { followChain, type HeightsRead } from "#federation/cross-cluster";
import { memberIdOf, type PreparedPart } from "#cluster/machine";
import { openMember, restoreState, type ClusterMember } from "#cluster/drivers";
import type { HeightEvents } from "@pyralog/chain/modules";
import { createAddress } from "@pyralog/chain/types";
import { putInside } from "../mvcc/a-cluster.ts";
import {
  aGrantOf,
  aHeight,
  anAccount,
  anOutcome,
  aPart,
} from "../machine/cross-cluster/a-height.ts";
import { ACluster, addressOf, get, put } from "./a-cluster.ts";

const txn = { compare: [], success: [putInside("a=new")], failure: [] };
const cluster = createAddress(anAccount(5));
const sender = createAddress(anAccount(1));
const silent = { submitted: [], answered: [], decided: [] };
const nothing = { outcomes: [], forgotten: [], missed: [], isComplete: false };

const aChain = (more: Partial<Parameters<typeof followChain>[1]>) => ({
  cluster,
  read: (from: bigint): Promise<HeightsRead> =>
    Promise.resolve({ base: 1n, through: from, events: [] }),
  limits: { deadlineHeightsMax: 100n, accountKeysMax: 10 },
  open: () => ({ txn, replyKey: emptyBytes }),
  initialHeight: 1n,
  recall: () => Promise.resolve(undefined),
  answer: () => undefined,
  ...more,
});

describe("members that take part in transactions across clusters", () => {
  let members: ACluster;

  beforeEach(async () => {
    members = new ACluster({ size: 1 });
    await members.world.finish(async () => {
      await members.startAll();
      await members.member("m0").propose(aGrantOf(""));
      await put(members.member("m0"), ["a", "old"]);
    });
  });

  it("let a plain write wait for the outcome, and a read see the old value", async () => {
    const member = members.member("m0");
    await members.world.finish(async () => {
      await member.propose(aHeight(1, { parts: [aPart(1, txn)] }));
      const writing = put(member, ["a", "later"]);
      await members.sleep(2_000);
      assert.equal(await get(member, "a"), "old");
      await member.propose(aHeight(2, { outcomes: [anOutcome(1, true)] }));
      assert.equal(await get(member, "a"), "new");
      assert.equal(typeof (await writing), "object");
      assert.equal(await get(member, "a"), "later");
    });
  });

  it("refuse a plain write to a locked key after the timeout", async () => {
    const member = members.member("m0");
    await members.world.finish(async () => {
      await member.propose(aHeight(1, { parts: [aPart(1, txn)] }));
      const beganMs = members.world.nowMs;
      assert.equal(await put(member, ["a", "later"]), "KEY_HELD");
      assert.ok(members.world.nowMs - beganMs < 7_000);
      assert.equal(await get(member, "a"), "old");
    });
  });

  it("follow the chain from their last applied height, and send their votes", async () => {
    const member = members.member("m0");
    const part = { id: 1n, sender, cluster, sealed: emptyBytes, deadline: 50n };
    const events: HeightEvents[] = [{ ...silent, height: 2n, submitted: [part] }];
    const answers: PreparedPart[] = [];
    const read = (from: bigint): Promise<HeightsRead> =>
      Promise.resolve({
        base: 1n,
        through: 3n,
        events: events.filter(({ height }) => height >= from),
      });
    followChain(member, aChain({ read, answer: (parts) => void answers.push(...parts) }));
    await members.world.finish(async () => {
      member.heightDecided(3n);
      await members.sleep(1_000);
      assert.deepEqual(
        answers.map(({ part: { id }, isYes }) => [id, isYes]),
        [[1n, true]],
      );
      assert.equal(member.machine.across.height, 2n);
      const held = member.machine.across.checkFree({
        put: { ...etcd.putRequestWire.empty(), key: Uint8Array.of(0x61) },
      });
      assert.equal(held?.code, "KEY_HELD");
    });
  });

  it("put no payment into the log below feature level 2, and still vote", async () => {
    const older = new ACluster({ size: 1 });
    const shielded = { outputs: [], isOnlyPart: true };
    const part = { id: 1n, sender, cluster, sealed: emptyBytes, deadline: 50n, shielded };
    const events = [{ ...silent, height: 1n, submitted: [part] }];
    const payment = { payee: new Uint8Array(64), amount: "5", isOnlyPart: true };
    const voteOf = (group: ACluster): Promise<unknown> =>
      group.world.finish(async () => {
        const answers: PreparedPart[] = [];
        const chain = aChain({
          read: () => Promise.resolve({ base: 1n, through: 1n, events }),
          open: (sealed) => ({ txn, replyKey: emptyBytes, payment: sealed.shielded && payment }),
          answer: (parts) => void answers.push(...parts),
        });
        followChain(group.member("m0"), chain);
        group.member("m0").heightDecided(1n);
        await group.sleep(1_000);
        return answers.map(({ isYes, part: logged }) => [isYes, logged.payment?.amount]);
      });
    await older.world.finish(async () => {
      await older.start("m0", 1);
      await put(older.member("m0"), ["a", "old"]);
      await older.member("m0").propose(aGrantOf(""));
    });
    assert.deepEqual(await voteOf(older), [[true, undefined]]);
    assert.deepEqual(await voteOf(members), [[true, "5"]]);
  });

  it("follow their votes from before a restore, and do not vote again", async () => {
    const part = { id: 1n, sender, cluster, sealed: emptyBytes, deadline: 50n };
    const events: HeightEvents[] = [
      { ...silent, height: 2n, submitted: [part] },
      { ...silent, height: 4n, answered: [{ id: 1n, cluster, isYes: true }] },
      { ...silent, height: 5n, decided: [{ id: 1n, isCommitted: true }] },
    ];
    const before = members.member("m0");
    await members.world.finish(async () => {
      // Revoke the grant, so that the cluster would now vote no.
      await before.propose(aGrantOf("", { isRevoked: true }));
      const restored = await restoredFrom(members, before);
      followChain(
        restored,
        aChain({
          read: (from) => {
            const through = from + 1n;
            const isAsked = ({ height }: HeightEvents): boolean =>
              height >= from && height <= through;
            return Promise.resolve({ base: 1n, through, events: events.filter(isAsked) });
          },
          answer: () => assert.fail("it has answered"),
        }),
      );
      restored.heightDecided(5n);
      await members.sleep(2_000);
      assert.equal(await get(restored, "a"), "new");
      assert.deepEqual(restored.machine.across.waiting(), []);
    });
  });

  it("serve a previously locked key only after catching up with the chain", async () => {
    await members.world.finish(async () => {
      await members.member("m0").propose(aHeight(1, { parts: [aPart(1, txn)] }));
      members.world.crash("m0", "power");
      await members.start("m0");
      const member = members.member("m0");
      const reading = get(member, "a");
      await put(member, ["b", "free"]);
      assert.equal(await get(member, "b"), "free");
      await members.sleep(1_000);
      const events = [{ ...silent, height: 2n, decided: [{ id: 1n, isCommitted: true }] }];
      const read = (): Promise<HeightsRead> => Promise.resolve({ base: 1n, through: 2n, events });
      followChain(member, aChain({ read }));
      member.heightDecided(2n);
      assert.equal(await reading, "new");
    });
  });

  it("say that they are behind where the chain cannot be followed", async () => {
    await members.world.finish(async () => {
      const before = members.member("m0");
      await before.propose(aHeight(1));
      const restored = await restoredFrom(members, before);
      await assert.rejects(get(restored, "a"), { code: "CHAIN_BEHIND" });
      assert.equal(await put(restored, ["a", "later"]), "CHAIN_BEHIND");
    });
  });

  it("skip pruned blocks when the operator allows it", async () => {
    await members.world.finish(async () => {
      const before = members.member("m0");
      await before.propose(aHeight(1, { parts: [aPart(1, txn)] }));
      const restored = await restoredFrom(members, before);
      followChain(
        restored,
        aChain({
          read: (from) =>
            Promise.resolve({ base: 40n, through: from < 40n ? 41n : from, events: [] }),
          recall: ({ ids }) =>
            Promise.resolve({ ...nothing, outcomes: ids.map((id) => ({ id, isCommitted: true })) }),
        }),
      );
      restored.heightDecided(41n);
      await assert.rejects(get(restored, "a"), { code: "CHAIN_BEHIND" });
      await restored.propose({ skipBlocks: etcd.skipBlocksRequestWire.empty() });
      restored.heightDecided(42n);
      assert.equal(await get(restored, "a"), "new");
      assert.equal(restored.machine.across.height, 42n);
    });
  });

  it("refuse a key at once whose outcome the chain has forgotten, until it is resolved", async () => {
    await members.world.finish(async () => {
      const before = members.member("m0");
      await before.propose(aHeight(1, { parts: [aPart(1, txn)] }));
      const restored = await restoredFrom(members, before);
      await restored.propose({ skipBlocks: etcd.skipBlocksRequestWire.empty() });
      followChain(
        restored,
        aChain({
          read: () => Promise.resolve({ base: 40n, through: 41n, events: [] }),
          recall: ({ ids }) => Promise.resolve({ ...nothing, forgotten: ids }),
        }),
      );
      restored.heightDecided(41n);
      await members.sleep(1_000);
      const beganMs = members.world.nowMs;
      await assert.rejects(get(restored, "a"), { code: "KEY_IN_DOUBT" });
      assert.equal(await put(restored, ["a", "later"]), "KEY_IN_DOUBT");
      assert.ok(members.world.nowMs - beganMs < 1_000);
      await restored.propose({ resolveInDoubt: { id: 1n, resolution: etcd.resolution.commit } });
      assert.equal(await get(restored, "a"), "new");
    });
  });
});

async function restoredFrom(members: ACluster, before: ClusterMember): Promise<ClusterMember> {
  const id = BigInt(memberIdOf("new"));
  const member = { ...etcd.memberWire.empty(), id, name: "new", peerUrls: [addressOf("new")] };
  const ports = members.world.boot("new");
  const table = ports.table("cluster");
  await restoreState({ ...ports, table, file: before.snapshot(), member });
  const quotaBytes = 2 ** 31;
  const failed = (error: unknown): void => void members.failures.push(error);
  const restored = await openMember({
    ...ports,
    table,
    id: Number(id),
    founders: [],
    quotaBytes,
    failed,
  });
  await restored.start();
  return restored;
}
