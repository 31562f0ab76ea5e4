/** How long and how often a node asks an external etcd. */
export const externalEtcdLimits = {
  connectMsMax: 2000,
  answerMsMax: 5000,
  /** How long a call waits for a member that can answer, and how often it looks. */
  callMsMax: 7000,
  retryMs: 500,
  /** How often ids are reserved in vain, because others reserve some at the same time. */
  swapsMax: 50,
  /** How often a timestamp is taken anew, because others were given higher ones. */
  timestampsMax: 20,
} as const;
