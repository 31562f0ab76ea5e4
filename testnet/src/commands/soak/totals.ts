/** Rebuilds totals.wasm and its keys, leaves out each constraint, and proves with both provers. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { readProverSettings } from "@pyralog/circuits/prover";
import { buildTotalsProver } from "@pyralog/circuits/totals-prover";
import { crateOf, rebuildModule } from "./rebuild-module.ts";
import type { SoakOptions, SoakReport } from "./suite.ts";

const proving = "sdk/test/totals/proving.soak.ts";
const runs = [
  { what: "the constraints and forgeries", prover: "wasm", args: ["circuits/test/totals"] },
  { what: "proving natively", prover: "native", args: [proving] },
  { what: "proving in WebAssembly", prover: "wasm", args: [proving, "-g", "two machines"] },
];

export async function soakTotals({ seed, say }: SoakOptions): Promise<SoakReport> {
  const { committed, failure } = rebuildModule("totals", say);
  const failures = failure === undefined ? [] : [failure];
  say("Building the native prover, and every level's key.");
  const program = await buildTotalsProver(readProverSettings());
  const keys = spawnSync(program, ["keys"], { stdio: ["ignore", "pipe", "inherit"] }).stdout;
  const crate = crateOf("totals");
  if (!keys.equals(readFileSync(join(crate, "keys.bin")))) failures.push("the keys differ");
  for (const { what, prover, args } of runs) {
    say(`Testing ${what}.`);
    const own = { PYRALOG_PROVER: prover, PYRALOG_LONG: "1", PYRALOG_SEED: String(seed) };
    const { status } = spawnSync(
      process.execPath,
      ["node_modules/mocha/bin/mocha.js", "--extension", "test.ts", ...args],
      { cwd: join(crate, "../.."), env: { ...process.env, ...own }, stdio: "inherit" },
    );
    if (status !== 0) failures.push(`${what} failed`);
  }
  const counts = `totals.wasm ${committed.slice(0, 16)}; 21 chunks of 3 organisations`;
  return { seeds: String(seed), counts, failures };
}
