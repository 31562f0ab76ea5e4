/**
 * A dishonest prover: applies one slot without any check, and makes every root, hash and signature
 * consistent with it. Only the circuit's rule for that slot can then refuse the input.
 */
import { poseidon4 } from "poseidon-lite/poseidon4";
import { poseidon5 } from "poseidon-lite/poseidon5";
import { poseidon8 } from "poseidon-lite/poseidon8";
import { defined } from "@pyralog/chain/base";
import { treeDepth, type AccountTree, type Signals } from "@pyralog/circuits/accounts";
import { fieldOrder } from "@pyralog/circuits/notes";
import { fieldsOf } from "../../src/accounts/account.ts";
import { paddingSlot, type Slot } from "../../src/accounts/operation.ts";
import { sign } from "../../src/accounts/signature.ts";
import { domain, type User } from "./a-rollup.ts";

export interface Forgery extends Partial<Slot> {
  readonly signer?: User;
  /** Claimed instead of the root that the slot leads to. */
  readonly newRoot?: bigint;
  /** Parts of the signed message that differ from what the slot does. */
  readonly signed?: Partial<Slot & Record<"domain" | "owner" | "nonce" | "target", bigint>>;
}

/** The first eight accounts, as five field elements each. */
type Leaves = readonly (readonly bigint[])[];

/** The input of a circuit of three slots: the forgery, then padding. */
export function forge(tree: AccountTree, forgery: Forgery): Readonly<Record<string, Signals>> {
  const start = Array.from({ length: 8 }, (_, index) => fieldsOf(tree.at(index)));
  const first = apply(start, forgery);
  const padding = apply(first.leaves, {});
  const slots = [first.signals, padding.signals, padding.signals];
  const [oldRoot, newRoot] = [tree.root, forgery.newRoot ?? open(first.leaves).root];
  const rows = [[domain, oldRoot, newRoot], first.words, padding.words, padding.words];
  const beta = rows.reduce((hash, words) => poseidon4([hash, ...words]), 0n);
  const gamma = rows.flat().reduceRight((sum, word) => reduced(sum * (1n + beta) + word), 0n);
  const columns = Object.keys(first.signals).map((name): readonly [string, Signals] => [
    name,
    slots.map((slot) => defined(slot[name], "all slots have the same signals")),
  ]);
  return { alpha: 1n, beta, gamma, domain, oldRoot, newRoot, ...Object.fromEntries(columns) };
}

function apply(before: Leaves, forgery: Forgery) {
  const { signer, signed, newRoot: _, ...given } = forgery;
  const slot = { ...paddingSlot, ...given };
  const { kind, amount, fee, payload, opens } = slot;
  const is = (...kinds: readonly bigint[]): bigint => (kinds.includes(kind) ? 1n : 0n);
  const [from, to] = [Number(slot.from % 8n), Number(slot.to % 8n)];
  const sender = defined(before[from], "a leaf");
  const [owner = 0n, , , nonce = 0n, dataRoot = 0n] = sender;
  const cost = is(2n, 3n, 4n) * amount + is(2n, 3n, 5n) * fee;
  const debit = [0n, 0n, -cost, is(2n, 3n, 5n), is(5n) * (payload - dataRoot)];
  const between = before.with(from, added(sender, debit));
  const recipient = defined(between[to], "a leaf");
  const [payee = 0n, keyHash = 0n] = recipient;
  const credit = [opens, is(1n) * (payload - keyHash), is(1n, 2n) * amount];
  const target = is(2n) * (payee + opens) + is(5n) * payload;
  const said = { ...slot, domain, owner, nonce, target, ...signed };
  const message = poseidon5([said.domain, termsOf(said), said.owner, said.nonce, said.target]);
  const signals: Readonly<Record<string, Signals>> = {
    ...slot,
    sender,
    senderPath: open(before).path,
    recipient,
    recipientPath: open(between).path,
    signature: signatureOf(message, signer),
  };
  const word = reduced(termsOf(slot) + (slot.from << 200n) + (slot.to << 224n));
  const leaves = between.with(to, added(recipient, credit));
  return { signals, leaves, words: [word, payload, opens] };
}

function signatureOf(message: bigint, signer: User | undefined): readonly bigint[] {
  if (signer === undefined) return [0n, 0n, 0n, 0n, 0n];
  const { r, s } = sign(message, signer.keys);
  return [signer.keys.publicKey.x, signer.keys.publicKey.y, r.x, r.y, s];
}

/** All eight leaves share their path. */
function open(leaves: Leaves): { readonly root: bigint; readonly path: Signals } {
  let group = leaves.map((leaf) => poseidon5([...leaf]));
  let empty = poseidon5(fieldsOf(undefined));
  const path = [group];
  while (path.length < treeDepth) {
    empty = poseidon8(eightOf(empty));
    group = eightOf(empty).with(0, poseidon8(group));
    path.push(group);
  }
  return { root: poseidon8(group), path };
}

function eightOf(node: bigint): bigint[] {
  return Array.from({ length: 8 }, () => node);
}

function termsOf({ kind, amount, fee }: Slot): bigint {
  return reduced(kind + (amount << 8n) + (fee << 136n));
}

function added(fields: readonly bigint[], changes: readonly bigint[]): readonly bigint[] {
  return fields.map((field, at) => reduced(field + (changes[at] ?? 0n)));
}

function reduced(value: bigint): bigint {
  return ((value % fieldOrder) + fieldOrder) % fieldOrder;
}
