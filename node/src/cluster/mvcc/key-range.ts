/** In memory, keys are Latin-1 strings: they sort like bytes, but are faster and smaller. */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";

/** `to` is exclusive. */
export interface KeyRange {
  readonly from: string;
  readonly to: string;
}

/** Sorts after every key, since no byte is this large. */
export const endless = "\u0100";

/** Follows etcd: an empty range end means the single key, and `\0` means no upper bound. */
export function keyRange(key: Uint8Array, rangeEnd: Uint8Array): KeyRange {
  const from = latin1FromBytes(key);
  if (rangeEnd.length === 0) return { from, to: `${from}\0` };
  const isEndless = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return { from, to: isEndless ? endless : latin1FromBytes(rangeEnd) };
}

/** The inverse of `keyRange`. */
export function keysOfRange(range: KeyRange): Pick<etcd.RangeRequest, "key" | "rangeEnd"> {
  const end = range.to === endless ? "\0" : range.to;
  return {
    key: bytesFromLatin1(range.from),
    rangeEnd: bytesFromLatin1(isSingle(range) ? "" : end),
  };
}

/** A list for each length of short keys: V8 spreads a list much faster than a view of bytes. */
const codesByLength = Array.from({ length: 129 }, (_, length) => Array.from({ length }, () => 0));

export function nameFromSpan({ bytes, start, end }: etcd.Span): string {
  const codes = codesByLength[end - start];
  if (codes === undefined) return latin1FromBytes(bytes.subarray(start, end));
  for (let at = start; at < end; at++) codes[at - start] = bytes[at] ?? 0;
  return String.fromCharCode.apply(undefined, codes);
}

const scratch = new Uint8Array(256);
const scratchView = new DataView(scratch.buffer);

/** The bytes of a key, valid until the next call. */
export function spanFromName(name: string): etcd.Span {
  const end = name.length;
  if (end > scratch.length) return { bytes: bytesFromLatin1(name), view: undefined, start: 0, end };
  for (let at = 0; at < end; at++) scratch[at] = name.charCodeAt(at);
  return { bytes: scratch, view: scratchView, start: 0, end };
}

export function isInside({ from, to }: KeyRange, key: string): boolean {
  return key >= from && key < to;
}

export function isSingle({ from, to }: KeyRange): boolean {
  return to.length === from.length + 1 && to === `${from}\0`;
}
