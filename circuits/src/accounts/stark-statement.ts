/**
 * From a rollup's operations to the AIR's public inputs. The prover supplies the header of each
 * account at its first use. Everything else follows from the operations by the rules here, so a
 * false header gives a tag that is not in the tree, and no proof.
 */
import { defined, ok } from "@pyralog/chain/base";
import { updatesMax, type TreeUpdate } from "#stark";
import { refusal, type Checked } from "./accounts-error.ts";
import type { Intent } from "./intent.ts";
import { amountEnd, nonceEnd } from "./limits.ts";
import type { Operation } from "./operation.ts";
import { tagOf, type AccountHeader } from "./stark-leaf.ts";
import { costOf, creditedHeader, debitedHeader } from "./transition.ts";

interface OwnedUpdate extends TreeUpdate {
  readonly owner: Uint8Array;
}

export interface Derived {
  readonly updates: readonly OwnedUpdate[];
  /** For each operation that needs a signature: what is signed, and the key that the leaf holds. */
  readonly signed: readonly { readonly intent: Intent; readonly keyHash: bigint }[];
}

/** A transfer changes two leaves, any other operation one. */
export function updateCountOf(operations: readonly Operation[]): number {
  return operations.length + operations.filter(({ kind }) => kind === "transfer").length;
}

/** Gives the header of an account that no earlier operation has used. */
type Open = (index: number) => AccountHeader | undefined;

export function deriveUpdates(operations: readonly Operation[], open: Open): Checked<Derived> {
  if (updateCountOf(operations) > updatesMax) return invalid("has too many operations");
  const leaves = new Leaves(open);
  const signed: Derived["signed"][number][] = [];
  for (const [at, operation] of operations.entries()) {
    const sender = operation.kind === "deposit" ? undefined : leaves.debit(operation);
    const isDebited = operation.kind === "deposit" || sender !== undefined;
    if (!isDebited || ("to" in operation && !leaves.credit(operation))) {
      return invalid(`lacks an account of operation ${at}, or is out of range`);
    }
    if (sender === undefined || !("fee" in operation)) continue;
    const intent = intentOf(operation, { sender, known: leaves.known });
    signed.push({ intent, keyHash: sender.keyHash });
  }
  return ok({ updates: leaves.updates, signed });
}

/** The headers of the accounts used so far, and the updates that led to them. */
class Leaves {
  readonly known = new Map<number, AccountHeader>();
  readonly updates: OwnedUpdate[] = [];
  readonly #open: Open;

  constructor(open: Open) {
    this.#open = open;
  }

  /** Returns the sender as it was before. */
  debit(operation: Extract<Operation, { readonly from: number }>): AccountHeader | undefined {
    const [index, amount] = [operation.from, costOf(operation)];
    const sender = this.known.get(index) ?? this.#open(index);
    if (sender === undefined || amount >= amountEnd || sender.nonce + 1n >= nonceEnd) {
      return undefined;
    }
    const mode = operation.kind === "forcedExit" ? "drain" : "debit";
    this.#change({ index, mode, amount }, [sender, debitedHeader(sender, operation)]);
    return sender;
  }

  credit(operation: Extract<Operation, { readonly to: number }>): boolean {
    const { to: index, opens, amount } = operation;
    const before = opens === undefined ? (this.known.get(index) ?? this.#open(index)) : undefined;
    if (before === undefined && opens === undefined) return false;
    this.#change({ index, mode: "credit", amount }, [before, creditedHeader(before, operation)]);
    return true;
  }

  #change(
    update: Pick<TreeUpdate, "index" | "mode" | "amount">,
    [before, after]: readonly [AccountHeader | undefined, AccountHeader],
  ): void {
    const tags = { oldTag: tagOf(before), newTag: tagOf(after) };
    this.updates.push({ ...update, ...tags, owner: after.owner });
    this.known.set(update.index, after);
  }
}

function intentOf(
  operation: Extract<Operation, { readonly fee: bigint }>,
  of: { readonly sender: AccountHeader; readonly known: ReadonlyMap<number, AccountHeader> },
): Intent {
  const { kind, fee } = operation;
  const common = { owner: of.sender.owner, nonce: of.sender.nonce, fee };
  if (kind === "commitment") return { kind, ...common, dataRoot: operation.dataRoot };
  if (kind === "withdrawal") return { kind, ...common, amount: operation.amount };
  const recipient = defined(of.known.get(operation.to), "the recipient was credited").owner;
  return { kind, ...common, amount: operation.amount, recipient };
}

function invalid(problem: string): Checked<never> {
  return refusal("BATCH_DATA_INVALID", `The proof's statement ${problem}.`);
}
