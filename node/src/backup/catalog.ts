/** What a store can restore, from heads and file names alone: it needs no decryption key. */
import { CommandError } from "#config";
import * as format from "./format.ts";
import { isSameCluster, loadHeads } from "./heads.ts";
import type { BackupStore } from "./store.ts";

export type Link =
  | { readonly kind: "present"; readonly number: number; readonly segment: format.Segment }
  /** `path` ends with `*` where the name is unknown. */
  | { readonly kind: "missing"; readonly number: number; readonly path: string };

interface Point {
  readonly timeMs: number;
  readonly revision: number;
}

type End = Point & Pick<format.Segment, "id" | "number">;

export interface Timeline {
  readonly head: format.Head;
  /** The segments after the oldest snapshot, in order. */
  readonly links: readonly Link[];
  /** The window in which it can be restored. */
  readonly from: Point;
  readonly to: Point;
}

/** A cluster's timelines, with those of its restores; the most recent is last. */
export type History = readonly Timeline[];

/** The segments in a store, by number. Two leaders may each have written one. */
type Stored = ReadonlyMap<number, readonly format.Segment[]>;

/** Of a longer run of missing segments, only this many are named. */
const missingInRowMax = 100;

/** Leaves out timelines that have no snapshot yet. @throws CommandError for a damaged head */
export async function loadCatalog(store: BackupStore): Promise<readonly History[]> {
  const { best, damaged } = await loadHeads(store);
  if (damaged.length > 0) {
    throw new CommandError({
      code: "BACKUP_UNUSABLE",
      message:
        `${damaged.map((path) => `${store.url}/${path}`).join(", ")}: damaged, or of a later ` +
        "release. Move it away to use the other heads; the last changes may then be lost unnoticed",
    });
  }
  const histories: Timeline[][] = [];
  for (const head of best.toReversed()) {
    const timeline = await loadTimeline(store, head);
    if (timeline === undefined) continue;
    const known = histories.find((all) => all.some((one) => isSameCluster(one.head, head)));
    if (known === undefined) histories.unshift([timeline]);
    else known.unshift(timeline);
  }
  // A restored cluster replaces the earlier one, even if that went on running for a while.
  // Within one cluster the log gives the order, since clocks may be wrong.
  return histories.map((all) =>
    all
      .toSorted((a, b) => a.head.position.index - b.head.position.index)
      .toSorted((a, b) => restoredMsOf(a) - restoredMsOf(b)),
  );
}

function restoredMsOf({ head }: Timeline): number {
  return head.about.restore?.lineage.restoredMs ?? 0;
}

async function loadTimeline(store: BackupStore, head: format.Head): Promise<Timeline | undefined> {
  const [from] = head.snapshots;
  if (from === undefined) return undefined;
  const stored = new Map<number, format.Segment[]>();
  for await (const name of store.list(format.changesFolder(head.timeline))) {
    const segment = format.segmentFromName(name);
    if (segment) stored.set(segment.number, [...(stored.get(segment.number) ?? []), segment]);
  }
  const connected = tipOf(head, stored) ?? endOf(head);
  const last = beyondGap(connected, stored) ?? connected;
  const links = linksTo(last, { timeline: head.timeline, stored, after: from.segment });
  const to = { timeMs: Math.max(head.timeMs, last.timeMs), revision: last.revision };
  return { head, links, from, to };
}

function endOf({ segment, segmentId, timeMs, position }: format.Head): End {
  return { number: segment, id: segmentId, timeMs, revision: position.revision };
}

/** The last segment that follows a missing one. A deposed leader's branch has no later revision. */
function beyondGap(end: End, stored: Stored): End | undefined {
  const later = [...stored.keys()].filter((number) => number > end.number);
  const last = later.reduce((one, other) => Math.max(one, other), end.number);
  if (later.length === last - end.number) return undefined;
  return stored.get(last)?.find(({ revision }) => revision >= end.revision);
}

function linksTo(
  last: End,
  chain: { readonly timeline: string; readonly stored: Stored; readonly after: number },
): readonly Link[] {
  const { timeline, stored, after } = chain;
  const links: Link[] = [];
  let id: string = last.id;
  const numbers = [...stored.keys()].toSorted((one, other) => one - other);
  for (let [number, missing] = [last.number, 0]; number > after; number--) {
    const wanted = id;
    // Below a missing segment the chain is unknown. Replay checks that the entries connect.
    const segment = stored.get(number)?.find((one) => one.id.startsWith(wanted));
    const path = `${format.segmentStem(timeline, number)}-${id}*`;
    links.push(segment ? { kind: "present", number, segment } : { kind: "missing", number, path });
    id = segment?.previousId ?? "";
    missing = segment ? 0 : missing + 1;
    if (missing < missingInRowMax) continue;
    while ((numbers.at(-1) ?? 0) >= number) numbers.pop();
    number = (numbers.at(-1) ?? 0) + 1;
  }
  return links.toReversed();
}

/** The end of the longest chain after the head: a leader may have died before writing its head. */
function tipOf(head: format.Head, stored: Stored): format.Segment | undefined {
  let tips: readonly format.Segment[] = [];
  for (let number = head.segment + 1; ; number++) {
    const ids = tips.length === 0 ? [head.segmentId] : tips.map(({ id }) => id);
    const next = stored.get(number)?.filter(({ previousId }) => ids.includes(previousId)) ?? [];
    if (next.length === 0) return tips.toSorted((a, b) => a.timeMs - b.timeMs).at(-1);
    tips = next;
  }
}

export function clusterIdOf({ head }: Timeline): string {
  return head.about.clusterId.toString(16);
}

export function textFromWindow({ head, from, to }: Timeline): string {
  const times = `${new Date(from.timeMs).toISOString()} to ${new Date(to.timeMs).toISOString()}`;
  const name = head.clusterName === "" ? "" : `  ${head.clusterName}`;
  return `${head.timeline}${name}  ${times}  revisions ${from.revision} to ${to.revision}`;
}
