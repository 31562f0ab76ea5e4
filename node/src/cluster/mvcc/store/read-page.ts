/** One page of a Range, for a shard that sends a long response in parts. */
import { emptyBytes, type Work } from "@pyralog/chain/base";
import { etcd, Writer } from "@pyralog/chain/codec";
import { requestLimits } from "../check-request.ts";
import { countOf, select, withoutValue, type CountedRead } from "../read-range.ts";
import type { Row } from "../version-records.ts";
import type { Versions } from "../versions.ts";

export interface PageBounds {
  /** Records at the start that are left out. */
  readonly skip: number;
  /** The page ends after the record that reaches this size. */
  readonly bytesMax: number;
  readonly isCounted: boolean;
}

export interface RangePage {
  /** A RangeResponse with records only, so that pages can be concatenated. */
  readonly records: Uint8Array;
  readonly length: number;
  readonly lastKey: Uint8Array;
  /** Whether the page's size left records out. */
  readonly isCut: boolean;
  /** Whether the request's limit did. */
  readonly more: boolean;
  readonly count: number;
}

/** Field 2 of a RangeResponse. */
export const recordTag = 0x12;

/** @yields between batches of keys */
export function* readPage(
  versions: Versions,
  { read, skip, bytesMax, isCounted }: PageBounds & { readonly read: CountedRead },
): Work<RangePage> {
  const writer = new Writer();
  const selection = select(versions, { ...read, sortLimits: requestLimits });
  let [seen, length, isCut] = [0, 0, false];
  let last: Row | undefined;
  let lastKey = emptyBytes;
  let step = selection.next();
  for (; step.done !== true; step = selection.next()) {
    for (const [at, row] of step.value.entries()) {
      isCut = writer.position >= bytesMax;
      if (isCut) break;
      if (seen++ < skip) continue;
      const fetched = versions.storage.prefetch.valuesFrom(step.value, at);
      if (fetched !== undefined) yield fetched;
      writer.uint32(recordTag);
      writer.bytes(encoded(versions, { row, isKeyOnly: read.request.keysOnly }));
      [last, length] = [row, length + 1];
    }
    if (isCut) break;
    yield;
  }
  if (last !== undefined) lastKey = versions.read({ row: last }).key;
  const count = isCounted ? Number(yield* countOf(versions, read)) : 0;
  return { records: writer.finish(), length, lastKey, isCut, more: step.value === true, count };
}

function encoded(
  versions: Versions,
  { row, isKeyOnly }: { readonly row: Row; readonly isKeyOnly: boolean },
): Uint8Array {
  const record = versions.encoded(row);
  if (!isKeyOnly) return record;
  return etcd.keyValueWire.encode(withoutValue(etcd.keyValueWire.decode(record)));
}
