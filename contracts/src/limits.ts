import { assert } from "@pyralog/chain/base";
import { executionLimits } from "@pyralog/chain/execution";

/** How much contracts may do. */
export const limits = {
  /** Ethereum's gas, of all transactions of a block: about a second on two slow cores. */
  blockGas: 10_000_000n,
  /** Units of the CPU meter for one transaction: whatever a block's gas could pay in version 1. */
  txCpu: 10_000_000n,
  /** The chain's gas for each of Ethereum's: a block has as much work in it, whoever fills it. */
  chainGasPerGas: 100n,
  /** What it costs to ask one of the chain's own contracts for what it does not have. */
  nativeCallGas: 3_000n,
  /** What the tries of one estimate may use together, in gas or in CPU units. */
  estimateGas: 60_000_000n,
  /** As geth's pool has it. */
  txBytesMax: 131_072,
  /** Ethereum's, between two pauses of a run: some 10 ms. */
  gasPerTurn: 100_000,
} as const;

assert(limits.blockGas < 2n ** 24n, "EIP-7825's limit for one transaction is never reached");
assert(limits.txCpu >= limits.blockGas, "what fitted a block of version 1 fits the meter");
assert(
  executionLimits.blockCpuMax * 4n >= limits.txCpu * 5n,
  "refunds gave a block of version 1 up to a quarter more work than its gas",
);
