/** Finds the logs in a saved table, for a snapshot of all shards. */
import { bytesFromLatin1, hexFromBytes, latin1FromBytes } from "@pyralog/chain/base";
import { kindOfEntry, noteFromKey, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { savedLogWire } from "./messages.ts";
import { homeLength } from "./table-names.ts";

export const logFolder = "history/";

export function noteOfLog(home: string): string {
  return logFolder + hexFromBytes(bytesFromLatin1(home));
}

export function isLogNote(key: Uint8Array): boolean {
  return kindOfEntry(key) === "note" && noteFromKey(key).startsWith(logFolder);
}

export function logOfNote(note: Uint8Array): { readonly home: string; readonly range: KeyRange } {
  const { home, state } = savedLogWire.decode(note);
  return { home, range: rangeOfPrefix(latin1FromBytes(state.prefix)) };
}

export function homeOfEntry(key: Uint8Array): string {
  return latin1FromBytes(key.subarray(0, homeLength));
}

/** For a table whose records are those of the revision. */
export function revertedNote(note: Uint8Array, revision: number): Uint8Array {
  const saved = savedLogWire.decode(note);
  return savedLogWire.encode({
    ...saved,
    revertedTo: saved.revertedTo > 0 ? saved.revertedTo : revision,
  });
}
