/**
 * The state machine's table, kept in memory and stored as etcd keys. Nodes group versions into
 * blocks differently, so each version is a key of its own. A long value is stored in pieces.
 */
import { bytesFromLatin1, concatBytes, equalBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { kindOfEntry, recordsIn, replicaKeyPrefix, versionKey } from "#cluster/mvcc";
import type { TableWrite } from "#ports";
import type { Layout } from "./layout.ts";
import { writeOf } from "./requests.ts";

/** Stored keys are `LETTER/REST`; the further pieces of a value are `+NUMBER/LETTER/REST`. */
const piecePattern = /^\+(\d+)\//;

export class StateTable {
  readonly #layout: Layout;
  readonly #entries = new Map<string, Uint8Array>();

  /** @param stored the etcd keys under `layout.state` */
  constructor(layout: Layout, stored: ReadonlyMap<string, Uint8Array>) {
    this.#layout = layout;
    for (const key of [...stored.keys()].toSorted((one, other) => (one < other ? -1 : 1))) {
      const rest = key.slice(layout.state.length);
      if (piecePattern.test(rest)) continue;
      const name = rest.slice(0, 1) + rest.slice(2);
      const pieces: Uint8Array[] = [];
      for (let piece = stored.get(key); piece !== undefined;) {
        pieces.push(piece);
        piece = stored.get(this.#keyOf(name, pieces.length));
      }
      this.#entries.set(name, concatBytes(pieces));
    }
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#entries.get(latin1FromBytes(key));
  }

  /** @yields the entries in key order, until the first `write` */
  *entries(): Generator<readonly [Uint8Array, Uint8Array], undefined> {
    for (const [name, value] of this.#entries) yield [bytesFromLatin1(name), value];
  }

  /** Returns the operations that make the same changes in etcd. */
  write(writes: readonly TableWrite[]): readonly etcd.RequestOp[] {
    return writes.flatMap(({ key, value }) => {
      const name = latin1FromBytes(key);
      const [before, after] = [recordsOf(key, this.#entries.get(name)), recordsOf(key, value)];
      if (value === undefined) this.#entries.delete(name);
      else this.#entries.set(name, value.slice());
      return [...new Set([...before.keys(), ...after.keys()])].flatMap((record) =>
        this.#change(record, { before: before.get(record), after: after.get(record) }),
      );
    });
  }

  #change(
    name: string,
    { before, after }: Record<"before" | "after", Uint8Array | undefined>,
  ): readonly etcd.RequestOp[] {
    if (before !== undefined && after !== undefined && equalBytes(before, after)) return [];
    const [old, pieces] = [piecesOf(before), piecesOf(after)];
    return Array.from({ length: Math.max(old.length, pieces.length) }, (_, number) =>
      writeOf(this.#keyOf(name, number), pieces[number]),
    );
  }

  #keyOf(name: string, piece: number): string {
    const number = piece === 0 ? "" : `+${piece}/`;
    return `${this.#layout.state}${number}${name.slice(0, 1)}/${name.slice(1)}`;
  }
}

/** The same on all nodes, and below the smallest request limit that the settings allow. */
const pieceBytes = 48 * 1024;

function piecesOf(value: Uint8Array | undefined): readonly Uint8Array[] {
  if (value === undefined) return [];
  const length = Math.max(1, Math.ceil(value.length / pieceBytes));
  return Array.from({ length }, (_, at) => value.subarray(at * pieceBytes, (at + 1) * pieceBytes));
}

function recordsOf(key: Uint8Array, value?: Uint8Array): ReadonlyMap<string, Uint8Array> {
  if (value === undefined) return new Map();
  const start = kindOfEntry(key) === "replica" ? replicaKeyPrefix.length : 0;
  if (kindOfEntry(key.subarray(start)) !== "version") {
    return new Map([[latin1FromBytes(key), value]]);
  }
  const store = latin1FromBytes(key.subarray(0, start));
  return new Map(
    [...recordsIn(value)].map((one) => [store + latin1FromBytes(versionKey(one)), one.record]),
  );
}
