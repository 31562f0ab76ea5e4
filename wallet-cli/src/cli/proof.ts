import type { Command } from "commander";
import { defineFinality } from "./finality.ts";

/** The subcommands of `pyralog proof`. */
export function defineProof(proof: Command): void {
  defineFinality(proof);
}
