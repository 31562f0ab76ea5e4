/**
 * A cluster that leaves an active-active prefix keeps its CRDT states for a while, and goes on
 * recording local writes in them. To its peers a rejoin is then the end of a partition.
 */
import type { Work } from "@pyralog/chain/base";
import { absent, redated, tick, type Entry } from "#cluster/crdt";
import { featureLevel, type KeyRange } from "#cluster/mvcc";
import { nextStamp, observe, renewActor, untrack, type Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { isActiveActive, type Replica } from "./replica.ts";
import { operationsOf } from "./requests.ts";

/** Returns false if the states are not kept. An external etcd's other keys are not mirrored. */
export function depart(context: Context, replica: Replica): boolean {
  const { routes, entry, isExternal } = context;
  const isKept = isActiveActive(replica) && context.level() >= featureLevel.recovery;
  if (!isKept || isExternal || routes.departed.length >= replicaLimits.prefixesMax) return false;
  replica.links = [];
  replica.departedAtMs = Math.max(1, entry.proposedAtMs);
  routes.add(replica);
  return true;
}

export function isExpired({ departedAtMs }: Replica, nowMs: number): boolean {
  return nowMs - departedAtMs > replicaLimits.departedMsMax;
}

/** @yields between batches of keys */
export function* forget(context: Context, departed: Replica): Work<void> {
  context.routes.remove(departed);
  yield* untrack(context, departed);
}

/** @yields between batches of keys */
export function* forgetOverlapping(context: Context, { from, to }: KeyRange): Work<void> {
  for (const departed of context.routes.departed) {
    if (departed.range.from < to && from < departed.range.to) yield* forget(context, departed);
  }
}

/**
 * Deleting a whole departed prefix discards the copy; the deletion must not reach the peers.
 * @yields between batches of keys
 */
export function* forgetDiscarded(context: Context, written: Iterable<Replica>): Work<void> {
  const { entry, keyspace } = context;
  for (const replica of written) {
    if (replica.departedAtMs === 0 || keyspace.versions.count(replica.range) > 0) continue;
    const inTxn = operationsOf(entry.txn).map((one) => one.requestDeleteRange);
    const isRange = [entry.deleteRange, ...inTxn].some((one) => (one?.rangeEnd.length ?? 0) > 0);
    if (isRange) yield* forget(context, replica);
  }
}

/**
 * The new replica takes over the states of the departed one.
 * @yields between batches of keys
 */
export function* rejoin(
  context: Context,
  { replica, departed }: { readonly replica: Replica; readonly departed: Replica },
): Work<void> {
  const { actor, seen, tombstones, logged, generation, isTracked, trackingFrom } = departed;
  Object.assign(replica, { actor, seen, tombstones, logged, generation, isTracked, trackingFrom });
  context.routes.remove(departed);
  renewActor(context, replica);
  const timeMax = tick(0, context.entry.proposedAtMs + replica.skewMsMax);
  if (departed.clock <= timeMax) replica.clock = Math.max(replica.clock, departed.clock);
  else yield* redate(context, { replica, departed, timeMax });
  replica.trimmed = replica.logged;
}

/**
 * Rewrites local writes with future timestamps, which peers would delay.
 * @yields between batches of keys
 */
function* redate(
  context: Context,
  given: { readonly replica: Replica; readonly departed: Replica; readonly timeMax: number },
): Work<void> {
  const { replica, departed, timeMax } = given;
  const { log } = context;
  const stamp = nextStamp(context, replica);
  const isEarly = ({ actor, time }: Entry): boolean =>
    time > timeMax && (actor === departed.actor || actor === departed.formerActor);
  for (const batch of log.contents({ range: replica.range, position: log.position })) {
    for (const version of batch.filter((one) => log.read(one).time > timeMax)) {
      const { key } = version.history;
      const state = redated(log.stateOf(key) ?? absent, { type: replica.type, stamp, isEarly });
      log.write(replica, { key, state, cause: { ...stamp, source: 0 } });
    }
    yield;
  }
  observe(replica, stamp);
  log.endRevision();
}
