/**
 * Runs jobs from standard input in this copy of the sources, and prints each one's first finding.
 * It is a separate process because loaded modules cannot be replaced.
 */
import { text } from "node:stream/consumers";
import { ChainError, createPrng } from "@pyralog/chain/base";
import {
  conformanceOptions,
  drawAcrossOptions,
  drawBankOptions,
  drawClusterOptions,
  drawOptions,
  drawReplicationOptions,
  exploreTwins,
  runAcrossSeed,
  runBankSeed,
  runClusterSeed,
  runFailoverSeed,
  runReplicationSeed,
  runSeed,
  runShardsSeed,
  schedulesCount,
} from "#simulator";
import type { Finding, Harness, ProbeAnswer, ProbeJob } from "./planted-bug.ts";
import { runTest } from "./run-test.ts";

const jobs: readonly ProbeJob[] = JSON.parse(await text(process.stdin));
let seedsRun = 0;
const findings: (Finding | null)[] = [];
for (const job of jobs) findings.push(await first(job));
const answer: ProbeAnswer = { findings, seedsRun };
process.stdout.write(JSON.stringify(answer));
process.exit();

async function first({ harness, seeds }: ProbeJob): Promise<Finding | null> {
  for (const seed of seeds) {
    seedsRun++;
    const found = await run(harness, seed);
    if (found !== undefined) return { seed, ...found };
  }
  return null;
}

async function run(harness: Harness, seed: number): Promise<Omit<Finding, "seed"> | undefined> {
  switch (harness.kind) {
    case "simulator":
      return foundIn(await runSeed(drawOptions(seed, harness.fixed)));
    case "conformance":
      return foundIn(await runSeed(conformanceOptions({ ...harness, seed }, harness.fixed)));
    case "cluster":
      return foundIn(await runClusterSeed(drawClusterOptions(seed, harness.fixed)));
    case "across":
      return foundIn(await runAcrossSeed(drawAcrossOptions(seed, harness.fixed)));
    case "failover":
      return foundIn(await runFailoverSeed({ seed, ...harness.fixed }));
    case "replication":
      return foundIn(await runReplicationSeed(drawReplicationOptions(seed, harness.fixed)));
    case "shards":
      return foundIn(await runShardsSeed({ seed, ...harness.fixed }));
    case "bank":
      return foundIn(await runBankSeed(drawBankOptions(seed, harness.fixed)));
    case "twins":
      return runTwins(harness, seed);
    case "test":
      return runTest(harness);
  }
}

function foundIn({
  violation,
}: {
  readonly violation: Error | undefined;
}): Omit<Finding, "seed"> | undefined {
  return violation === undefined ? undefined : described(violation);
}

/** Schedules that are drawn one by one out of all. */
function runTwins(
  { options, schedules }: Extract<Harness, { kind: "twins" }>,
  seed: number,
): Omit<Finding, "seed"> | undefined {
  const prng = createPrng(seed);
  const count = schedulesCount(options);
  for (let drawn = 0; drawn < schedules; drawn++) {
    const from = Math.floor((prng.below(2 ** 32) / 2 ** 32) * count);
    const [message] = exploreTwins({ ...options, from, to: from + 1 }).failures;
    if (message !== undefined) return { code: /: ([A-Z_]+)/.exec(message)?.[1] ?? "", message };
  }
  return undefined;
}

function described(error: Error): Omit<Finding, "seed"> {
  const code = error instanceof ChainError ? error.code : error.name;
  return { code, message: error.message };
}
