import { bytesFromText, concatBytes, defined } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { sha256, type Crypto } from "@pyralog/chain/crypto";
import { acrossWires, bindingOf } from "@pyralog/chain/modules";
import {
  bytesFromAddress,
  bytesFromField,
  memoForCluster,
  type ShieldedAddress,
} from "@pyralog/circuits/notes";
import { createSubmission, type Asked, type Reader, type Submission } from "#across";
import { ClientError, fetchReservations, fetchStatus } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import { randomBytes } from "#platform";
import * as shield from "#shield";

interface Order extends Omit<Asked, "disclosed"> {
  readonly person: shield.ShieldedPerson;
  readonly to: ShieldedAddress;
  readonly amount: bigint;
  /** The cluster that learns the payee and the amount; by default that of the first part. */
  readonly paidCluster: string | undefined;
}

export interface Purchase {
  readonly order: Order;
  readonly submission: Submission;
  readonly plan: shield.Plan;
  readonly synced: shield.Synced;
}

/** A seller withholds values near the deadline, and refuses one that is closer than 20 blocks. */
const readingHeightsMin = 30n;

/** @throws CommandError `USAGE`, `POOL_CLOSED`, `FUNDS_INSUFFICIENT` */
export async function planPurchase(context: CallContext, order: Order): Promise<Purchase> {
  const { person, to, amount, parts, chain } = order;
  const cluster = order.paidCluster ?? parts[0]?.cluster;
  if (cluster === undefined) throw usage("a transaction has at least one part");
  if (order.replyKey.length > 0 && order.heights < readingHeightsMin) {
    throw usage(`a paid read needs a deadline of at least ${readingHeightsMin} blocks`);
  }
  const synced = await shield.syncScan(context, person.reader);
  await assertUpgraded(context);
  const ephemeralSecret = randomBytes(32);
  const disclosure = { payee: bytesFromAddress(to), ephemeralSecret };
  // The scan may have taken many blocks.
  const now = { ...chain, height: (await fetchStatus(context.rpc)).height };
  const disclosed = { cluster, disclosure };
  const submission = await createSubmission(context, { ...order, chain: now, disclosed });
  const memo = memoForCluster(defined(submission.paid, "one cluster is paid").operator);
  const payment = {
    amount,
    denom: chain.denominations[0]?.base ?? "apyr",
    made: { to, amount, memo, ephemeralSecret },
    isAcross: true,
    withdrawal: undefined,
    doing: [],
    shown: "",
  };
  return { order, submission, synced, plan: shield.planFor(context, { person, payment, synced }) };
}

async function assertUpgraded({ rpc }: CallContext): Promise<void> {
  try {
    await fetchReservations(rpc);
  } catch (cause) {
    if (!(cause instanceof ClientError && cause.message.includes("unknown query"))) throw cause;
    const message =
      "this chain takes no shielded payment across clusters before the upgrade `recovery`";
    throw new CommandError({ code: "POOL_CLOSED", message, cause });
  }
}

/** A message to estimate the gas with. */
export function decoyOf({ submission, synced }: Purchase): Any {
  return anyOf({ ...submission.message, shieldedPayment: shield.decoyPayment(synced) });
}

/** Merges notes if two are not enough, and returns the message to sign. Its deadline starts now. */
export async function provePurchase(context: CallContext, purchase: Purchase): Promise<Any> {
  const { order, submission, plan, synced } = purchase;
  const { person, sender, heights } = order;
  const { message } = submission;
  const shieldedPayment = await shield.provePayment(context, {
    person,
    ready: await shield.mergeAll(context, { plan, person, synced }).catch(shield.explainMerge),
    made: defined(plan.made, "a purchase makes a note"),
    sender,
    binding: bindingOf(message),
  });
  const { height } = await fetchStatus(context.rpc);
  return anyOf({ ...message, deadline: height + heights, shieldedPayment });
}

function anyOf(message: acrossWires.MsgSubmitShielded): Any {
  const { submitShieldedWire: wire } = acrossWires;
  return { typeUrl: `/${wire.name}`, value: wire.encode(message) };
}

/** The key derives from the buyer's, so that values that were paid for outlive this process. */
export function readerOf({ keys, chain }: shield.ShieldedPerson, crypto: Crypto): Reader {
  const secret = concatBytes([
    bytesFromText("pyralog across reply key"),
    bytesFromField(keys.spendKey),
  ]);
  return { crypto, chainId: chain.chainId, secretKey: sha256(secret) };
}
