export const sequencerLimits = {
  /** Accepted operations of one account that are not final. */
  accountOperationsMax: 100,
  /** Final and dropped operations whose outcome is remembered. */
  outcomesMax: 10_000,
  /** Consecutive proofs in one message, and so the most that wait for the chain. */
  proofsMax: 8,
  /** How long a proof waits for the next ones while the chain's queue is empty. */
  holdMsMax: 20_000,
  /** The first pause after a failure; it doubles with each further one. */
  retryMsMin: 2_000,
  retryMsMax: 60_000,
  /** Client requests that wait for their answer. */
  requestsMax: 256,
} as const;
