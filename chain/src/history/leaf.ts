import { bytesFromText, concatBytes, equalBytes } from "#base";
import { etcd } from "#codec";
import { sha256 } from "#crypto";
import { merkleLeafHash } from "#merkle";

export const historySaltBytes = 16;
const nonceBytes = 32;
const idDomain = bytesFromText("pyralog history log 1\n");

/** Hides the prefix from whoever lacks the nonce. Undefined for a nonce of another length. */
export function historyLogId({
  nonce,
  prefix,
}: Pick<etcd.HistoryLog, "nonce" | "prefix">): Uint8Array | undefined {
  return nonce.length === nonceBytes ? sha256(concatBytes([idDomain, nonce, prefix])) : undefined;
}

export function historyLeafHash(entry: etcd.HistoryEntry): Uint8Array {
  return merkleLeafHash(etcd.historyEntryWire.encode(entry));
}

export function historyCommitment({ salt, value }: Opening): Uint8Array {
  return sha256(concatBytes([salt, value]));
}

/** The salt's length is fixed, so that no byte can pass between it and the value. */
export function isOpenedBy({ commitment }: etcd.HistoryEntry, opening: Opening): boolean {
  const isSalt = opening.salt.length === historySaltBytes;
  return isSalt && equalBytes(historyCommitment(opening), commitment);
}

type Opening = Pick<etcd.HistoryRecord, "salt" | "value">;
