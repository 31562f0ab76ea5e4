/** A deposit goes into the chain's queue, and from there into a batch. */
import type { Any } from "@pyralog/chain/codec";
import { bytesFromField } from "@pyralog/circuits/notes";
import { depositWire } from "@pyralog/circuits/rollup-wires";
import { anyOf, coinOf, maxAmount, type Action } from "#actions";
import { ClientError, type FoundTx } from "#client";
import { CommandError, type CallContext } from "#context";
import { assertConfirmed, type Confirming, type Sending } from "#tx";
import { agree, draftMessage, ownerOf, sendMessage, type DraftedMessage } from "./chain-message.ts";
import { textOf } from "./coins.ts";
import { draftFromBalance } from "./from-balance.ts";
import { signingKeysOf, type RollupPerson } from "./person.ts";
import { notFinal, type Sent } from "./sent.ts";
import { SequencerClient, unlessMissing } from "./sequencer-client.ts";
import { Waiting } from "./waiting.ts";

export async function deposit(
  context: CallContext,
  {
    person,
    amount,
    confirm,
  }: Confirming & { readonly person: RollupPerson; readonly amount: bigint },
): Promise<Sent> {
  const [waiting, sequencer] = [
    new Waiting(context),
    new SequencerClient(context, person.rollup.id),
  ];
  const { fee, ...drafted } = await draftDeposit(context, { person, amount });
  const status = await unlessMissing(sequencer.status());
  const problem = status instanceof CommandError ? status.message : status.problem;
  const warning = `warning: the deposit stays in the queue until a sequencer proves it: ${problem}`;
  if (!(await agree(context, [...drafted.preview, ...(problem === "" ? [] : [warning])]))) {
    return { status: "dry-run", hash: "", fee, gasUsed: drafted.drafted.gasSimulated };
  }
  await assertConfirmed({ confirm }, publicFeesOf({ ...drafted, fee }));
  const sending = await sendMessage(context, drafted);
  const { hash } = sending;
  if (!waiting.isWanted) return { status: "accepted", hash, fee };
  const found = await sending.included();
  context.output.say(`accepted: queued on the chain at height ${found.height}; not final yet`);
  const sent: Sent = { status: "accepted", hash, fee, gasUsed: found.gasUsed };
  return awaitEntry(context, { person, sent, index: queueIndexIn(found), waiting, sequencer });
}

/** What the public account pays for a deposit besides the amount. */
export function publicFeesOf({
  drafted,
  fee,
  owed,
}: DraftedMessage & { readonly fee: bigint }): bigint {
  return owed === undefined ? fee + (drafted.draft.fee[0]?.amount ?? 0n) : 0n;
}

export async function maxDeposit(
  context: CallContext,
  { person, from }: Pick<Sending, "from"> & { readonly person: RollupPerson },
): Promise<bigint> {
  const fee = BigInt((await person.rollup.params()).queueFee);
  const actionOf = (amount: bigint): Action => {
    const messages = [depositMessage(context, { person, amount, fee })];
    return { messages, spent: [coinOf(amount + fee, person.chain)] };
  };
  const most = await maxAmount(context, { from, actionOf });
  return most > fee ? most - fee : 0n;
}

function depositMessage(
  context: CallContext,
  of: { readonly person: RollupPerson; readonly amount: bigint; readonly fee: bigint },
): Any {
  const { person, amount, fee } = of;
  return anyOf(depositWire, {
    owner: ownerOf(context, person),
    rollupId: person.rollup.id,
    amount: String(amount),
    keyHash: bytesFromField(signingKeysOf(person).keyHash),
    feeMax: String(fee),
  });
}

/** A deposit also registers the signing key; one of zero does only that. */
export async function draftDeposit(
  context: CallContext,
  { person, amount }: { readonly person: RollupPerson; readonly amount: bigint },
): Promise<DraftedMessage & { readonly fee: bigint }> {
  const { chain, rollup } = person;
  rollup.assertOpen();
  const fee = BigInt((await rollup.params()).queueFee);
  const keyHash = bytesFromField(signingKeysOf(person).keyHash);
  const message = depositMessage(context, { person, amount, fee });
  const doing = [
    amount === 0n
      ? `registers a signing key in rollup ${rollup.id}`
      : `deposits ${textOf(amount, chain)} into rollup ${rollup.id}`,
    `and pays a queue fee of ${textOf(fee, chain)}`,
  ];
  const plan = { person, message, spent: amount + fee, doing };
  const drafted = await draftMessage(context, plan).catch((lack: unknown) => {
    if (amount > 0n) throw lack;
    return draftFromBalance(context, {
      ...plan,
      lack,
      action: "registerKey",
      keyHash,
      queueFee: fee,
    });
  });
  return { fee, ...drafted };
}

async function awaitEntry(
  context: CallContext,
  entry: {
    readonly person: RollupPerson;
    readonly sent: Sent;
    readonly index: bigint;
    readonly waiting: Waiting;
    readonly sequencer: SequencerClient;
  },
): Promise<Sent> {
  const { sent, index, waiting, sequencer } = entry;
  const { rollup: followed } = entry.person;
  // Refunds move the queue's head too, so count what batches take.
  let taken = followed.view.rollup.queueHead;
  let final: Sent | undefined;
  await waiting.until(async () => {
    const { rollup } = await followed.refresh(({ number: batch, height, operations }) => {
      taken += BigInt(operations.filter((operation) => !("fee" in operation)).length);
      if (taken > index) final ??= { ...sent, status: "final", batch, height };
    });
    if (final !== undefined || rollup.frozen) return true;
    const isWorking = await waiting.sayProgress(sequencer);
    return rollup.overdue && !isWorking ? true : undefined;
  });
  if (final !== undefined) return final;
  if (followed.view.rollup.frozen) {
    const message = "the rollup was frozen before a batch took the deposit; the chain refunds it";
    throw new CommandError({ code: "ROLLUP_FROZEN", message, facts: { hash: sent.hash } });
  }
  const advice = "`pyralog rollup balance` shows it, and `pyralog rollup exit` takes it back";
  throw notFinal(context, { ...sent, advice });
}

function queueIndexIn({ events }: FoundTx): bigint {
  const event = events.find(({ type }) => type === "rollup_deposit");
  const index = event?.attributes.find(({ key }) => key === "index")?.value ?? "";
  if (/^\d+$/.test(index)) return BigInt(index);
  const message = "the deposit is in a block, but the node does not say where in the queue";
  throw new ClientError({ code: "ANSWER_MALFORMED", message });
}
