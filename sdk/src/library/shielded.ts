/** Private payments for programs, by the steps of `pyralog shield`. */
import { ChainError, defined } from "@pyralog/chain/base";
import {
  addressFromText,
  addressOf,
  keysFromSecret,
  textFromAddress,
} from "@pyralog/circuits/notes";
import type { FoundTx, Rpc } from "#client";
import { cacheDirectoryOf, sleep } from "#platform";
import { Account, assertHolds, publicKeyOf, receiptOf, refuseLostRecipient, transact } from "#tx";
import { contextOf, partyOf, refuseSecrets, type CallContext, type Prover } from "#context";
import * as shield from "#shield";
import { loadNoteCipher } from "#keys";
import { assertAmount, pyr } from "#text";
import type {
  Payment,
  PurchaseOutcome,
  Receipt,
  ShieldedAccount,
  ShieldedPurchase,
} from "./types.ts";

interface Owner {
  readonly context: CallContext;
  readonly account: Account;
  readonly person: shield.ShieldedPerson;
}

type Outgoing = Pick<Payment, "to" | "amount" | "memo">;

const syncTriesMax = 50;
const syncPauseMs = 200;

export async function openShielded(
  account: Account,
  options: {
    readonly rpc: Rpc;
    readonly prover: Prover | undefined;
    readonly cacheDirectory: string | undefined;
    readonly provingKey: string | undefined;
  },
): Promise<ShieldedAccount> {
  const { rpc, prover, provingKey } = options;
  const cacheDirectory = cacheDirectoryOf(options.cacheDirectory);
  const chain = await contextOf(rpc).chain();
  const [keys, cipher] = [keysFromSecret(Account.keyOf(account).secretKey), await loadNoteCipher()];
  const person = { chain, name: account.address, keys, cipher, reader: { key: keys, cipher } };
  const ownerWith = (memo?: string): Owner => {
    return {
      account,
      person,
      context: contextOf(rpc, { memo, prover, cacheDirectory, provingKey }),
    };
  };
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <Value>(work: () => Promise<Value>): Promise<Value> => {
    const result = last.then(work);
    last = Promise.allSettled([result]);
    return result;
  };
  return {
    address: textFromAddress(addressOf(keys, cipher), chain.prefix),
    balance: () => inTurn(async () => (await holdings(ownerWith())).free),
    reserved: () => inTurn(async () => (await holdings(ownerWith())).reserved),
    sendAcross: (purchase) => inTurn(() => buy(ownerWith(), purchase)),
    waitAcross: async (hash) => (await import("./purchase.ts")).waitPurchase(ownerWith(), hash),
    deposit: (amount) => inTurn(() => deposit(ownerWith(), amount)),
    pay: (payment) => inTurn(() => pay(ownerWith(payment.memo), payment)),
    withdraw: (payment) => inTurn(() => withdraw(ownerWith(payment.memo), payment)),
  };
}

async function holdings({ context, person }: Owner): Promise<shield.Holdings> {
  return shield.holdingsOf(await shield.syncScan(context, person.reader));
}

async function buy(owner: Owner, purchase: ShieldedPurchase): Promise<PurchaseOutcome> {
  assertPositive(purchase.amount);
  return (await import("./purchase.ts")).sendPurchase(owner, purchase);
}

async function deposit(owner: Owner, amount: bigint): Promise<Receipt> {
  const { context, account, person } = owner;
  assertPositive(amount);
  const from = publicKeyOf(account);
  const spent = [{ denom: pyr.base, amount }];
  await assertHolds(context, { chain: person.chain, from, spent });
  const message = await shield.proveDeposit(context, { person, depositor: from.address, amount });
  return settled(owner, await transact(context, { from: account, messages: [message], spent }));
}

async function pay(owner: Owner, { to, amount }: Outgoing): Promise<Receipt> {
  const { context, person } = owner;
  assertPositive(amount);
  await refuseSecrets(context, { texts: [to], place: "argument" });
  const memo = await shield.memoOf(context);
  const made = { to: addressFromText(to, person.chain.prefix), amount, memo };
  return spend(owner, { amount, made, withdrawal: undefined });
}

async function withdraw(owner: Owner, { to, amount }: Outgoing): Promise<Receipt> {
  const { context } = owner;
  const { chain } = owner.person;
  assertPositive(amount);
  const party = await partyOf(context, { address: to, prefix: chain.prefix });
  await refuseLostRecipient(context, { to: party, chain });
  const withdrawal = { to: party.address, amount, memo: await shield.memoOf(context) };
  return spend(owner, { amount, made: undefined, withdrawal });
}

async function spend(
  owner: Owner,
  outgoing: Pick<shield.Payment, "amount" | "made" | "withdrawal">,
): Promise<Receipt> {
  const { context, person } = owner;
  const synced = await shield.syncScan(context, person.reader);
  const payment = { ...outgoing, denom: pyr.base, doing: [], shown: "" };
  const plan = shield.planFor(context, { person, payment, synced });
  const ready = await shield.mergeAll(context, { plan, person, synced }).catch(shield.explainMerge);
  const { found } = await shield.sendPlanned(context, { plan, person, ready });
  return settled(owner, defined(found, "a program waits for the block"));
}

/** A node shows a transaction a little before its notes, which the next call may want to spend. */
async function settled({ context, person }: Owner, found: FoundTx): Promise<Receipt> {
  for (let tries = 0; tries < syncTriesMax; tries++) {
    // The transfer is final, so a failed scan must not look like a failed payment.
    const [synced] = await Promise.allSettled([shield.syncScan(context, person.reader)]);
    if (synced.status === "rejected" || synced.value.scan.height >= found.height) break;
    await sleep(syncPauseMs);
  }
  return receiptOf(found);
}

function assertPositive(amount: bigint): void {
  assertAmount(amount);
  if (amount > 0n) return;
  throw new ChainError({ code: "AMOUNT_INVALID", message: "a private amount is above zero" });
}
