/** The longest put to a prefix of a million keys while it moves and its old copy is purged. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "../cluster/client.ts";
import type { Figure } from "../measure.ts";
import { isSmall, paths, putFrame, startSharded, timeCall, txnFrame } from "./sharded.ts";

const keys = isSmall ? 100_000 : 1_000_000;
const keysTogether = 100;
/** Coprime with the number of keys, so that they are written in an order that is not theirs. */
const stride = 7919;
const writerGapMs = 5;
const purgeMsPerKey = 0.02;

export async function measureMove(report: (figure: Figure) => void): Promise<void> {
  const network = await startSharded({ basePort: 35_656, shards: 3 });
  try {
    await network.move("/moved/", "s1");
    await network.clientOf(1).callAll({
      path: paths.txn,
      count: keys / keysTogether,
      inFlight: 16,
      request: (index) =>
        txnFrame(Array.from({ length: keysTogether }, (_, at) => keyOf(index * keysTogether + at))),
    });
    const run = { isOver: false };
    // One writer at the source, one at the target, and one at a shard that only forwards.
    const writers = [0, 1, 2].map((shard) => longestPut(network.clientOf(shard), run));
    const startMs = performance.now();
    let tookMs = 0;
    try {
      await network.move("/moved/", "s2");
      tookMs = performance.now() - startMs;
      await sleep(purgeMsPerKey * keys);
    } finally {
      run.isOver = true;
    }
    const value = Math.max(...(await Promise.all(writers)));
    const figure = `shards: moving ${keys} keys`;
    report({ figure: `${figure}, longest put`, value, unit: "ms", compared: "at most 500" });
    report({ figure: `${figure}, elapsed`, value: tookMs / 1000, unit: "s" });
  } finally {
    await network.stop();
  }
}

function keyOf(index: number): string {
  return `/moved/${String((index * stride) % keys).padStart(7, "0")}`;
}

async function longestPut(client: Client, run: { readonly isOver: boolean }): Promise<number> {
  let longestMs = 0;
  for (let index = 0; !run.isOver; index++) {
    const tookMs = await timeCall(client, { path: paths.put, frame: putFrame(keyOf(index)) });
    longestMs = Math.max(longestMs, tookMs);
    await sleep(writerGapMs);
  }
  return longestMs;
}
