/** Makes the first member of a new cluster from what `backup` wrote. */
import { ChainError, concatBytes, emptyBytes, equalBytes } from "@pyralog/chain/base";
import { CodecError, type etcd, type Message } from "@pyralog/chain/codec";
import {
  clusterIdOf,
  Members,
  reservedIdsFromEntry,
  reservedIdsKey,
  restoredNote,
} from "#cluster/machine";
import { tableKeyBytesMax } from "#cluster/mvcc";
import { replicasRestoredNote } from "#cluster/replicas";
import type { Table, TableWrite } from "#ports";
import { GroupTable } from "#cluster/stores";
import { backupMagic, lengthBytes, recordWire } from "./backup.ts";
import { aboutKey, aboutWire, firstPlace } from "./saved-state.ts";

/** - `BACKUP_UNKNOWN`: another program wrote the file, or it ends too soon. */
export class BackupError extends ChainError<"BACKUP_UNKNOWN"> {}

/** Each is synced: few large ones are faster. */
const batchBytes = 4 * 1024 * 1024;

/** Gives the epoch of the new cluster's ids, which is above the backup's. */
export async function restoreState(parts: {
  /** An empty one. */
  readonly table: Table;
  /** The file, whose checksum is known to be right. */
  readonly file: AsyncIterable<Uint8Array>;
  readonly member: etcd.Member;
  /** Above the epochs that were used since the backup was made, as far as they are known. */
  readonly idEpochMin?: number;
}): Promise<number> {
  const table = await GroupTable.open(parts.table);
  let about = aboutWire.empty();
  let batch: TableWrite[] = [];
  let bytes = 0;
  for await (const { keys, values } of recordsOf(parts.file)) {
    for (const [index, key] of keys.entries()) {
      const value = values[index] ?? emptyBytes;
      if (key.length > tableKeyBytesMax) throw unknown();
      if (equalBytes(key, aboutKey)) about = decoded(aboutWire, value);
      else batch.push({ key, value });
      bytes += value.length;
    }
    if (bytes < batchBytes) continue;
    await table.write(batch);
    [batch, bytes] = [[], 0];
  }
  await table.write(batch);
  if (about.index < firstPlace.index) throw unknown();
  const members = new Members([parts.member]);
  // Its log begins anew behind that entry, and so do the terms.
  const own = {
    index: about.index,
    term: firstPlace.term,
    confState: { ...aboutWire.empty().confState, voters: [Number(parts.member.id)] },
    members: members.list(),
    clusterId: clusterIdOf(members),
    // All keys are in the one table: the new cluster may be split again.
    partitions: undefined,
  };
  const { ids, notes } = reservedIdsFromEntry(table.reader().getSync(reservedIdsKey));
  ids.raiseEpoch(parts.idEpochMin);
  // The chain has gone on since the backup was made.
  await table.write([
    { key: aboutKey, value: aboutWire.encode(own) },
    restoredNote,
    replicasRestoredNote,
    ...notes.takeWrites(),
  ]);
  return ids.epoch;
}

/** Of the member whose table it is. */
export async function loadIdEpoch(table: Table): Promise<number> {
  const state = await GroupTable.open(table);
  return reservedIdsFromEntry(state.reader().getSync(reservedIdsKey)).ids.epoch;
}

async function* recordsOf(
  file: AsyncIterable<Uint8Array>,
): AsyncGenerator<ReturnType<typeof recordWire.decode>> {
  const bytes = new Taken(file);
  if (!equalBytes(await bytes.take(backupMagic.length), backupMagic)) throw unknown();
  for (;;) {
    const prefix = await bytes.take(lengthBytes);
    const length = new DataView(prefix.buffer, prefix.byteOffset).getUint32(0);
    if (length === 0) return;
    yield decoded(recordWire, await bytes.take(length));
  }
}

function decoded<Value>(wire: Message<Value>, bytes: Uint8Array): Value {
  try {
    return wire.decode(bytes);
  } catch (error) {
    throw error instanceof CodecError ? unknown() : error;
  }
}

/** So many bytes at a time, however they come. */
class Taken {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest = emptyBytes;

  constructor(file: AsyncIterable<Uint8Array>) {
    this.#chunks = file[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Uint8Array> {
    const pieces = [this.#rest];
    let size = this.#rest.length;
    while (size < length) {
      const next = await this.#chunks.next();
      if (next.done === true) throw unknown();
      pieces.push(next.value);
      size += next.value.length;
    }
    const whole = concatBytes(pieces);
    this.#rest = whole.subarray(length);
    return whole.subarray(0, length);
  }
}

function unknown(): BackupError {
  return new BackupError({ code: "BACKUP_UNKNOWN", message: "this is no backup of a cluster" });
}
