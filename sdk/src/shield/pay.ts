/** Pays out of the shielded pool, selecting and merging notes automatically. */
import { ChainError, defined } from "@pyralog/chain/base";
import { addressOf } from "@pyralog/circuits/notes";
import { CommandError, usage, type CallContext } from "#context";
import { sleep } from "#platform";
import { bothFromAmount } from "#text";
import { feeOf, notFinal, priceOf, refuseGranters } from "#tx";
import type { Made } from "./build-split.ts";
import { chooseNotes, stepsOf } from "./choose-notes.ts";
import { holdingsOf } from "./holdings.ts";
import type { ShieldedPerson } from "./person.ts";
import { unspentIn, worthOf, type KnownNote } from "./scan.ts";
import { sendPrivately, type PrivateTransfer, type SentPrivately } from "./send-private.ts";
import { syncScan, type Synced } from "./sync.ts";

export interface Payment {
  readonly amount: bigint;
  readonly denom: string;
  /** A private payment makes a note for its receiver; a withdrawal pays a public account. */
  readonly made: Made | undefined;
  readonly withdrawal: PrivateTransfer["withdrawal"];
  /** In a cross-cluster transaction, whose sender pays the fee of the payment itself. */
  readonly isAcross?: boolean;
  readonly doing: readonly string[];
  /** What becomes public. */
  readonly shown: string;
}

export interface Plan extends Payment {
  /** The fee of one transfer. */
  readonly fee: bigint;
  readonly chosen: readonly KnownNote[];
}

const syncTriesMax = 50;
const syncPauseMs = 200;

/** Proves and sends the payment itself, after any merges. */
export function sendPlanned(
  context: CallContext,
  work: { readonly plan: Plan; readonly person: ShieldedPerson; readonly ready: Ready },
): Promise<SentPrivately> {
  const { plan, person, ready } = work;
  const isAwaited = (context.options.wait ?? "block") === "block";
  const transfer = { ...plan, spent: ready.spent, made: madeBy(plan, { ...ready, person }) };
  return sendPrivately(context, { transfer, person, synced: ready.synced, isAwaited });
}

/** @throws CommandError `FUNDS_INSUFFICIENT`, `USAGE` */
export function planFor(
  context: CallContext,
  parts: {
    readonly person: ShieldedPerson;
    readonly payment: Payment;
    readonly synced: Synced;
  },
): Plan {
  const { person, payment, synced } = parts;
  const { chain, name } = person;
  const price = priceOf(context, chain);
  refuseGranters(context);
  const fees = feeOf(context, { chain, price, gasLimit: synced.pool.gas });
  if (fees.some(({ denom }) => denom !== payment.denom)) {
    throw usage(`the fee is paid out of the pool: write --fees in ${payment.denom}`);
  }
  const fee = fees[0]?.amount ?? 0n;
  const { notes, free: held, reserved, ids } = holdingsOf(synced);
  const ownFee = payment.isAcross === true ? 0n : fee;
  const needed = payment.amount + ownFee;
  const chosen = chooseNotes(notes, { amount: needed - fee, fee });
  if (chosen !== undefined) {
    // A second note would be reserved without need, and linked to the sender by an abort.
    const isOneEnough = payment.isAcross === true && worthOf(chosen.slice(0, 1)) >= needed;
    return { ...payment, fee, chosen: isOneEnough ? chosen.slice(0, 1) : chosen };
  }
  const both = (amount: bigint): string =>
    bothFromAmount({ denom: payment.denom, amount }, chain.denominations);
  const mergeWords = held >= needed ? " and the fees for merging its notes" : "";
  const feeWords = payment.isAcross === true ? mergeWords : ` and the fee of ${both(fee)}`;
  const remedy =
    ids.length === 0
      ? "send less, or pay something in with `pyralog shield deposit AMOUNT`"
      : `${both(reserved)} more is reserved until cross-cluster transaction ${ids.join(", ")} ends`;
  throw new CommandError({
    code: "FUNDS_INSUFFICIENT",
    message:
      `${name} holds ${both(held)} in the shielded pool, which does not pay ` +
      `${both(payment.amount)}${feeWords}; ${remedy}`,
    facts: { denom: payment.denom, held, needed },
  });
}

export interface Ready {
  /** The one or two notes that fund the final transfer. */
  readonly spent: readonly KnownNote[];
  readonly synced: Synced;
}

/** Merges notes pairwise until two are left. Each merge waits for its block. */
export async function mergeAll(
  context: CallContext,
  work: { readonly plan: Plan; readonly person: ShieldedPerson; readonly synced: Synced },
): Promise<Ready> {
  const { plan, person } = work;
  const merges = stepsOf(plan.chosen) - 1;
  let { synced } = work;
  let spent = plan.chosen.slice(0, 2);
  for (let done = 0; done < merges; done++) {
    context.output.say(`Merging notes: ${done + 1} of ${merges}.`);
    const amount = worthOf(spent) - plan.fee;
    const made = [ownNote(person, amount), ownNote(person, 0n)] as const;
    const transfer = { spent, made, fee: plan.fee, denom: plan.denom };
    const { hash } = await sendPrivately(context, { transfer, person, synced, isAwaited: true });
    const merged = await awaitNote(context, { person, since: synced, amount, hash });
    synced = merged.synced;
    const next = defined(plan.chosen[done + 2], "each merge leaves another note");
    spent = [merged.note, next];
  }
  return { spent, synced };
}

/** `NOT_FINAL` would name the merge's hash, and `wait` would then report it as the payment. */
export function explainMerge(cause: unknown): never {
  if (!(cause instanceof CommandError && cause.code === "NOT_FINAL")) throw cause;
  const message = "a merge of notes is not final yet, and the payment was not sent: pay again";
  throw new ChainError({ code: "MERGE_NOT_FINAL", message, cause });
}

/** A node reports a block's transactions slightly before the resulting state. */
async function awaitNote(
  context: CallContext,
  merged: {
    readonly person: ShieldedPerson;
    readonly since: Synced;
    readonly amount: bigint;
    readonly hash: string;
  },
): Promise<{ readonly note: KnownNote; readonly synced: Synced }> {
  const { size } = merged.since.scan.paths.frontier;
  for (let tries = 0; tries < syncTriesMax; tries++) {
    const synced = await syncScan(context, merged.person.reader);
    const note = unspentIn(synced.scan.notes).find(
      ({ position, amount }) => position >= size && amount === merged.amount,
    );
    if (note !== undefined) return { note, synced };
    await sleep(syncPauseMs);
  }
  throw notFinal(merged.hash, "the merged note is not in the pool yet");
}

/** The two output notes: the receiver's and the change. */
function madeBy(
  plan: Plan,
  { spent, person }: Pick<Ready, "spent"> & { readonly person: ShieldedPerson },
): readonly [Made, Made] {
  const change = worthOf(spent) - plan.amount - plan.fee;
  return [plan.made ?? ownNote(person, 0n), ownNote(person, change)];
}

export function ownNote({ keys, cipher }: ShieldedPerson, amount: bigint): Made {
  return { to: addressOf(keys, cipher), amount, memo: "" };
}
