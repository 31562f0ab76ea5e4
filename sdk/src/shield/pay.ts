/** Pays out of the shielded pool, selecting and merging notes automatically. */
import { defined } from "@pyralog/chain/base";
import { addressOf } from "@pyralog/circuits/notes";
import { CommandError, usage, type CallContext } from "#context";
import { sleep } from "#platform";
import { bothFromAmount } from "#text";
import { feeOf, notFinal, priceOf, refuseGranters } from "#tx";
import type { Made } from "./build-split.ts";
import { chooseNotes, stepsOf } from "./choose-notes.ts";
import type { ShieldedPerson } from "./person.ts";
import { balanceOf, unspentIn, type KnownNote } from "./scan.ts";
import { sendPrivately, type PrivateTransfer, type SentPrivately } from "./send-private.ts";
import { syncScan, type Synced } from "./sync.ts";

export interface Payment {
  readonly amount: bigint;
  readonly denom: string;
  /** A private payment makes a note for its receiver; a withdrawal pays a public account. */
  readonly made: Made | undefined;
  readonly withdrawal: PrivateTransfer["withdrawal"];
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
  const chosen = chooseNotes(unspentIn(synced.scan.notes), { amount: payment.amount, fee });
  if (chosen !== undefined) return { ...payment, fee, chosen };
  const both = (amount: bigint): string =>
    bothFromAmount({ denom: payment.denom, amount }, chain.denominations);
  const held = balanceOf(synced.scan);
  throw new CommandError({
    code: "FUNDS_INSUFFICIENT",
    message:
      `${name} holds ${both(held)} in the shielded pool, which does not pay ` +
      `${both(payment.amount)} and the fee of ${both(fee)}; send less, or pay something in with ` +
      "`pyralog shield deposit AMOUNT`",
    facts: { denom: payment.denom, held, needed: payment.amount + fee },
  });
}

interface Ready {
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

function ownNote({ keys, cipher }: ShieldedPerson, amount: bigint): Made {
  return { to: addressOf(keys, cipher), amount, memo: "" };
}

function worthOf(notes: readonly KnownNote[]): bigint {
  return notes.reduce((sum, { amount }) => sum + amount, 0n);
}
