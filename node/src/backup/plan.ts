/** Chooses the timeline, the snapshot and the segments from which a point is restored. */
import { defined } from "@pyralog/chain/base";
import { CommandError } from "#config";
import { clusterIdOf, textFromWindow, type History, type Link, type Timeline } from "./catalog.ts";
import type { Head, Snapshot } from "./format.ts";

export type Target =
  | { readonly kind: "latest" }
  | { readonly kind: "time"; readonly timeMs: number }
  | { readonly kind: "revision"; readonly revision: number };

export interface Plan {
  readonly target: Target;
  readonly history: History;
  readonly timeline: Timeline;
  /** The cluster's most recent head, whose members, keys and id epoch a restore needs. */
  readonly latest: Head;
  readonly snapshot: Snapshot;
  readonly links: readonly Link[];
  /** The segments after those, in which a shard finds the outcomes of prepared transactions. */
  readonly laterLinks: readonly Link[];
}

export interface Wanted {
  readonly url: string;
  readonly target: Target;
  /** A cluster's name or id, which stands for its restores too, or a timeline's name. */
  readonly from?: string | undefined;
}

/** @throws CommandError `POINT_UNAVAILABLE` */
export function planRestore(catalog: readonly History[], wanted: Wanted): Plan {
  const { target } = wanted;
  const history = historyOf(catalog, wanted);
  const named = history.filter(({ head }) => head.timeline === wanted.from);
  const candidates = named.length > 0 ? named : history;
  const found = candidates.filter((one) => isWithin(one, target));
  const timeline = found.at(-1);
  if (timeline === undefined) {
    throw unavailable(`${textFromTarget(target)} is outside what can be restored:`, candidates);
  }
  if (target.kind === "revision" && new Set(found.map(clusterIdOf)).size > 1) {
    throw unavailable(`${textFromTarget(target)} was issued twice; choose with --from:`, found);
  }
  const rival = candidates.find((other) => contradicts(other, { timeline, target }));
  if (rival !== undefined) {
    const problem = "a clock was wrong, or the cluster's disks were rolled back or copied";
    throw unavailable(`${problem}; choose a timeline with --from:`, [timeline, rival]);
  }
  const snapshot = snapshotFor(timeline, target);
  const later = timeline.links.filter(({ number }) => number > snapshot.segment);
  const last = later.findIndex((link) => link.kind === "present" && isPast(link.segment, target));
  const links = last < 0 ? later : later.slice(0, last + 1);
  const latest = defined(history.at(-1), "a history has a timeline").head;
  return {
    target,
    history,
    timeline,
    latest,
    snapshot,
    links,
    laterLinks: later.slice(links.length),
  };
}

/** @throws CommandError `POINT_UNAVAILABLE` */
export function historyOf(
  catalog: readonly History[],
  { url, from }: Omit<Wanted, "target">,
): History {
  const isNamed = (one: Timeline): boolean =>
    from === clusterIdOf(one) ||
    from === one.head.timeline ||
    (from !== "" && from === one.head.clusterName);
  const found = catalog.filter((history) => from === undefined || history.some(isNamed));
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  if (catalog.length === 0) {
    throw unavailable(`${url} holds no backup: no file in heads/ lists a snapshot`, []);
  }
  const problem = only === undefined ? `holds no ${from}` : "holds several clusters";
  throw unavailable(
    `${url} ${problem}; give --from one of these timelines or names:`,
    catalog.flat(),
  );
}

function isWithin({ from, to }: Timeline, target: Target): boolean {
  switch (target.kind) {
    case "latest":
      return true;
    case "time":
      return from.timeMs <= target.timeMs && target.timeMs <= to.timeMs;
    case "revision":
      return from.revision <= target.revision && target.revision <= to.revision;
  }
}

/** Whether the log and the clock disagree on which of the two timelines has the point. */
function contradicts(
  other: Timeline,
  { timeline, target }: Pick<Plan, "target" | "timeline">,
): boolean {
  if (clusterIdOf(other) !== clusterIdOf(timeline)) return false;
  const ahead = other.head.position.index - timeline.head.position.index;
  if (target.kind === "time") return ahead > 0 && other.to.timeMs < target.timeMs;
  return target.kind === "latest" && ahead < 0 && other.to.timeMs > timeline.to.timeMs;
}

function snapshotFor({ head: { snapshots } }: Timeline, target: Target): Snapshot {
  // A snapshot of the target's own revision may hold later changes of users and leases.
  const found = snapshots.findLast((one) => !isPast(one, target)) ?? snapshots[0];
  return defined(found, "a timeline has a snapshot");
}

function isPast(end: Timeline["to"], target: Target): boolean {
  if (target.kind === "time") return end.timeMs > target.timeMs;
  return target.kind === "revision" && end.revision >= target.revision;
}

function textFromTarget(target: Target): string {
  if (target.kind === "time") return new Date(target.timeMs).toISOString();
  return target.kind === "revision" ? `revision ${target.revision}` : "the latest state";
}

function unavailable(problem: string, timelines: readonly Timeline[]): CommandError {
  const message = [problem, ...timelines.map((one) => `  ${textFromWindow(one)}`)].join("\n");
  return new CommandError({ code: "POINT_UNAVAILABLE", message });
}
