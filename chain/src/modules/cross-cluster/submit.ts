/** MsgSubmit: validates a cross-cluster transaction, escrows its coins and stores it. */
import { addCoins, coinToMessage, TxError, type Coins, type Context } from "#execution";
import { emitSubmit } from "./events.ts";
import type { Submission } from "./messages.ts";
import { readParams } from "./params.ts";
import {
  changeWaiting,
  readLastId,
  readWaitingOf,
  readWaitingOfAll,
  writeDue,
  writeKept,
  writeLastId,
  writeParts,
} from "./records.ts";
import { answerDeposit } from "./refund.ts";
import { acrossRefusals } from "./refusals.ts";
import { acrossAccount, type VersionedServices } from "./services.ts";
import { outcome, type Params } from "./wire.ts";

interface Submitting {
  readonly submission: Submission;
  readonly services: VersionedServices;
  readonly params: Params;
}

/** Returns the transaction's id. @throws TxError */
export function submit(
  context: Context,
  asked: { readonly submission: Submission; readonly services: VersionedServices },
): bigint {
  const submitting = { ...asked, params: readParams(context.store) };
  checkLimits(context, submitting);
  checkClusters(context, submitting);
  checkPayments(context, submitting);
  const answerFee = answerDeposit(context, submitting);
  hold(context, { ...submitting, answerFee });
  return keep(context, { ...submitting, answerFee });
}

function checkLimits({ store, block }: Context, { submission, params }: Submitting): void {
  const { parts, payments, deadline, sender } = submission;
  if (parts.length > params.partsMax) {
    const detail = `${parts.length} clusters, at most ${params.partsMax}`;
    throw new TxError(acrossRefusals.PARTS_INVALID, detail);
  }
  const long = parts.find(({ sealed }) => sealed.length > params.partBytesMax);
  if (long !== undefined) {
    const detail = `a part of ${long.sealed.length} bytes, at most ${params.partBytesMax}`;
    throw new TxError(acrossRefusals.PARTS_INVALID, detail);
  }
  if (payments.length > params.paymentsMax) {
    const detail = `${payments.length} payments, at most ${params.paymentsMax}`;
    throw new TxError(acrossRefusals.PAYMENTS_INVALID, detail);
  }
  const last = block.height + params.deadlineHeightsMax;
  if (deadline <= block.height || deadline > last) {
    const detail = `deadline ${deadline} is not within ${block.height + 1n} to ${last}`;
    throw new TxError(acrossRefusals.DEADLINE_INVALID, detail);
  }
  if (readWaitingOfAll(store) >= BigInt(params.waitingMax)) {
    throw new TxError(acrossRefusals.WAITING_TOO_MANY, `${params.waitingMax} of everybody`);
  }
  if (readWaitingOf(store, sender) >= BigInt(params.waitingOfSenderMax)) {
    const detail = `${params.waitingOfSenderMax} of this sender`;
    throw new TxError(acrossRefusals.WAITING_TOO_MANY, detail);
  }
}

function checkClusters({ store, block }: Context, { submission, services }: Submitting): void {
  for (const { operator } of submission.parts) {
    const text = block.addresses.operators.text(operator);
    const cluster = services.clusters.find(store, operator);
    if (cluster === undefined) throw new TxError(acrossRefusals.CLUSTER_UNKNOWN, text);
    if (!cluster.isAdmitted) {
      throw new TxError(acrossRefusals.CLUSTER_AWAY, `${text} is ${cluster.status}`);
    }
    if (cluster.agent === "") throw new TxError(acrossRefusals.CLUSTER_WITHOUT_AGENT, text);
  }
}

/** Applies the bank's send restrictions, since the coins leave the sender now. */
function checkPayments({ store, block }: Context, { submission, services }: Submitting): void {
  const { sender, payments, total } = submission;
  // A module could submit only through governance, so its parts would be in no transaction.
  for (const address of [sender, ...payments.map(({ to }) => to)]) {
    if (!services.isBlocked(address)) continue;
    const detail = `${block.addresses.text(address)} is a module's account`;
    throw new TxError(acrossRefusals.PAYMENTS_INVALID, detail);
  }
  const disabled = total.find(({ denom }) => !services.isSendEnabled(store, denom));
  if (disabled === undefined) return;
  const detail = `${disabled.denom} transfers are currently disabled`;
  throw new TxError(acrossRefusals.PAYMENTS_INVALID, detail);
}

function hold(context: Context, held: Submitting & { readonly answerFee: Coins }): void {
  const { submission, services, answerFee } = held;
  const { sender, parts, total } = submission;
  const count = BigInt(parts.length);
  const fees = answerFee.map(({ denom, amount }) => ({ denom, amount: amount * count }));
  const coins = addCoins(total, fees);
  if (coins.length > 0) services.coins.pay(context, { from: sender, to: acrossAccount, coins });
}

function keep(context: Context, kept: Submitting & { readonly answerFee: Coins }): bigint {
  const { store, block } = context;
  const { sender, parts, payments, deadline, hasShieldedPayment } = kept.submission;
  const { addresses } = block;
  const id = readLastId(store) + 1n;
  writeLastId(store, id);
  const record = {
    sender: addresses.text(sender),
    operators: parts.map(({ operator }) => addresses.operators.text(operator)),
    payments: payments.map(({ to, coins }) => ({
      to: addresses.text(to),
      amount: coins.map(coinToMessage),
    })),
    deadline,
    submittedHeight: block.height,
    answerFee: kept.answerFee.map(coinToMessage),
    hasShieldedPayment,
  };
  const answers = new Uint8Array(parts.length);
  const progress = { answers, outcome: outcome.waiting, decidedHeight: 0n };
  writeKept(store, { id, record, progress });
  writeParts(store, { id, sealed: parts.map(({ sealed }) => sealed) });
  writeDue(store, { height: deadline, id });
  changeWaiting(store, { sender, by: 1n });
  emitSubmit(context, { id, sender, deadline });
  return id;
}
