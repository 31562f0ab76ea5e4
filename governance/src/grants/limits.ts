export const grantLimits = {
  /** Addresses in an authorization's list, and message types in an allowance's. */
  listItemsMax: 256,
  /** The longest period of a periodic allowance: about 30 years. */
  periodSecondsMax: 999_999_999n,
  /** Expired grants that each module deletes per block. The others are already unusable. */
  prunedPerBlock: 200,
  /** Expired allowances that one `MsgPruneAllowances` deletes. */
  prunedPerMessage: 75,
} as const;
