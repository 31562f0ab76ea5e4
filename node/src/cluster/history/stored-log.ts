/**
 * One log in the table. Its entries are in blocks, each a complete subtree, and the hashes from a
 * block's root up are stored too. Memory holds the tree's right edge and two blocks.
 */
import { defined, emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historySaltBytes } from "@pyralog/chain/history";
import {
  MerkleFrontier,
  merkleLeafHash,
  merkleRoot,
  type SubtreeHash,
} from "@pyralog/chain/merkle";
import type { KeyRange } from "#cluster/mvcc";
import type { LogTable } from "./log-table.ts";
import { blockWire, type SavedLog, type StoredEntry } from "./messages.ts";
import { blockName, indexName, indexOfName, nodeName, openingName } from "./table-names.ts";

const blockLevel = 4;
const blockEntries = 2 ** blockLevel;
/** A proof reads whole blocks, so a larger value is a table entry of its own. */
const inlineBytesMax = 1024;
/** An entry's share of its block's framing and of the stored hashes. */
const entryOverheadBytes = 24;

export class StoredLog {
  readonly home: string;
  readonly tree: MerkleFrontier;
  bytes: number;
  readonly #table: LogTable;
  /** The last block, until it is full. */
  #open: StoredEntry[];
  #isOpenSaved = true;
  #read: { readonly block: number; readonly entries: readonly StoredEntry[] } | undefined;

  constructor(table: LogTable, saved: Pick<SavedLog, "home" | "size" | "peaks" | "bytes">) {
    this.#table = table;
    this.home = saved.home;
    this.tree = new MerkleFrontier(saved);
    this.bytes = saved.bytes;
    this.#open = saved.size % blockEntries === 0 ? [] : [...this.#stored(blockOf(saved.size))];
  }

  get size(): number {
    return this.tree.size;
  }

  /** `key` and `revision` are the leaf's. Keeps the arrays. */
  append(entry: StoredEntry, { key, revision }: { key: string; revision: number }): void {
    const { home, size: index } = this;
    const { leaf, opening, reach } = entry;
    const isLarge = opening.length > inlineBytesMax;
    if (isLarge) this.#table.set(openingName(home, index), opening.slice());
    this.#open.push(isLarge ? { leaf, opening: emptyBytes, isLarge, reach } : entry);
    this.#isOpenSaved = false;
    const name = indexName(home, { key, revision, index });
    this.#table.addName(name);
    this.bytes += leaf.length + opening.length + name.length + entryOverheadBytes;
    this.tree.append(merkleLeafHash(leaf), this.#keepNode);
    if (this.#open.length < blockEntries) return;
    this.#write(blockOf(index), this.#open);
    [this.#open, this.#isOpenSaved] = [[], true];
  }

  /** Without a large opening. */
  storedAt(index: number): StoredEntry {
    return defined(this.#block(blockOf(index))[index % blockEntries], "a block is complete");
  }

  entryAt(index: number): etcd.HistoryEntry {
    return etcd.historyEntryWire.decode(this.storedAt(index).leaf);
  }

  openingAt(index: number): Uint8Array {
    const { opening, isLarge } = this.storedAt(index);
    if (!isLarge) return opening;
    return defined(this.#table.get(openingName(this.home, index)), "a large value is stored");
  }

  recordAt(index: number): etcd.HistoryRecord {
    const opening = this.openingAt(index);
    const [salt, value] = [opening.slice(0, historySaltBytes), opening.subarray(historySaltBytes)];
    return { index, entry: this.entryAt(index), salt, value };
  }

  /** Removes the salt and the value. Returns the bytes that this has read and written. */
  erase(index: number): number {
    const [block, stored] = [blockOf(index), this.storedAt(index)];
    const { length } = this.openingAt(index);
    if (length === 0) return 0;
    if (stored.isLarge) this.#table.set(openingName(this.home, index), undefined);
    const erased = { ...stored, opening: emptyBytes, isLarge: false };
    const entries = this.#block(block).with(index % blockEntries, erased);
    if (block === blockOf(this.size)) this.#open = entries;
    else this.#read = { block, entries };
    this.bytes -= length;
    return length + this.#write(block, entries);
  }

  /** @yields the names of the key index in the range, each with its entry's index */
  *indexed(names: KeyRange): Generator<{ name: string; index: number }, undefined> {
    for (const [name] of this.#table.names(names)) yield { name, index: indexOfName(name) };
  }

  readonly subtreeHash: SubtreeHash = (level, index) => {
    if (level >= blockLevel) {
      return defined(this.#table.get(nodeName(this.home, { level, index })), "a node is stored");
    }
    const first = index * 2 ** level;
    const start = first % blockEntries;
    const entries = this.#block(blockOf(first)).slice(start, start + 2 ** level);
    return merkleRoot(entries.map(({ leaf }) => leaf));
  };

  /** Call before the table's changes are taken. */
  flush(): void {
    if (!this.#isOpenSaved) this.#write(blockOf(this.size), this.#open);
    this.#isOpenSaved = true;
  }

  readonly #keepNode = (node: { level: number; index: number; hash: Uint8Array }): void => {
    if (node.level >= blockLevel) this.#table.set(nodeName(this.home, node), node.hash);
  };

  #write(block: number, entries: readonly StoredEntry[]): number {
    const encoded = blockWire.encode({ entries });
    this.#table.set(blockName(this.home, block), encoded);
    return encoded.length;
  }

  #block(block: number): readonly StoredEntry[] {
    if (block === blockOf(this.size)) return this.#open;
    if (this.#read?.block !== block) this.#read = { block, entries: this.#stored(block) };
    return this.#read.entries;
  }

  #stored(block: number): readonly StoredEntry[] {
    const encoded = this.#table.get(blockName(this.home, block));
    return blockWire.decode(defined(encoded, "a log's blocks are stored")).entries;
  }
}

/** Removes a block of a dropped log with all that belongs to it. Returns false past the last. */
export function removeBlock(
  table: LogTable,
  { home, block }: { home: string; block: number },
): boolean {
  const encoded = table.get(blockName(home, block));
  if (encoded === undefined) return false;
  for (const [at, { leaf, isLarge }] of blockWire.decode(encoded).entries.entries()) {
    const index = block * blockEntries + at;
    const { key, revision } = etcd.historyEntryWire.decode(leaf);
    table.removeName(indexName(home, { key: latin1FromBytes(key), revision, index }));
    if (isLarge) table.set(openingName(home, index), undefined);
  }
  table.set(blockName(home, block), undefined);
  for (let [level, index] = [blockLevel, block]; ; [level, index] = [level + 1, (index - 1) / 2]) {
    table.set(nodeName(home, { level, index }), undefined);
    if (index % 2 === 0) return true;
  }
}

function blockOf(index: number): number {
  return (index - (index % blockEntries)) / blockEntries;
}
