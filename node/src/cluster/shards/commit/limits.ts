export const commitLimits = Object.freeze({
  /** How often the ranges of one transaction may cross from one shard to another. */
  cutsMax: 8_192,
  /** Prepared parts of one shard. */
  preparedMax: 10_000,
  /** A participant's leader asks the decider about a part that has been prepared for this long. */
  inquiryMs: 1_000,
  inquiriesMax: 1_000,
  /** A decider keeps a commit for at least this long, for a coordinator that got no answer. */
  decisionKeptMs: 2_000,
  /** Parts whose decision is lost, and ranges of each, that a shard keeps for the operator. */
  lostPartsMax: 100,
  listedRangesMax: 16,
  lostListedMs: 7 * 24 * 3_600_000,
  /** Cross-cluster transactions that a restored shard remembers having made up for. */
  madeUpMax: 10_000,
});
