/** Simulates bank transfers across three shards under faults. */
export { drawBankOptions, runBankSeed } from "./run-bank-seed.ts";
