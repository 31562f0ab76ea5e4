/**
 * A put to a shard against the last release's, and a transaction over two shards against a put. The
 * loads take turns, and the CPU time is that of all nodes.
 */
import type { Load } from "../cluster/loads.ts";
import { createCpuMeter } from "../cluster/side.ts";
import { median, summaryOf, type Figure } from "../measure.ts";
import { openNamedRelease } from "../regression/release.ts";
import { isSmall, paths, putFrame, startSharded, timeCall, txnFrame } from "./sharded.ts";
import type { Sharded } from "./sharded.ts";

interface Calls {
  readonly path: string;
  readonly frames: readonly Uint8Array[];
}

type Measure = () => Promise<number>;

const [warmRounds, rounds, count, timedCount] = isSmall ? [2, 3, 3_000, 50] : [3, 5, 20_000, 500];
const numbers = Array.from({ length: 1_000 }, (_, index) => index);
const puts = { path: paths.put, frames: numbers.map((index) => putFrame(`/s1/${index}`)) };
const txns = {
  path: paths.txn,
  frames: numbers.map((index) => txnFrame([`/s1/${index}`, `/root/${index}`])),
};

export async function measureCosts(report: (figure: Figure) => void): Promise<void> {
  const release = openNamedRelease();
  const started: Sharded[] = [];
  const start = async (shape: { basePort: number; root?: string }): Promise<Sharded> => {
    const network = await startSharded({ ...shape, shards: 2 });
    started.push(network);
    await network.move("/s1/", "s1");
    return network;
  };
  try {
    const ours = await start({ basePort: 35_656 });
    const old = await start({ basePort: 36_656, root: release.root });
    const [direct, forwarded] = [1, 0];
    for (const [name, shard] of Object.entries({ direct, forwarded })) {
      const sides = await Promise.all([ours, old].map((one) => cpuOf(one, { ...puts, shard })));
      const figure = `shards: ${name} put ÷ the release, CPU`;
      report({ figure, unit: "×", ...(await compare(sides, "µs; at most 1.15")) });
    }
    for (const [name, measureOf] of Object.entries({ CPU: cpuOf, latency: latencyOf })) {
      const sides = await Promise.all(
        [txns, puts].map(async (calls) => measureOf(ours, { ...calls, shard: direct })),
      );
      const figure = `shards: two-shard transaction ÷ put, ${name}`;
      report({ figure, unit: "×", ...(await compare(sides, "µs; at most 4")) });
    }
  } finally {
    await Promise.all(started.map((network) => network.stop()));
    release.close();
  }
}

async function cpuOf(
  network: Sharded,
  { path, frames, shard }: Calls & { shard: number },
): Promise<Measure> {
  const request = (index: number): Uint8Array => frames[index % frames.length] ?? new Uint8Array();
  const load: Load = {
    count,
    run: (client) => client.callAll({ path, count, request }),
  };
  const meter = await createCpuMeter({ ...network, client: network.clientOf(shard) });
  return () => meter(load);
}

function latencyOf(network: Sharded, { path, frames, shard }: Calls & { shard: number }): Measure {
  const client = network.clientOf(shard);
  return async () => {
    const times: number[] = [];
    for (const frame of frames.slice(0, timedCount)) {
      times.push(await timeCall(client, { path, frame }));
    }
    return 1000 * median(times);
  };
}

/** The first side's cost as a multiple of the second's. Each goes first in turn. */
async function compare(
  sides: readonly Measure[],
  note: string,
): Promise<Pick<Figure, "value" | "compared">> {
  const costs = sides.map((measure) => ({ measure, values: Array.of<number>() }));
  for (let round = 0; round < warmRounds + rounds; round++) {
    for (const { measure, values } of round % 2 === 0 ? costs : costs.toReversed()) {
      const value = await measure();
      if (round >= warmRounds) values.push(value);
    }
  }
  const [first = [], second = []] = costs.map(({ values }) => values);
  const ratios = first.map((value, round) => value / (second[round] ?? Number.NaN));
  return summaryOf(ratios, `${median(first).toFixed(0)} and ${median(second).toFixed(0)} ${note}`);
}
