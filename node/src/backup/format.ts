/**
 * The files of a continuous backup (docs/internals/adr/030-continuous-backup.md). Heads and names
 * are not encrypted, since the node must read them; they hold nothing of keys or values.
 */
import { bytesFromText, concatBytes, equalBytes, hexFromBytes } from "@pyralog/chain/base";
import {
  CodecError,
  embedded,
  int64,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  uint32,
  type MessageValue,
} from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { aboutWire } from "#cluster/drivers";

const positionWire = message("pyralog.backup.v1.Position", {
  index: safeUint64(1),
  revision: safeUint64(2),
  /** The last entry with content, which tells apart histories that share a cluster id. */
  witnessIndex: safeUint64(3),
  witness: string(4),
});
export type Position = MessageValue<typeof positionWire>;

const fileWire = message("pyralog.backup.v1.File", {
  name: string(1),
  sha256: string(2),
  bytes: safeUint64(3),
});
export type StoredFile = MessageValue<typeof fileWire>;

const snapshotWire = message("pyralog.backup.v1.Snapshot", {
  file: embedded(1, fileWire),
  /** The snapshot holds at least the changes up to this segment. */
  segment: safeUint64(2),
  /** It holds nothing after this entry, revision and time. */
  index: safeUint64(3),
  revision: safeUint64(4),
  timeMs: safeUint64(5),
});
export type Snapshot = MessageValue<typeof snapshotWire>;

export const headWire = message("pyralog.backup.v1.Head", {
  timeline: string(1),
  /** Every write that was acknowledged before this time is in the segments. */
  timeMs: safeUint64(2),
  /** The last segment, and where it ends. */
  segment: safeUint64(3),
  segmentId: string(4),
  position: embedded(5, positionWire),
  /** Oldest first. */
  snapshots: repeated(6, snapshotWire),
  bytesSinceSnapshot: safeUint64(7),
  /** The last segment with a hash of the records. */
  segmentHashed: safeUint64(8),
  /** What a restore needs to fence the cluster, and to stay above its ids. */
  about: embedded(9, aboutWire),
  keyHash: safeUint64(10),
  idEpoch: uint32(11),
  /** The age recipients, separated by spaces. */
  recipients: string(12),
  /** The archive of a member's keys and settings. */
  home: optional(13, fileWire),
  homeVersion: string(14),
  /** Follows `timeMs` without its jumps, so that a wrong clock cannot expire the backup. */
  steadyMs: safeUint64(15),
  /** Tells apart the clusters, such as shards, that share a store. It need not be unique. */
  clusterName: string(16),
});
export type Head = MessageValue<typeof headWire>;

/** The cluster's `HashKV` after an entry. */
const checkWire = message("pyralog.backup.v1.Check", {
  index: safeUint64(1),
  revision: safeUint64(2),
  compactRevision: int64(3),
  hash: uint32(4),
});
export type Check = MessageValue<typeof checkWire>;

const headerWire = message("pyralog.backup.v1.SegmentHeader", {
  /** The file's name, without its id. */
  label: string(1),
  check: optional(2, checkWire),
});
type SegmentHeader = MessageValue<typeof headerWire>;

/** What a segment's name says. Each names its predecessor, so a timeline is a hash chain. */
export interface Segment {
  readonly number: number;
  /** The start of the file's SHA-256. */
  readonly id: string;
  readonly previousId: string;
  readonly timeMs: number;
  readonly revision: number;
  readonly isEncrypted: boolean;
}

export const headsFolder = "heads";
export const idLength = 32;
export const rootId: string = "0".repeat(idLength);

const headMagic = bytesFromText("pyralog backup head 1\n");
const segmentMagic = bytesFromText("pyralog backup segment 1\n");
const hashBytes = 32;
const segmentName = /^(\d{12})-([\da-f]{32})-([\da-f]{32})-(\d{1,15})-(\d+)\.seg(\.age)?$/;
const timelineName = /^[\da-f]+-[\da-f]+$/;
const fileName = /^([^/]+)\/snapshots\/\d+-[\da-f]+\.(?:db|tar)(?:\.age)?$/;
const timeMsMax = 10 ** 15;

export function idOf(content: Uint8Array): string {
  return hexFromBytes(sha256(content)).slice(0, idLength);
}

export function encodeHead(head: Head): Uint8Array {
  const content = concatBytes([headMagic, headWire.encode(head)]);
  return concatBytes([content, sha256(content)]);
}

/** Returns undefined if the file is damaged, or of another format. */
export function decodeHead(file: Uint8Array): Head | undefined {
  const content = file.subarray(0, -hashBytes);
  const isWhole = equalBytes(sha256(content), file.subarray(-hashBytes));
  if (!isWhole || !equalBytes(content.subarray(0, headMagic.length), headMagic)) return undefined;
  try {
    const head = headWire.decode(content.subarray(headMagic.length));
    return isPlausible(head) ? head : undefined;
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** A head's names become paths that are read, written and deleted. */
function isPlausible(head: Head): boolean {
  const { timeline, snapshots } = head;
  return (
    timelineName.test(timeline) &&
    filesOf({ head }).every(({ name }) => fileName.exec(name)?.[1] === timeline) &&
    [head, ...snapshots].every(({ timeMs }) => timeMs < timeMsMax)
  );
}

export function filesOf({ head }: { readonly head: Head }): readonly StoredFile[] {
  return [...head.snapshots.map(({ file }) => file), ...(head.home ? [head.home] : [])];
}

export function changesFolder(timeline: string): string {
  return `${timeline}/changes`;
}

export function snapshotsFolder(timeline: string): string {
  return `${timeline}/snapshots`;
}

/** The start of the path, which is all that is known of a missing segment. */
export function segmentStem(timeline: string, number: number): string {
  return `${changesFolder(timeline)}/${String(number).padStart(12, "0")}`;
}

export function segmentPath(timeline: string, segment: Segment): string {
  const { number, id, previousId, timeMs, revision, isEncrypted } = segment;
  const parts = [segmentStem(timeline, number), id, previousId, timeMs, revision];
  return `${parts.join("-")}.seg${isEncrypted ? ".age" : ""}`;
}

export function segmentLabel(timeline: string, segment: Omit<Segment, "id">): string {
  return segmentPath(timeline, { ...segment, id: "" });
}

export function segmentFromName(name: string): Segment | undefined {
  const [, number, id, previousId, timeMs, revision, age] = segmentName.exec(name) ?? [];
  if (id === undefined || previousId === undefined) return undefined;
  const numbers = { number: Number(number), timeMs: Number(timeMs), revision: Number(revision) };
  return { ...numbers, id, previousId, isEncrypted: age !== undefined };
}

/** What precedes a segment's changes. */
export function encodeSegmentStart(header: SegmentHeader): Uint8Array {
  const encoded = headerWire.encode(header);
  const length = Uint8Array.of(encoded.length >> 8, encoded.length);
  return concatBytes([segmentMagic, length, encoded]);
}

/** Returns undefined for another format. */
export function decodeSegment(
  file: Uint8Array,
): (SegmentHeader & { readonly changes: Uint8Array }) | undefined {
  if (!equalBytes(file.subarray(0, segmentMagic.length), segmentMagic)) return undefined;
  const [high = 0, low = 0] = file.subarray(segmentMagic.length);
  const start = segmentMagic.length + 2;
  const end = start + high * 256 + low;
  return { ...headerWire.decode(file.subarray(start, end)), changes: file.subarray(end) };
}
