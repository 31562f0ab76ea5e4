import type { Command } from "commander";
import { defineCompute } from "./compute.ts";
import { defineFinality } from "./finality.ts";
import { defineTotals } from "./totals.ts";

export function defineProof(proof: Command): void {
  defineCompute(proof);
  defineFinality(proof);
  defineTotals(proof);
}
