/** They are part of execution: a change needs an upgrade. */
export const anchorLimits = Object.freeze({
  /** Of one cluster. */
  logsMax: 1024,
  headsPerMessageMax: 32,
  /** Enough for a tree of 2^53 entries. */
  pathHashesMax: 54,
  /** Of one log. */
  breaksMax: 256,
  reasonBytesMax: 256,
});

export const anchorGas = Object.freeze({ hash: 30 });
