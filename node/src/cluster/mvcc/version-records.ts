/** A block's records: revision (8 bytes), sub-revision (4), length (4), and etcd's KeyValue. */
import { assert, concatBytes } from "@pyralog/chain/base";
import { Writer, type etcd } from "@pyralog/chain/codec";

export interface Place {
  /** The revision (`main`), and the write's index within it (`sub`). */
  readonly main: number;
  readonly sub: number;
}

/** What the index knows of a version. */
export interface Row extends Place {
  /** The place at which its block begins. */
  readonly blockMain: number;
  readonly blockSub: number;
  /** The size that counts toward the quota. */
  readonly bytes: number;
  /** The KeyValue's version and create revision; zero for a deletion. */
  readonly count: number;
  readonly created: number;
  readonly isDeletion: boolean;
}

export interface Put {
  readonly key: etcd.Span;
  readonly value: etcd.Span;
  readonly lease: bigint;
}

/** A deletion has only a key and a position. */
export interface Written extends Place, Put {
  readonly createRevision: number;
  readonly version: number;
}

export const headerBytes = 16;
/** A KeyValue has six tags, each with a varint. */
const fieldsBytesMax = 6 * (1 + 10);
export const tags = {
  key: 10,
  createRevision: 16,
  modRevision: 24,
  version: 32,
  value: 42,
  lease: 48,
} as const;
const high = 0x1_0000_0000;
/** Up to this length, a copy loop is faster than creating a view. */
const loopBytesMax = 192;
const leaseWriter = new Writer();

/** Negative if the first is older. */
export function comparePlaces(one: Place, other: Place): number {
  return one.main === other.main ? one.sub - other.sub : one.main - other.main;
}

export type PlaceName = number | string;

/** A key for maps and sets. */
export function nameOfPlace(main: number, sub: number): PlaceName {
  return sub === 0 ? main : `${main}.${sub}`;
}

export function spanOf(bytes: Uint8Array): etcd.Span {
  return { bytes, view: undefined, start: 0, end: bytes.length };
}

export function recordBytesMax({ key, value }: Written): number {
  return headerBytes + fieldsBytesMax + (key.end - key.start) + (value.end - value.start);
}

/** A buffer in which records are encoded in place; the codec would encode and then copy. */
export class RecordSlab {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  #used = 0;

  constructor(length: number) {
    this.bytes = new Uint8Array(length);
    this.#view = new DataView(this.bytes.buffer);
  }

  get used(): number {
    return this.#used;
  }

  /** There must be room for `recordBytesMax`. */
  write({ main, sub, key, createRevision, version, value, lease }: Written): void {
    const start = this.#used;
    this.#used += headerBytes;
    this.#number(tags.key, key.end - key.start);
    this.#copy(key);
    this.#number(tags.createRevision, createRevision);
    this.#number(tags.modRevision, main);
    this.#number(tags.version, version);
    this.#number(tags.value, value.end - value.start);
    this.#copy(value);
    if (lease !== 0n) {
      leaseWriter.uint32(tags.lease);
      leaseWriter.varint(lease);
      this.#copy(spanOf(leaseWriter.view()));
    }
    this.#view.setUint32(start, Math.floor(main / high));
    this.#view.setUint32(start + 4, main >>> 0);
    this.#view.setUint32(start + 8, sub);
    this.#view.setUint32(start + 12, this.#used - start - headerBytes);
  }

  #number(tag: number, value: number): void {
    if (value === 0) return;
    const { bytes } = this;
    let at = this.#used;
    bytes[at++] = tag;
    let large = value;
    for (; large > 0x7fff_ffff; large = Math.floor(large / 0x80)) bytes[at++] = large | 0x80;
    let rest = large | 0;
    for (; rest >= 0x80; rest >>= 7) bytes[at++] = rest | 0x80;
    bytes[at++] = rest;
    this.#used = at;
  }

  #copy({ bytes, view, start, end }: etcd.Span): void {
    let to = this.#used;
    this.#used += end - start;
    if (view === undefined || end - start > loopBytesMax) {
      this.bytes.set(end - start === bytes.length ? bytes : bytes.subarray(start, end), to);
      return;
    }
    const target = this.#view;
    let at = start;
    for (; at + 8 <= end; at += 8, to += 8)
      target.setBigInt64(to, view.getBigInt64(at, true), true);
    for (; at < end; at++, to++) target.setUint8(to, view.getUint8(at));
  }
}

/** @yields the records of a block with their headers, as views */
export function* recordsIn(
  block: Uint8Array,
): Generator<Place & { readonly record: Uint8Array }, undefined> {
  const view = new DataView(block.buffer, block.byteOffset, block.byteLength);
  for (let at = 0; at < block.length;) {
    assert(at + headerBytes <= block.length, "a block holds whole versions");
    const end = at + headerBytes + view.getUint32(at + 12);
    assert(end <= block.length, "a block holds whole versions");
    const main = view.getUint32(at) * high + view.getUint32(at + 4);
    yield { main, sub: view.getUint32(at + 8), record: block.subarray(at, end) };
    at = end;
  }
}

/** The KeyValue of the record that begins at the offset. */
export function keyValueAt(block: Uint8Array, offset: number): Uint8Array {
  const start = offset + headerBytes;
  const end = start + int32At(block, start - 4);
  assert(end <= block.length, "a block has what the index names");
  return block.subarray(start, end);
}

/** The offset of the record at the place, searching from the record at `from`. */
export function offsetOf(
  block: Uint8Array,
  { row: { main, sub }, from }: { row: Place; from: number },
): number {
  const [upper, lower] = [Math.floor(main / high), main | 0];
  for (let at = from; ; at += headerBytes + int32At(block, at + 12)) {
    assert(at + headerBytes <= block.length, "a block has what the index names");
    const isSame = int32At(block, at + 8) === sub && int32At(block, at + 4) === lower;
    if (isSame && int32At(block, at) === upper) return at;
  }
}

/** The offset of the first record that is not before the place, or the block's length. */
export function offsetFrom(block: Uint8Array, { main, sub }: Place): number {
  let at = 0;
  for (; at < block.length; at += headerBytes + int32At(block, at + 12)) {
    const revision = revisionAt(block, at);
    if (revision > main || (revision === main && int32At(block, at + 8) >= sub)) break;
  }
  return at;
}

/** Places that the block does not have are ignored. */
export function withoutRecords(block: Uint8Array, lost: readonly Place[]): Uint8Array {
  if (lost.length === 0) return block;
  const kept: Uint8Array[] = [];
  const subsOf = new Map<number, Set<number>>();
  for (const { main, sub } of lost)
    subsOf.set(main, (subsOf.get(main) ?? new Set<number>()).add(sub));
  let from = 0;
  for (let at = 0; at < block.length;) {
    const end = at + headerBytes + int32At(block, at + 12);
    if (subsOf.get(revisionAt(block, at))?.has(int32At(block, at + 8)) === true) {
      if (at > from) kept.push(block.subarray(from, at));
      from = end;
    }
    at = end;
  }
  return concatBytes([...kept, block.subarray(from)]);
}

export function revisionAt(block: Uint8Array, at: number): number {
  return int32At(block, at) * high + (int32At(block, at + 4) >>> 0);
}

/** Big-endian. A DataView for each block would cost more than the read. */
export function int32At(bytes: Uint8Array, at: number): number {
  const upper = ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16);
  return upper | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
}
