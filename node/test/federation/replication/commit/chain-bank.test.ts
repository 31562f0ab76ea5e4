import assert from "node:assert/strict";
import { textFromBytes } from "@pyralog/chain/base";
import fc from "fast-check";
import { stage } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";
import {
  aGrantOf,
  aHeight,
  anOutcome,
  aPart,
} from "../../../cluster/machine/cross-cluster/a-height.ts";
import { keyOf, modIs } from "../a-federation.ts";
import { administer, put, threeShards } from "./three-shards.ts";

const accounts = ["a1", "a2", "b1", "d1"];
const one = (count) => fc.nat(count - 1);
const step = fc.record({
  kind: fc.constantFrom(
    "chain",
    "chain",
    "chain",
    "block",
    "block",
    "client",
    "move",
    "cut",
    "heal",
  ),
  from: one(4),
  to: one(3),
  pauseMs: fc.constantFrom(0, 10, 30, 100, 400),
});

const refusable = (work) =>
  work.catch((error) => {
    if (!(error instanceof ClusterError)) throw error;
  });

/** The test plays the chain, which commits every part that has a vote to commit. */
async function run({ c0, sites, network, isolate, sleep, until }, steps) {
  await c0.backend.propose(aGrantOf("/p/"));
  for (const name of accounts) await c0.put(`${name}=100`);
  const { across } = c0.backend.machine;
  const works = [];
  let [id, height, writes] = [0, 0, accounts.length];
  const block = (parts = []) => {
    const voted = across
      .waiting()
      .filter((part) => [stage.local, stage.voted].includes(part.stage));
    const outcomes = voted.map(({ part, isYes }) => anOutcome(Number(part.id), isYes));
    writes += 2 * voted.filter(({ isYes }) => isYes).length;
    return c0.backend.propose(aHeight(++height, { outcomes, parts, isCurrent: true }));
  };
  const transfer = async ({ from, to }) => {
    const names = [accounts[from], accounts[(from + 1 + to) % accounts.length]];
    const kvs = await Promise.all(names.map((name) => sites[to].get(name)));
    const balance = (at) => Number(textFromBytes(kvs[at].value)) + 2 * at - 1;
    return {
      compare: names.map((name, at) => modIs(name, kvs[at].modRevision)),
      success: names.map((name, at) => put(`${name}=${balance(at)}`)),
    };
  };
  const actions = {
    chain: async (asked) => {
      const txn = await transfer(asked);
      await block([aPart(++id, { ...txn, deadline: BigInt(height + 50) })]);
    },
    block: () => block(),
    client: async (asked) => sites[asked.to].txn(await transfer(asked)),
    move: ({ from, to }) =>
      administer(c0, { action: "move", shard: `c${to}`, prefix: keyOf(accounts[from]) }),
    cut: async ({ to }) => isolate(sites[to]),
    heal: async () => network.heal(),
  };
  for (const asked of steps) {
    works.push(refusable(actions[asked.kind](asked)));
    await sleep(asked.pauseMs);
  }
  network.heal();
  let isIdle = false;
  const idle = Promise.all(works).finally(() => (isIdle = true));
  const ended = until(() => {
    void block();
    return isIdle && across.waiting().length === 0;
  });
  await Promise.all([idle, ended]);
  const kvs = await Promise.all(accounts.map((name) => c0.get(name)));
  const total = kvs.reduce((sum, { value }) => sum + Number(textFromBytes(value)), 0);
  assert.equal(total, 100 * accounts.length);
  const versions = kvs.reduce((sum, { version }) => sum + Number(version), 0);
  const clients = steps.filter(({ kind }) => kind === "client").length;
  assert.ok(versions >= writes && versions <= writes + 2 * clients, "each part is written once");
}

describe("cross-cluster transfers between shards", () => {
  it("conserve the total beside clients, moves and partitions", () =>
    fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 30, maxLength: 30 }), (steps) =>
        threeShards((federation) => run(federation, steps))(),
      ),
      { numRuns: 10, endOnFailure: true },
    ));
});
