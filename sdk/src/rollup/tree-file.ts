/**
 * A cache of a rollup's accounts, so that a command replays only the batches since the last one.
 * It holds public data, and is ignored unless it is whole and the chain has the same root.
 */
import { bigEndian, concatBytes, equalBytes, fromBigEndian } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { AccountTree, type Account, type ProofSystem } from "@pyralog/circuits/accounts";
import type { Checkpoint } from "@pyralog/circuits/rollup-reader";
import { readCached, writeCached } from "#platform";

export interface SavedTree extends Checkpoint {
  /** As the chain states it after the last batch. */
  readonly root: Uint8Array;
}

/** SHA-256 of the rest, the root, the number of batches; then the accounts. */
const [checksumEnd, rootEnd, headerEnd] = [32, 64, 72];
/** Owner, key hash, balance, nonce, data root. */
const accountBytes = 20 + 32 + 16 + 8 + 32;

export async function loadTree(path: string, system: ProofSystem): Promise<SavedTree | undefined> {
  const bytes = await readCached(path);
  if (bytes === undefined) return undefined;
  const checksum = sha256(bytes.subarray(checksumEnd));
  if (!equalBytes(checksum, bytes.subarray(0, checksumEnd))) return undefined;
  let tree = AccountTree.empty(system);
  for (let offset = headerEnd; offset < bytes.length; offset += accountBytes) {
    tree = tree.with(tree.count, decodeAccount(bytes.subarray(offset, offset + accountBytes)));
  }
  const batches = fromBigEndian(bytes.subarray(rootEnd, headerEnd));
  return { root: bytes.slice(checksumEnd, rootEnd), batches, tree };
}

export function saveTree(path: string, { root, batches, tree }: SavedTree): Promise<void> {
  const accounts = Array.from({ length: tree.count }, (_, index) => tree.at(index));
  const encoded = accounts.filter((account) => account !== undefined).map(encodeAccount);
  const body = concatBytes([root, bigEndian(batches, 8), ...encoded]);
  return writeCached(path, concatBytes([sha256(body), body]));
}

function encodeAccount({ owner, keyHash, balance, nonce, dataRoot }: Account): Uint8Array {
  const numbers = [bigEndian(balance, 16), bigEndian(nonce, 8)];
  return concatBytes([owner, bigEndian(keyHash, 32), ...numbers, bigEndian(dataRoot, 32)]);
}

function decodeAccount(bytes: Uint8Array): Account {
  let offset = 20;
  const next = (length: number): bigint =>
    fromBigEndian(bytes.subarray(offset, (offset += length)));
  const owner = bytes.slice(0, offset);
  return { owner, keyHash: next(32), balance: next(16), nonce: next(8), dataRoot: next(32) };
}
