/** A commitment's Merkle tree on disk: `nodes` holds 32 bytes for each node, by position. */
import { writeSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as breathe } from "node:timers/promises";
import { fromBigEndian } from "@pyralog/chain/base";
import {
  hashTree,
  leafOf,
  pairHash,
  saltOf,
  siblingsOf,
  type DataRecord,
} from "@pyralog/circuits/commitments";
import { bytesFromField } from "@pyralog/circuits/notes";
import { readAt } from "./record-file.ts";

interface Leaves {
  readonly count: number;
  readonly seed: Uint8Array;
  readonly recordAt: (index: number) => DataRecord;
  readonly report: (done: number) => void;
}

const nodeBytes = 32;
/** From this many records on, the WebAssembly hash repays the time that it takes to load. */
const fastHashFrom = 500;
const recordsPerTurn = 64;

/** Returns the top node. Yields to the event loop regularly. */
export async function writeTree(folder: string, leaves: Leaves): Promise<bigint> {
  const { count, seed, recordAt, report } = leaves;
  const curve = count < fastHashFrom ? undefined : await import("@pyralog/circuits/curve");
  const hash = (await curve?.loadPairHash()) ?? pairHash;
  function* hashes(): Generator<bigint> {
    for (let index = 0; index < count; index++) {
      yield leafOf({ ...recordAt(index), salt: saltOf(seed, index) }, hash);
    }
  }
  const file = await open(join(folder, "nodes"), "wx", 0o600);
  try {
    let top = 0n;
    for (const { position, node } of hashTree(hashes(), { count, hash })) {
      writeSync(file.fd, bytesFromField(node), 0, nodeBytes, position * nodeBytes);
      top = node;
      // The leaves have the first `count` positions.
      if (position >= count || position % recordsPerTurn !== 0) continue;
      report(position);
      await breathe();
    }
    await file.sync();
    return top;
  } finally {
    await file.close();
  }
}

export async function readPath(
  folder: string,
  leaf: { readonly index: number; readonly count: number },
): Promise<readonly bigint[]> {
  const file = await open(join(folder, "nodes"), "r");
  try {
    const nodeAt = (at: number): bigint =>
      fromBigEndian(readAt(file, { position: at * nodeBytes, length: nodeBytes }));
    return siblingsOf(leaf).map((at) => (at === undefined ? 0n : nodeAt(at)));
  } finally {
    await file.close();
  }
}
