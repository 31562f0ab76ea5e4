/**
 * A cluster's data API beside the original, etcd, under the same load of the same client, each with
 * every write synced. Figures are server CPU time per operation as a ratio, medians of rounds that
 * alternate, and how far the rounds' own ratios lie apart. Both sides have done the same load for a
 * while before they are measured, as servers have that run for longer than a minute; what a node
 * costs when nobody asks is taken off on both. Sketch: a put is one HTTP/2 stream, which node:http2
 * alone answers for 35 µs; the rest should be no more than that again. In a stream there is no such
 * price: a put costs what decoding, three logs and three tables take, some 3 µs on each node.
 */
import { collectGarbage } from "./cpu-micros.ts";
import { BlockIntervals } from "./cluster/block-intervals.ts";
import { Client } from "./cluster/client.ts";
import { findOriginals, startOriginal } from "./cluster/original.ts";
import { measureCpu, type Side } from "./cluster/side.ts";
import {
  emptyCalls,
  ingest,
  puts,
  reads,
  streamedReads,
  transactions,
  transactionsOfNewKeys,
  watchers,
  type Load,
} from "./cluster/loads.ts";
import { median, type Figure } from "./measure.ts";
import { startLocal } from "./network/local.ts";

type Report = (figure: Figure) => void;

const nodesCount = 3;
const rounds = 3;
/** Of a load, before it is measured: until the compiler has settled. */
const warmRounds = 2;
/** Reads in one message of a stream. */
const readsTogether = [1, 100];
/** Puts in a batch of the bulk stream. A transaction of etcd's holds 128 at most. */
const batchPuts = [100, 1_000];
const basePort = 34_656;
const originalPort = 34_900;
const blocksWatched = 10;
/** How much longer blocks may take while clients keep the data's thread busy. */
const slowdownTarget = 1.5;

export async function run(report: Report): Promise<void> {
  const originals = new Map<string, Side>();
  try {
    for (const { program, version } of findOriginals()) {
      const port = originalPort + 2 * nodesCount * originals.size;
      originals.set(version, await startOriginal({ program, basePort: port, members: nodesCount }));
    }
    const local = await startLocal({}, { basePort, clusters: 1, nodes: nodesCount });
    const ours: Side = {
      pids: local.nodes.map(({ pid }) => pid),
      client: new Client(local.nodes.map(({ etcd }) => `http://${etcd}`)),
      stop: () => local.stop(),
    };
    try {
      report({ figure: "nodes on each side", value: nodesCount, unit: "" });
      await compare(report, { ours, originals });
      await compareIntervals(report, { ours, rpc: local.nodes[0]?.rpc ?? "" });
    } finally {
      ours.client.close();
      await ours.stop();
    }
  } finally {
    for (const original of originals.values()) {
      original.client.close();
      await original.stop();
    }
  }
}

interface Sides {
  readonly ours: Side;
  /** By version. */
  readonly originals: ReadonlyMap<string, Side>;
}

async function compare(report: Report, sides: Sides): Promise<void> {
  const tellOf = async (figure: string, loads: Loads): Promise<void> => {
    for (const [version, measured] of await measureAll(sides, loads)) {
      reportRatio(report, { figure, version, measured });
    }
  };
  const tell = (figure: string, load: Load): Promise<void> =>
    tellOf(figure, { ours: load, original: load });
  // A store that was empty: what is read has to be there.
  for (const { client } of [sides.ours, ...sides.originals.values()]) {
    await transactions.run(client, 10);
  }
  await tell("linearizable read, before the writes", reads.linearizable);
  await tell("plain read, before the writes", reads.plain);
  await tell("call that does nothing: HTTP/2 and gRPC alone", emptyCalls);
  await tell("put", puts);
  await tell("transaction of 100 puts", transactions);
  await tell("put seen by 100 watchers", watchers);
  await tell("linearizable read, after the writes", reads.linearizable);
  await tell("plain read, after the writes", reads.plain);
  for (const together of readsTogether) {
    const each = `${together} a message, against single calls`;
    await tellOf(`linearizable read in a stream, ${each}`, {
      ours: streamedReads({ together, serializable: false }),
      original: reads.linearizable,
    });
    await tellOf(`plain read in a stream, ${each}`, {
      ours: streamedReads({ together, serializable: true }),
      original: reads.plain,
    });
  }
  for (const together of batchPuts) {
    const figure = `bulk stream, ${together} puts a batch, against transactions of 100`;
    await tellOf(figure, { ours: ingest({ together, isNew: false }), original: transactions });
  }
  await tellOf("bulk stream, new keys and random values, against transactions of 100", {
    ours: ingest({ together: 1_000, isNew: true }),
    original: transactionsOfNewKeys,
  });
}

interface Loads {
  readonly ours: Load;
  readonly original: Load;
}

interface Round {
  readonly ours: number;
  readonly original: number;
}

/** The rounds beside each version of etcd. */
async function measureAll(
  { ours, originals }: Sides,
  loads: Loads,
): Promise<ReadonlyMap<string, readonly Round[]>> {
  const measured = new Map<string, readonly Round[]>();
  for (let round = 0; round < warmRounds; round++) {
    await loads.ours.run(ours.client, loads.ours.count);
    for (const { client } of originals.values()) {
      await loads.original.run(client, loads.original.count);
    }
  }
  for (let round = 0; round < rounds; round++) {
    collectGarbage({ type: "major" });
    const here = await measureCpu(ours, loads.ours);
    for (const [version, side] of originals) {
      const both = { ours: here, original: await measureCpu(side, loads.original) };
      measured.set(version, [...(measured.get(version) ?? []), both]);
    }
  }
  return measured;
}

function reportRatio(
  report: Report,
  told: { readonly figure: string; readonly version: string; readonly measured: readonly Round[] },
): void {
  const { figure, version, measured } = told;
  const ours = median(measured.map((round) => round.ours));
  const original = median(measured.map((round) => round.original));
  const ratios = measured.map((round) => round.ours / round.original);
  const spread = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  const costs = `${ours.toFixed(0)} µs here, ${original.toFixed(0)} µs in etcd ${version}`;
  const compared = `${costs}; rounds ${spread}`;
  report({ figure, value: ours / original, unit: "× etcd's CPU", compared });
}

/** Blocks come from the same process: its clients must not slow them down. */
async function compareIntervals(
  report: Report,
  { ours, rpc }: { readonly ours: Side; readonly rpc: string },
): Promise<void> {
  const blocks = new BlockIntervals(rpc);
  const idle = await blocks.next(blocksWatched);
  const load = { isOver: false };
  const saturated = blocks.next(blocksWatched).finally(() => {
    load.isOver = true;
  });
  while (!load.isOver) await puts.run(ours.client, 1_000);
  const [idleMs, busyMs] = [median(idle), median(await saturated)];
  report({ figure: "block interval, idle", value: idleMs, unit: "ms" });
  report({ figure: "block interval, data port saturated", value: busyMs, unit: "ms" });
  const compared = `target ≤ ${slowdownTarget}`;
  report({ figure: "times the idle interval", value: busyMs / idleMs, unit: "×", compared });
}
