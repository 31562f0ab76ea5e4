/** One user's notes in a simulated pool: a wallet without ciphertexts. */
import { bigEndian, defined, fromBigEndian } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import type { acrossWires } from "@pyralog/chain/modules";
import {
  appendWithPaths,
  assetOfCoin,
  bytesFromField,
  ciphertextBytes,
  commitmentsOf,
  contextOf,
  emptyFrontier,
  fieldOrder,
  nullifierOf,
  nullifiersOf,
  ownerOf,
  pathsOf,
  rootOf,
  shieldedWires,
  treeDepth,
  type JoinSplit,
  type MadeNote,
  type OwnPaths,
  type SpentNote,
} from "@pyralog/circuits/notes";
import type { StandInProofs } from "./stand-in.ts";

/** An account's address, as bytes and as text. */
interface Signatory {
  readonly bytes: Uint8Array;
  readonly address: string;
}

/** The amounts and parties of a transfer. */
export interface Move {
  readonly enters?: bigint;
  readonly leaves?: bigint;
  readonly fee?: bigint;
  /** A payment to another owner inside the pool. */
  readonly pays?: { readonly owner: bigint; readonly amount: bigint };
  /** Encrypts the note of `pays`, for a cluster that checks it. */
  readonly seal?: (note: MadeNote) => Uint8Array;
  /** The hash of a cross-cluster transaction. */
  readonly binding?: Uint8Array;
  readonly sender: Signatory;
  readonly receiver?: Signatory;
}

interface OwnNote extends Omit<SpentNote, "path"> {
  readonly nullifier: bigint;
}

const nowhere: readonly bigint[] = Array.from({ length: treeDepth }, () => 0n);

export class NoteWallet {
  readonly owner: bigint;
  readonly #proofs: StandInProofs;
  readonly #chainId: string;
  readonly #secrets: { readonly spendKey: bigint; readonly nullifyingKey: bigint };
  #paths: OwnPaths = { frontier: emptyFrontier, kept: [] };
  #notes: readonly OwnNote[] = [];
  /** By the note's blinding. */
  readonly #ciphertexts = new Map<bigint, Uint8Array>();
  #drawn = 0n;
  readonly #seed: bigint;

  constructor(options: {
    readonly proofs: StandInProofs;
    readonly chainId: string;
    readonly seed: number;
  }) {
    this.#proofs = options.proofs;
    this.#chainId = options.chainId;
    this.#seed = BigInt(options.seed);
    this.#secrets = { spendKey: this.#draw(), nullifyingKey: this.#draw() };
    this.owner = ownerOf(this.#secrets);
  }

  /** How many of the chain's transfers it has scanned. */
  get seen(): bigint {
    return this.#paths.frontier.size / 2n;
  }

  /** The unspent notes found so far, the largest first. */
  get notes(): readonly OwnNote[] {
    return this.#notes;
  }

  get balance(): bigint {
    return this.notes.reduce((sum, { amount }) => sum + amount, 0n);
  }

  /** Scans the chain's next transfers for its own notes. */
  see(transfers: readonly shieldedWires.StoredTransfer[]): void {
    const first = this.#paths.frontier.size;
    const leaves = transfers.flatMap(({ outputs }) =>
      outputs.map(({ commitment }) => fromBigEndian(commitment)),
    );
    const found = leaves.flatMap((commitment, at) => {
      const note = this.#proofs.openingOf(commitment);
      if (note?.owner !== this.owner || note.amount === 0n) return [];
      const position = first + BigInt(at);
      const nullifier = nullifierOf({ ...this.#secrets, commitment, position });
      return [{ ...note, position, nullifier }];
    });
    const own = found.map(({ position }) => position);
    this.#paths = appendWithPaths(this.#paths, { leaves, own });
    const spent = new Set(transfers.flatMap(({ nullifiers }) => nullifiers.map(fromBigEndian)));
    this.#notes = [...this.#notes, ...found]
      .filter(({ nullifier }) => !spent.has(nullifier))
      .toSorted((one, other) => (one.amount > other.amount ? -1 : 1));
  }

  /** Builds a deposit message. @throws if the notes do not suffice */
  deposit(move: Move & { readonly enters: bigint }): Any {
    const split = this.join(move, []);
    const value = {
      depositor: move.sender.address,
      amount: move.enters.toString(),
      ...this.#partsOf(split),
    };
    const wire = shieldedWires.depositWire;
    return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
  }

  /** Builds a message that spends these notes, inside the pool or out of it. */
  transfer(move: Move, notes: readonly OwnNote[] = this.notes.slice(0, 2)): Any {
    return this.transferOf(this.join(move, notes), move);
  }

  /** Builds the payment of a cross-cluster transaction. */
  payment(
    move: Move,
    notes: readonly OwnNote[] = this.notes.slice(0, 2),
  ): acrossWires.ShieldedPayment {
    return this.#partsOf(this.join(move, notes));
  }

  /** Wraps a statement, which may be false, in a message. */
  transferOf(split: JoinSplit, { sender, receiver, leaves = 0n }: Move): Any {
    const value = {
      sender: sender.address,
      receiver: receiver?.address ?? "",
      amount: leaves.toString(),
      ...this.#partsOf(split),
    };
    const wire = shieldedWires.transferWire;
    return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
  }

  /** Builds the statement, returning any remainder as change. */
  join(move: Move, notes: readonly OwnNote[]): JoinSplit {
    const { enters = 0n, leaves = 0n, fee = 0n, pays } = move;
    const held = notes.reduce((sum, { amount }) => sum + amount, 0n);
    const change = held + enters - leaves - fee - (pays?.amount ?? 0n);
    const made = [
      ...(pays === undefined ? [] : [{ ...pays, blinding: this.#draw() }]),
      { owner: this.owner, amount: change, blinding: this.#draw() },
    ];
    const [first] = made;
    if (first !== undefined && move.seal) this.#ciphertexts.set(first.blinding, move.seal(first));
    const context = contextOf({
      chainId: this.#chainId,
      sender: move.sender.bytes,
      receiver: move.receiver?.bytes ?? new Uint8Array(0),
      ciphertexts: [this.#ciphertextOf(first), noCiphertext],
      binding: move.binding,
    });
    return { ...this.#split({ inputs: notes, made }), enters, leaves, fee, context };
  }

  #split(of: {
    readonly inputs: readonly OwnNote[];
    readonly made: readonly MadeNote[];
  }): JoinSplit {
    const paths = pathsOf(this.#paths);
    const spent = (at: number): SpentNote => {
      const nothing = { amount: 0n, blinding: this.#draw(), position: BigInt(at) };
      const { amount, blinding, position } = of.inputs[at] ?? nothing;
      return { amount, blinding, position, path: paths.get(position) ?? nowhere };
    };
    const made = (at: number): MadeNote =>
      of.made[at] ?? { owner: this.owner, amount: 0n, blinding: this.#draw() };
    return {
      anchor: rootOf(this.#paths.frontier),
      asset: assetOfCoin,
      enters: 0n,
      leaves: 0n,
      fee: 0n,
      context: 0n,
      ...this.#secrets,
      inputs: [spent(0), spent(1)],
      outputs: [made(0), made(1)],
    };
  }

  #ciphertextOf(note: MadeNote | undefined): Uint8Array {
    return this.#ciphertexts.get(note?.blinding ?? 0n) ?? noCiphertext;
  }

  #partsOf(split: JoinSplit): acrossWires.ShieldedPayment {
    const commitments = commitmentsOf(split);
    for (const [at, commitment] of commitments.entries()) {
      this.#proofs.tell(defined(split.outputs[at], "each commitment has a note"), commitment);
    }
    return {
      anchor: bytesFromField(split.anchor),
      nullifiers: nullifiersOf(split).map(bytesFromField),
      outputs: commitments.map((commitment, at) => ({
        commitment: bytesFromField(commitment),
        ciphertext: this.#ciphertextOf(split.outputs[at]),
      })),
      proof: this.#proofs.prove(split),
    };
  }

  /** Deterministic secrets, unique to this wallet. */
  #draw(): bigint {
    const drawn = sha256(bigEndian((this.#seed << 64n) | this.#drawn++, 32));
    return fromBigEndian(drawn) % fieldOrder;
  }
}

const noCiphertext = new Uint8Array(ciphertextBytes);
