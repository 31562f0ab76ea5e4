/** Scans the pool's transfers for one viewing key's notes, and builds the commitment tree. */
import { bytesFromHex, fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import {
  appendWithPaths,
  assetOfCoin,
  emptyFrontier,
  nullifierOf,
  openReceived,
  openSent,
  type NoteCipher,
  type Output,
  type OwnPaths,
  type PairHash,
  type SentNote,
  type shieldedWires,
  type ViewingKey,
} from "@pyralog/circuits/notes";

export interface KnownNote {
  /** The note's index in the tree, which is also its number for users. */
  readonly position: bigint;
  readonly commitment: bigint;
  readonly nullifier: bigint;
  readonly amount: bigint;
  readonly blinding: bigint;
  readonly memo: string;
  readonly height: bigint;
  /** The height at which the note was spent; absent if unspent. */
  readonly spentAt?: bigint;
}

interface KnownPayment extends Omit<SentNote, "asset" | "owner" | "blinding"> {
  readonly position: bigint;
  readonly height: bigint;
}

/** A transfer that spent more of the key's notes than it made: a fee, and perhaps a withdrawal. */
export interface Outflow {
  /** The transfer's index in the pool. */
  readonly index: bigint;
  readonly height: bigint;
  /** The nullifier of one of the spent notes. */
  readonly nullifier: bigint;
  readonly amount: bigint;
  /** Absent until the transaction is looked up. */
  readonly publicSide?: PublicSide;
}

export interface PublicSide {
  readonly hash: string;
  /** Empty unless it is a withdrawal. */
  readonly to: string;
  readonly amount: bigint;
  readonly fee: bigint;
  readonly memo: string;
}

export interface Scan {
  readonly transfers: bigint;
  readonly height: bigint;
  readonly notes: readonly KnownNote[];
  readonly payments: readonly KnownPayment[];
  readonly outflows: readonly Outflow[];
  /** Merkle paths of the unspent notes. */
  readonly paths: OwnPaths;
}

export const emptyScan: Scan = {
  transfers: 0n,
  height: 0n,
  notes: [],
  payments: [],
  outflows: [],
  paths: { frontier: emptyFrontier, kept: [] },
};

export interface Reader {
  readonly key: ViewingKey;
  readonly cipher: NoteCipher;
}

/** Extends the scan with the next transfers. */
export function scanOn(
  scan: Scan,
  {
    transfers,
    reader,
    hash,
  }: {
    readonly transfers: readonly shieldedWires.StoredTransfer[];
    readonly reader: Reader;
    readonly hash?: PairHash | undefined;
  },
): Scan {
  const leaves: bigint[] = [];
  const notes: KnownNote[] = [];
  const payments: KnownPayment[] = [];
  const spent = new Map<bigint, bigint>();
  for (const { height, nullifiers, outputs } of transfers) {
    for (const nullifier of nullifiers) spent.set(fromBigEndian(nullifier), height);
    for (const { commitment, ciphertext } of outputs) {
      const position = scan.paths.frontier.size + BigInt(leaves.length);
      const output = { commitment: fromBigEndian(commitment), ciphertext };
      leaves.push(output.commitment);
      notes.push(...noteIn(output, { ...reader, position, height }));
      payments.push(...paymentIn(output, { ...reader, position, height }));
    }
  }
  const all = [...scan.notes, ...notes].map((note) => {
    const spentAt = note.spentAt ?? spent.get(note.nullifier);
    return spentAt === undefined ? note : { ...note, spentAt };
  });
  const own = notes.map(({ position }) => position);
  const { frontier, kept } = appendWithPaths(scan.paths, { leaves, own, hash });
  const unspent = new Set(unspentIn(all).map(({ position }) => position));
  return {
    transfers: scan.transfers + BigInt(transfers.length),
    height: transfers.at(-1)?.height ?? scan.height,
    notes: all,
    payments: [...scan.payments, ...payments],
    outflows: [...scan.outflows, ...outflowsIn(transfers, { all, made: [...notes, ...payments] })],
    paths: { frontier, kept: kept.filter(({ position }) => unspent.has(position)) },
  };
}

function outflowsIn(
  transfers: readonly shieldedWires.StoredTransfer[],
  known: {
    readonly all: readonly KnownNote[];
    readonly made: readonly (KnownNote | KnownPayment)[];
  },
): readonly Outflow[] {
  const byNullifier = new Map(known.all.map((note) => [note.nullifier, note]));
  const byPosition = new Map(known.made.map(({ position, amount }) => [position, amount]));
  return transfers.flatMap(({ index, height, nullifiers }) => {
    const spent = nullifiers.flatMap((each) => byNullifier.get(fromBigEndian(each)) ?? []);
    const made = (byPosition.get(2n * index) ?? 0n) + (byPosition.get(2n * index + 1n) ?? 0n);
    const amount = spent.reduce((sum, note) => sum + note.amount, 0n) - made;
    const [first] = spent;
    if (first === undefined || amount <= 0n) return [];
    return [{ index, height, nullifier: first.nullifier, amount }];
  });
}

export function unspentIn(notes: readonly KnownNote[]): readonly KnownNote[] {
  return notes.filter(({ spentAt }) => spentAt === undefined);
}

export function worthOf(notes: readonly KnownNote[]): bigint {
  return notes.reduce((sum, { amount }) => sum + amount, 0n);
}

type Place = Reader & { readonly position: bigint; readonly height: bigint };

/** Ignores zero-value notes, which only pad a transfer to two outputs. */
function noteIn(output: Output, { key, cipher, position, height }: Place): readonly KnownNote[] {
  const note = openReceived(output, { key, cipher, asset: assetOfCoin });
  if (note === undefined || note.amount === 0n) return [];
  const { amount, blinding, memo } = note;
  const { nullifyingKey } = key;
  const { commitment } = output;
  const nullifier = nullifierOf({ nullifyingKey, commitment, position });
  return [{ position, commitment, nullifier, amount, blinding, memo, height }];
}

/** Change returned to the sender does not count as a payment. */
function paymentIn(
  output: Output,
  { key, cipher, position, height }: Place,
): readonly KnownPayment[] {
  const { outgoingKey } = key;
  const sent = openSent(output, { outgoingKey, cipher, asset: assetOfCoin });
  if (sent === undefined || sent.amount === 0n || sent.to.owner === key.owner) return [];
  const { amount, to, memo, ephemeralSecret } = sent;
  return [{ position, height, amount, to, memo, ephemeralSecret }];
}

/** Serializes bigints and bytes as tagged strings. */
export function textFromScan(scan: Scan): string {
  return JSON.stringify(scan, (_, value: unknown) => {
    if (typeof value === "bigint") return { n: value.toString() };
    return value instanceof Uint8Array ? { b: hexFromBytes(value) } : value;
  });
}

export function scanFromText(text: string): Scan {
  const scan: Scan = JSON.parse(text, (_, value: unknown) => {
    if (typeof value !== "object" || value === null) return value ?? undefined;
    if ("n" in value) return BigInt(String(value.n));
    return "b" in value ? bytesFromHex(String(value.b)) : value;
  });
  return scan;
}
