/** A chunk is the pairs of one subtree, in the order of their hashed keys. */
import { equalBytes, type Work } from "#base";
import { byteStrings, CodecError, message, type MessageValue } from "#codec";
import { sha256 } from "#crypto";
import type { StateWrite } from "../../committed-state.ts";
import { emptyRoot } from "../../ics23/index.ts";
import { openRecord, RecordWriter } from "../../record-writer.ts";
import { hashBits, KeyHashes } from "../key-hashes.ts";
import type { StateOptions } from "../state-core.ts";
import { liveKey, livePrefix, metaKey, undoKey } from "../table-records.ts";
import { metaForm, undoHeaderForm } from "../undo-forms.ts";
import { writesPerPause } from "../write-batch.ts";
import { snapshotLimits, type Subtree } from "./manifest.ts";

export const chunkForm = message("pyralog.state.SnapshotChunk", {
  keys: byteStrings(1),
  values: byteStrings(2),
});

type Pairs = MessageValue<typeof chunkForm>;

/**
 * Whether the bytes hold exactly the pairs of the subtree, and nothing else.
 * @yields a pause
 */
export function* isChunkOf(chunk: Uint8Array, subtree: Subtree): Work<boolean> {
  const pairs = decodeChunk(chunk);
  if (pairs === undefined || pairs.keys.length !== pairs.values.length) return false;
  const count = pairs.keys.length;
  const [paths, leaves] = [new KeyHashes(count), new KeyHashes(count)];
  for (let from = 0; from < count; from += writesPerPause) {
    const to = Math.min(from + writesPerPause, count);
    paths.putAll(from, pairs.keys.slice(from, to));
    leaves.putAll(from, pairs.values.slice(from, to));
    leaves.putLeaves([from, to], paths);
    yield;
  }
  for (let at = 1; at < count; at++) {
    const depth = paths.firstDifference(at - 1, at);
    if (depth === hashBits || depth < subtree.depth || paths.bit(at, depth) === 0) return false;
  }
  const hash = hashOf({ from: 0, to: count, depth: subtree.depth }, { paths, leaves });
  return equalBytes(hash, subtree.hash);
}

function decodeChunk(chunk: Uint8Array): Pairs | undefined {
  try {
    const itemsMax = 2 * snapshotLimits.chunkPairsMax;
    return chunkForm.decode(chunk, { unknown: "reject", strict: true, itemsMax });
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

const children = new Uint8Array(64);

/** The paths ascend strictly, so the recursion ends within 256 levels. */
function hashOf(
  { from, to, depth }: { readonly from: number; readonly to: number; readonly depth: number },
  hashes: { readonly paths: KeyHashes; readonly leaves: KeyHashes },
): Uint8Array {
  if (from === to) return emptyRoot;
  if (to - from === 1) return hashes.leaves.bytes.subarray(from * 32, to * 32);
  let middle = from;
  while (middle < to && hashes.paths.bit(middle, depth) === 0) middle++;
  const left = hashOf({ from, to: middle, depth: depth + 1 }, hashes);
  children.set(hashOf({ from: middle, to, depth: depth + 1 }, hashes), 32);
  children.set(left);
  return sha256(children);
}

/** The application table's records for a verified chunk, one for each pair. */
export function writesOfChunk(chunk: Uint8Array): readonly StateWrite[] {
  const { keys, values } = chunkForm.decode(chunk);
  const writer = new RecordWriter(livePrefix);
  return keys.map((key, index) => writer.put(key, values[index] ?? key));
}

/** The records that complete a restored table. It then loads like one after a first block. */
export function writesOfRestored(state: MessageValue<typeof metaForm>): readonly StateWrite[] {
  const writer = new RecordWriter();
  const before = { version: 0n, root: emptyRoot, pairs: 0n, chunks: 0 };
  return [
    writer.put(undoKey(state.version, 0), undoHeaderForm.encode(before)),
    writer.put(metaKey, metaForm.encode(state)),
  ];
}

/** Reads one value from the table without loading the tree. */
export function storedValue(
  values: StateOptions["values"],
  key: Uint8Array,
): Uint8Array | undefined {
  const record = values.get(liveKey(key));
  return record === undefined ? undefined : openRecord(liveKey(key), record);
}
