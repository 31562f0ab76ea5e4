import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, createPrng } from "@pyralog/chain/base";
import { dataMethods, shardMethods } from "@pyralog/sdk/data";
import { controlPath, sendOrder, Session } from "#processes";
import { sized } from "../../../../chain/test/sized.ts";
import { portOf } from "../../e2e/port-of.ts";
import { ask, Bank, branches } from "./bank.ts";

const names = ["c0", "s1", "s2"];
const { nodes, rounds } = sized({ short: { nodes: 1, rounds: 1 }, long: { nodes: 3, rounds: 9 } });
const skewed = `--import=${new URL("skewed-clock.js", import.meta.url).href}`;

async function leaderOf({ nodes: members }) {
  const statuses = await Promise.all(
    members.map(({ etcd }) => ask(etcd, [dataMethods.status, {}])),
  );
  return members[
    statuses.findIndex((one) => one !== undefined && one.leader === one.header.memberId)
  ];
}

describe("bank transfers across three shards with skewed clocks", () => {
  const options = process.env["NODE_OPTIONS"] ?? "";
  const stopped = new AbortController();
  const prng = createPrng(Number(process.env["PYRALOG_SEED"] ?? 1));
  const running = [];
  let home, session, shards, bank;

  /** The first failure of a client ends every wait. */
  function run(work) {
    running.push(work.catch((error) => stopped.abort(error)));
  }

  async function repeat(work, pauseMs) {
    while (!stopped.signal.aborted && (await work()) !== false) await sleep(pauseMs);
  }

  async function until(attempt) {
    for (;;) {
      stopped.signal.throwIfAborted();
      const value = await attempt();
      if (value !== undefined && value !== false) return value;
      await sleep(20);
    }
  }

  function progress() {
    const before = bank.committed.size;
    return until(() => bank.committed.size >= before + 10);
  }

  function move(prefix, shard) {
    const request = { prefix: bytesFromText(prefix), shard };
    const { nodes: root } = shards[0];
    return until(() => ask(root[prng.below(root.length)].etcd, [shardMethods.move, request]));
  }

  const order = (fields) => sendOrder(controlPath(home), { node: "", ...fields });

  async function kill(shard) {
    const { name: node } = await until(() => leaderOf(shard));
    await sleep(prng.below(300));
    await order({ order: "kill", node });
    await order({ order: "restart", node });
  }

  async function isolate(name) {
    await order({ order: "partition", sides: [[name], names.filter((one) => one !== name)] });
    await sleep(1000 + prng.below(sized({ short: 500, long: 8000 })));
    await order({ order: "heal" });
  }

  before(async () => {
    home = mkdtempSync(join(tmpdir(), "pyralog-bank-"));
    process.env["NODE_OPTIONS"] = `${options} ${skewed}`;
    const shape = { mode: "federated", clusters: 1, nodes, shards: names.length };
    session = await Session.start({ ...shape, home, basePort: portOf(0), exited: () => undefined });
    await session.ready();
    shards = [...session.network().clusters, ...session.network().shards];
    bank = new Bank(
      shards.flatMap((shard) => shard.nodes.map(({ etcd }) => etcd)),
      prng.fork(),
    );
  });

  after(async () => {
    process.env["NODE_OPTIONS"] = options;
    stopped.abort();
    await session?.stop();
    await Promise.all(running);
    rmSync(home, { recursive: true, force: true });
  });

  it("conserve the total and stay linearizable under kill -9, partitions and moves", async () => {
    for (const at of [1, 2]) await move(branches[at], names[at]);
    const revision = await until(() => bank.open());
    const { signal } = stopped;
    for (const shard of shards) run(bank.watch(shard.nodes[0].etcd, { revision, signal }));
    const clients = { isOver: false };
    const during = (work) => repeat(() => work().then(() => !clients.isOver), 40);
    const past = () => [revision, ...bank.committed.values()][prng.below(bank.committed.size + 1)];
    const working = [
      ...names.map(() => during(() => bank.transfer())),
      during(() => bank.snapshot()),
      during(() => bank.snapshot(past())),
    ];
    for (const work of working) run(work);
    for (let round = 0; round < rounds; round++) {
      // Branch n is on shard n + round, and each moves on to the next shard.
      const moved = (at) => move(branches[at], names[(at + round + 1) % names.length]);
      const victim = () => prng.below(names.length);
      await progress();
      await Promise.all([moved(0), kill(shards[victim()])]);
      await progress();
      await Promise.all([moved(1), isolate(names[victim()])]);
      await progress();
      await moved(2);
    }
    await progress();
    clients.isOver = true;
    await Promise.all(working);
    // A transfer whose client gave up may still commit, so the watchers must agree with a read.
    await until(async () => {
      const newest = (await bank.snapshot())?.kvs.map(({ modRevision }) => Number(modRevision));
      return (
        newest !== undefined &&
        bank.watchers.every((one) => Number(one.revision) === Math.max(...newest))
      );
    });
    bank.check();
    assert.ok(bank.committed.size >= 40);
  }).timeout(sized({ short: 180_000, long: 1_200_000 }));
});
