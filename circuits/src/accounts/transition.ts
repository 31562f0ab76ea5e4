/** How operations change the tree: the rules that the circuit proves, in plain code. */
import { defined, ok } from "@pyralog/chain/base";
import { isFieldElement } from "#notes";
import type { AccountTree } from "./account-tree.ts";
import type { Account } from "./account.ts";
import { refusal, type Checked } from "./accounts-error.ts";
import { decodeBatch } from "./batch-data.ts";
import { amountOf, type VerifiedIntent } from "./intent.ts";
import { accountsMax, amountEnd, isBelow, leavesMax, ownerBytes } from "./limits.ts";
import type { Operation } from "./operation.ts";
import { keyHashOf } from "./signature.ts";
import type { AccountHeader } from "./stark-leaf.ts";
import { compress, starkKeyHashOf } from "./stark-signature.ts";

interface Deposit {
  readonly kind: "deposit";
  readonly owner: Uint8Array;
  readonly amount: bigint;
  readonly keyHash: bigint;
}

/** What a batch is made from: entries of the chain's queue, and signed operations. */
export type Request =
  | Deposit
  | { readonly kind: "forcedExit"; readonly owner: Uint8Array }
  | VerifiedIntent;

export interface Applied {
  readonly tree: AccountTree;
  readonly operation: Operation;
}

/** Never refuses an entry that the chain has queued. Hashes no node of the tree. */
export function applyRequest(tree: AccountTree, request: Request): Checked<Applied> {
  const resolved = request.kind === "deposit" ? depositOf(tree, request) : debitOf(tree, request);
  if (resolved.kind === "refused") return resolved;
  const operation = resolved.value;
  return ok({ tree: credited(debited(tree, operation), operation), operation });
}

/** Applies a batch that the chain has accepted. The caller compares the root with the chain's. */
export function replayBatch(start: AccountTree, data: Uint8Array): Checked<AccountTree> {
  const decoded = decodeBatch(data);
  if (decoded.kind === "refused") return decoded;
  let tree = start;
  for (const [at, operation] of decoded.value.entries()) {
    if (!canDebit(tree, operation) || !canCredit(tree, operation)) {
      return refusal("BATCH_DATA_INVALID", `Operation ${at} does not follow from earlier batches.`);
    }
    tree = credited(debited(tree, operation), operation);
  }
  return ok(tree);
}

/** The first half of an operation: the sender's leaf. */
export function debited(tree: AccountTree, operation: Operation): AccountTree {
  if (operation.kind === "deposit") return tree;
  const sender = defined(tree.at(operation.from), "the sender has an account");
  const balance = sender.balance - costOf(operation);
  return tree.with(operation.from, { ...debitedHeader(sender, operation), balance });
}

export function debitedHeader(sender: AccountHeader, operation: Operation): AccountHeader {
  return {
    ...sender,
    nonce: sender.nonce + (operation.kind === "forcedExit" ? 0n : 1n),
    dataRoot: operation.kind === "commitment" ? operation.dataRoot : sender.dataRoot,
  };
}

/** The second half: the recipient's leaf. */
export function credited(tree: AccountTree, operation: Operation): AccountTree {
  if (!("to" in operation)) return tree;
  const { to, opens, amount } = operation;
  const before = opens === undefined ? tree.at(to) : undefined;
  const balance = (before?.balance ?? 0n) + amount;
  return tree.with(to, { ...creditedHeader(before, operation), balance });
}

/** `before` is undefined if the operation opens the account. */
export function creditedHeader(
  before: AccountHeader | undefined,
  operation: Extract<Operation, { readonly to: number }>,
): AccountHeader {
  const { opens } = operation;
  const recipient =
    opens === undefined
      ? defined(before, "the recipient has an account")
      : { owner: opens, keyHash: 0n, nonce: 0n, dataRoot: 0n };
  return operation.kind === "deposit" ? { ...recipient, keyHash: operation.keyHash } : recipient;
}

function depositOf(tree: AccountTree, { owner, amount, keyHash }: Deposit): Checked<Operation> {
  const room = amountEnd - (tree.find(owner)?.balance ?? 0n);
  if (owner.length !== ownerBytes || !isBelow(amount, room) || !isFieldElement(keyHash)) {
    return refusal("OPERATION_INVALID", "The deposit's owner, amount or key is out of range.");
  }
  const target = destinationOf(tree, owner);
  if (target.to >= leavesMax) return treeFull();
  return ok({ kind: "deposit", ...target, amount, keyHash });
}

function debitOf(tree: AccountTree, request: Exclude<Request, Deposit>): Checked<Operation> {
  const [from, sender] = [tree.indexOf(request.owner), tree.find(request.owner)];
  if (from === undefined || sender === undefined) {
    return refusal("ACCOUNT_UNKNOWN", "This address has no rollup account. Deposit first.");
  }
  if (request.kind === "forcedExit") {
    return ok({ kind: "forcedExit", from, amount: sender.balance });
  }
  const { publicKey } = request;
  const keyHash =
    tree.system === "stark" ? starkKeyHashOf(compress(publicKey)) : keyHashOf(publicKey);
  if (keyHash !== sender.keyHash) {
    const remedy = "A deposit, even of 0, registers it.";
    return refusal("KEY_MISMATCH", `This is not the account's signing key. ${remedy}`);
  }
  const allowed = checkSender(sender, request);
  if (allowed.kind === "refused") return allowed;
  const { kind, fee } = request;
  if (kind === "withdrawal") return ok({ kind, from, amount: request.amount, fee });
  if (kind === "commitment") return ok({ kind, from, fee, dataRoot: request.dataRoot });
  const target = destinationOf(tree, request.recipient);
  if (target.opens !== undefined && target.to >= accountsMax) return treeFull();
  return ok({ kind, from, ...target, amount: request.amount, fee });
}

function checkSender({ nonce, balance }: Account, intent: VerifiedIntent): Checked<void> {
  if (nonce !== intent.nonce) {
    return refusal("NONCE_MISMATCH", `The account's next nonce is ${nonce}, not ${intent.nonce}.`);
  }
  const cost = amountOf(intent) + intent.fee;
  if (cost <= balance) return ok(undefined);
  const facts = `Amount and fee are ${cost} base units, but the rollup balance is ${balance}.`;
  return refusal("BALANCE_TOO_LOW", facts);
}

function destinationOf(tree: AccountTree, owner: Uint8Array) {
  const index = tree.indexOf(owner);
  return index === undefined ? { to: tree.count, opens: owner } : { to: index, opens: undefined };
}

function treeFull(): Checked<never> {
  return refusal("TREE_FULL", "The rollup has no room for another account.");
}

function canDebit(tree: AccountTree, operation: Operation): boolean {
  if (operation.kind === "deposit") return true;
  const balance = tree.at(operation.from)?.balance;
  if (balance === undefined) return false;
  const cost = costOf(operation);
  return operation.kind === "forcedExit" ? cost === balance : cost <= balance;
}

function canCredit(tree: AccountTree, operation: Operation): boolean {
  if (!("to" in operation)) return true;
  const { to, opens } = operation;
  if (opens === undefined) return to < tree.count;
  return to === tree.count && tree.indexOf(opens) === undefined;
}

export function costOf(operation: Operation): bigint {
  return (
    ("amount" in operation ? operation.amount : 0n) + ("fee" in operation ? operation.fee : 0n)
  );
}
