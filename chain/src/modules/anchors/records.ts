/**
 * Logs, anchors and breaks in the state. None is ever removed. Lists are numbered from 1, so a
 * light client can prove that it has read all of one.
 */
import { bigEndian, bytesFromText, concatBytes, defined, equalBytes } from "#base";
import { message, safeUint64 } from "#codec";
import type { Store } from "#execution";
import { createAddress, type Address } from "#types";
import {
  anchoredLogWire,
  anchorWire,
  breakWire,
  type Anchor,
  type AnchoredLog,
  type Break,
} from "./wire.ts";

export interface LogName {
  readonly operator: Address;
  readonly id: Uint8Array;
}

/** Keys continue with the id and the operator. */
export const logsPrefix = bytesFromText("anchors/\u0000");
const anchorsPrefix = bytesFromText("anchors/\u0001");
const breaksPrefix = bytesFromText("anchors/\u0002");
/** Keys continue with the operator. */
const countsPrefix = bytesFromText("anchors/\u0003");
const idsPrefix = bytesFromText("anchors/\u0004");

const countWire = message("pyralog.anchors.v1.LogCount", { count: safeUint64(1) });

const numbered = (parts: readonly Uint8Array[], number: number): Uint8Array =>
  concatBytes([...parts, bigEndian(BigInt(number), 8)]);
const logKey = ({ id, operator }: LogName): Uint8Array => concatBytes([logsPrefix, id, operator]);
const anchorKey = ({ id, operator }: LogName, number: number): Uint8Array =>
  numbered([anchorsPrefix, id, operator], number);
const breakKey = ({ id, operator }: LogName, number: number): Uint8Array =>
  numbered([breaksPrefix, id, operator], number);

export function findLog(store: Store, name: LogName): AnchoredLog | undefined {
  return store.read(logKey(name), anchoredLogWire);
}

export function findAnchor(
  store: Store,
  name: LogName & Pick<Anchor, "number">,
): Anchor | undefined {
  return store.read(anchorKey(name, name.number), anchorWire);
}

export function countLogs(store: Store, operator: Address): number {
  return store.read(concatBytes([countsPrefix, operator]), countWire)?.count ?? 0;
}

/** The clusters that have anchored a log. */
export function readOperators(store: Store): readonly Address[] {
  const counts = store.scan({ prefix: countsPrefix, keysOnly: true });
  return Array.from(counts, ([key]) => createAddress(key.slice(countsPrefix.length)));
}

export function readLogs(store: Store, operator: Address): readonly AnchoredLog[] {
  const ids = readAll(countLogs(store, operator), (number) =>
    store.get(numbered([idsPrefix, operator], number)),
  );
  return ids
    .map((id) => findLog(store, { operator, id }))
    .map((log) => defined(log, "a listed log exists"));
}

export function readBreaks(
  store: Store,
  name: LogName & Pick<AnchoredLog, "breaks">,
): readonly Break[] {
  return readAll(name.breaks, (number) => store.read(breakKey(name, number), breakWire));
}

/** Reads every item before it checks one, so that a light client fetches them together. */
function readAll<Item>(length: number, read: (number: number) => Item | undefined): Item[] {
  const items = Array.from({ length }, (_, index) => read(index + 1));
  return items.map((item) => defined(item, "a counted item exists"));
}

/** Saves the log with its last anchor, and with the break that led to that anchor. */
export function addAnchor(store: Store, { operator, log, broken }: Change): void {
  const name = { operator, id: log.id };
  if (log.last.number === 1) {
    const count = countLogs(store, operator) + 1;
    store.write(concatBytes([countsPrefix, operator]), { codec: countWire, value: { count } });
    store.set(numbered([idsPrefix, operator], count), log.id);
  }
  store.write(logKey(name), { codec: anchoredLogWire, value: log });
  store.write(anchorKey(name, log.last.number), { codec: anchorWire, value: log.last });
  if (broken === undefined) return;
  const value = { ...broken, anchor: log.last };
  store.write(breakKey(name, log.breaks), { codec: breakWire, value });
}

export interface Change {
  readonly operator: Address;
  readonly log: AnchoredLog;
  readonly broken?: Omit<Break, "anchor"> | undefined;
}

/** The head of a break that declares a whole log lost. No log has this root. */
export const lostHead = { size: 1, root: new Uint8Array(32) } as const;

export function isDeclaredLost({ last }: AnchoredLog): boolean {
  return equalBytes(last.root, lostHead.root);
}

/** How many of an anchor's entries the log's last anchor is proved to begin with. */
export function sizeKeptOf(anchor: Anchor, breaks: readonly Break[]): number {
  const later = breaks.filter((each) => each.anchor.number > anchor.number);
  return later.reduce((size, { sizeKept }) => Math.min(size, sizeKept), anchor.size);
}
