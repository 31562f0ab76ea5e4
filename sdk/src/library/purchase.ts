/** `pyralog data across --pay-shielded` for programs. */
import { addressFromText } from "@pyralog/circuits/notes";
import { feesOf, readsIn, stepsFromText, txnFromSteps } from "#across";
import { refuseSecrets, type CallContext } from "#context";
import { loadCrypto } from "#keys";
import { decoyOf, planPurchase, provePurchase, readerOf } from "#purchase";
import { stepsOf, type ShieldedPerson } from "#shield";
import { Account, assertConfirmed, prepare, transact } from "#tx";
import { findOutcome, heightsOf, namesOf, outcomeOf, type Concluded } from "./across.ts";
import type { PurchaseOutcome, ShieldedPurchase } from "./types.ts";

interface Buyer {
  readonly context: CallContext;
  readonly account: Account;
  readonly person: ShieldedPerson;
}

export async function sendPurchase(
  buyer: Buyer,
  request: ShieldedPurchase,
): Promise<PurchaseOutcome> {
  const { context, account, person } = buyer;
  const { chain } = person;
  await refuseSecrets(context, { texts: [request.to], place: "argument" });
  const parts = request.parts.map(({ cluster, steps }) => ({
    cluster,
    txn: txnFromSteps(stepsFromText(steps)),
  }));
  const isReading = parts.some(({ txn }) => txn.success.some(({ requestRange }) => requestRange));
  const [crypto, heights] = [await loadCrypto(), heightsOf(request)];
  const { secretKey } = readerOf(person, crypto);
  const purchase = await planPurchase(context, {
    chain,
    person,
    sender: Account.bytesOf(account),
    parts,
    payments: [],
    to: addressFromText(request.to, chain.prefix),
    amount: request.amount,
    paidCluster: request.paidCluster,
    heights,
    replyKey: isReading ? crypto.x25519PublicKey(secretKey) : new Uint8Array(0),
    crypto,
  });
  const { submission } = purchase;
  const spent = await feesOf(context, submission);
  // What the chain would refuse shows before any merge is paid for.
  const { fee } = await prepare(context, { from: account, messages: [decoyOf(purchase)], spent });
  const mergeFees = purchase.plan.fee * BigInt(stepsOf(purchase.plan.chosen) - 1);
  await assertConfirmed(request, (fee[0]?.amount ?? 0n) + mergeFees);
  const messages = [await provePurchase(context, purchase)];
  const found = await transact(context, { from: account, messages, spent });
  const names = namesOf(submission.clusters);
  return withReads(await outcomeOf(context, { found, names, heights }), person);
}

export async function waitPurchase(
  { context, person }: Buyer,
  hash: string,
): Promise<PurchaseOutcome> {
  return withReads(await findOutcome(context, hash), person);
}

async function withReads(
  { told, decided, names }: Concluded,
  person: ShieldedPerson,
): Promise<PurchaseOutcome> {
  const reads = readsIn(decided, readerOf(person, await loadCrypto())).map(
    ({ operator, ...read }) => ({ cluster: names.get(operator) ?? operator, ...read }),
  );
  return { ...told, reads };
}
