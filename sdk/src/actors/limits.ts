const kibibyte = 1024;

/** A turn must fit etcd's default transaction: 128 operations and 1.5 MiB. */
export const actorLimits = Object.freeze({
  /** Buckets per actor type. The count is part of the keys, so it must never change. */
  buckets: 32,
  nameLengthMax: 200,
  mailboxMax: 1000,
  timersMax: 100,
  stateBytesMax: 256 * kibibyte,
  /** Limit for a payload or a reply. */
  valueBytesMax: 64 * kibibyte,
  /** Messages sent and timers changed in one turn, and their bytes together. */
  effectsMax: 48,
  effectsBytesMax: 512 * kibibyte,
  /** Handlers that run at once in a bucket. */
  turnsMax: 16,
  /** How many once-interrupted messages a worker runs concurrently. */
  interruptedMax: 32,
  /** Idle actors of a bucket whose state a worker keeps in memory. */
  idleMax: 128,
});
