/**
 * A cluster's whole state as one file: what `etcdctl snapshot save` gets and `pyralogd cluster
 * restore` reads. Records of a key and a value, then a record that ends it, then zeros.
 */
import { bigEndian, bytesFromText, concatBytes, emptyBytes } from "@pyralog/chain/base";
import { byteStrings, message } from "@pyralog/chain/codec";
import type { Group } from "./group.ts";
import type { Standing } from "./membership/standing.ts";
import type { SavedState } from "./saved-state.ts";

export interface BackupSource {
  readonly state: SavedState;
  readonly group: Pick<Group, "read" | "status" | "storage">;
  readonly standing: Pick<Standing, "refusal" | "stamp">;
}

export const recordWire = message("pyralog.cluster.v1.BackupRecord", {
  keys: byteStrings(1),
  values: byteStrings(2),
});

export const backupMagic: Uint8Array = bytesFromText("pyralog cluster backup 1\n");
export const lengthBytes = 4;
const recordBytes = 64 * 1024;
/** Clients require the file's length to be a multiple of this. */
const fileUnit = 512;

type Entries = AsyncIterable<readonly [Uint8Array, Uint8Array], void>;

/** @yields the table's entries without the index, with everything applied when the first is read */
export async function* savedEntries(state: SavedState): Entries {
  await state.saveAll();
  yield* state.entries();
}

/** @yields the file in pieces, with everything applied at the time of the call */
export async function* backup(state: SavedState): AsyncGenerator<Uint8Array> {
  await state.saveAll();
  yield* backupFile(state.entries());
}

/** @yields the file in pieces */
export async function* backupFile(entries: Entries): AsyncGenerator<Uint8Array> {
  let size = backupMagic.length;
  yield backupMagic;
  const frame = (record: Uint8Array): Uint8Array => {
    size += lengthBytes + record.length;
    return concatBytes([bigEndian(BigInt(record.length), lengthBytes), record]);
  };
  let [keys, values, bytes]: [Uint8Array[], Uint8Array[], number] = [[], [], 0];
  for await (const [key, value] of entries) {
    keys.push(key);
    values.push(value);
    bytes += key.length + value.length;
    if (bytes < recordBytes) continue;
    yield frame(recordWire.encode({ keys, values }));
    [keys, values, bytes] = [[], [], 0];
  }
  if (keys.length > 0) yield frame(recordWire.encode({ keys, values }));
  // A record without bytes is the last one.
  yield frame(emptyBytes);
  yield new Uint8Array((fileUnit - (size % fileUnit)) % fileUnit);
}
