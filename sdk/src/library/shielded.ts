/** Private payments for programs, by the steps of `pyralog shield`. */
import { ChainError, defined } from "@pyralog/chain/base";
import {
  addressFromText,
  addressOf,
  keysFromSecret,
  textFromAddress,
  textFromViewingKey,
  viewingKeyFromText,
} from "@pyralog/circuits/notes";
import { fetchBalances, type FoundTx, type Rpc } from "#client";
import { cacheDirectoryOf, sleep } from "#platform";
import {
  Account,
  assertAccount,
  assertHolds,
  priceOf,
  receiptOf,
  refuseGranters,
  refuseLostRecipient,
  transact,
  withReserve,
} from "#tx";
import { contextOf, partyOf, refuseSecrets, type CallContext, type Prover } from "#context";
import * as shield from "#shield";
import { loadNoteCipher } from "#keys";
import { assertAmount, pyr } from "#text";
import type {
  Payment,
  PurchaseOutcome,
  Receipt,
  ShieldedAccount,
  ShieldedOptions,
  ShieldedPurchase,
  ShieldedView,
} from "./types.ts";

interface Owner {
  readonly context: CallContext;
  readonly account: Account;
  readonly person: shield.ShieldedPerson;
}

type Outgoing = Pick<Payment, "to" | "amount" | "memo" | "confirm">;

/** Callers in plain JavaScript may name a granter in any call. */
type Asked = Pick<Payment, "confirm" | "feeGranter" | "onBehalfOf">;

/** Besides its proof. A deposit cannot be simulated before it is proved. */
const depositGasMax = 500_000n;
const syncTriesMax = 50;
const syncPauseMs = 200;

interface Options extends ShieldedOptions {
  readonly rpc: Rpc;
  readonly prover?: Prover | undefined;
}

type InTurn = <Value>(work: () => Promise<Value>) => Promise<Value>;

export async function openShielded(holder: Account, options: Options): Promise<ShieldedAccount> {
  const { payer: account = holder } = options;
  assertAccount(account);
  const chain = await contextOf(options.rpc).chain();
  const [keys, cipher] = [keysFromSecret(Account.keyOf(holder).secretKey), await loadNoteCipher()];
  const person = { chain, name: holder.address, keys, cipher, reader: { key: keys, cipher } };
  const ownerWith = (asked: Asked = {}, memo?: string): Owner => {
    refuseGranters({ options: asked });
    return { account, person, context: contextFor(options, memo) };
  };
  const inTurn = createTurns();
  return {
    ...viewOf(person.reader, { options, inTurn }),
    address: textFromAddress(addressOf(keys, cipher), chain.prefix),
    viewingKey: () => textFromViewingKey(keys, chain.prefix),
    maxPayment: () => inTurn(() => maxPayment(ownerWith())),
    sendAcross: (purchase) => inTurn(() => buy(ownerWith(purchase), purchase)),
    maxDeposit: () => maxDeposit(ownerWith()),
    waitAcross: async (hash) => (await import("./purchase.ts")).waitPurchase(ownerWith(), hash),
    deposit: (amount, asked) => inTurn(() => deposit(ownerWith(asked), { ...asked, amount })),
    pay: (payment) => inTurn(() => pay(ownerWith(payment, payment.memo), payment)),
    withdraw: (payment) => inTurn(() => withdraw(ownerWith(payment, payment.memo), payment)),
  };
}

export async function openView(viewingKey: string, options: Options): Promise<ShieldedView> {
  const { prefix } = await contextOf(options.rpc).chain();
  const reader = { key: viewingKeyFromText(viewingKey, prefix), cipher: await loadNoteCipher() };
  return viewOf(reader, { options, inTurn: createTurns() });
}

function viewOf(
  reader: shield.Reader,
  { options, inTurn }: { readonly options: Options; readonly inTurn: InTurn },
): ShieldedView {
  const holdings = async (): Promise<shield.Holdings> =>
    shield.holdingsOf(await inTurn(() => shield.syncScan(contextFor(options), reader)));
  return {
    balance: async () => (await holdings()).free,
    reserved: async () => (await holdings()).reserved,
    history: () => inTurn(() => shield.historyOf(contextFor(options), reader)),
    receipt: async (number) =>
      (await inTurn(() => shield.createReceipt(contextFor(options), { reader, number }))).receipt,
  };
}

function contextFor(options: Options, memo?: string): CallContext {
  const { rpc, prover, provingKey, provingFiles, gasPrice, onProgress: progress } = options;
  const cacheDirectory = cacheDirectoryOf(options.cacheDirectory);
  const say = (stage: string): void => progress?.({ stage, done: 0 });
  const flags = { provingFiles };
  return contextOf(rpc, {
    memo,
    prover,
    cacheDirectory,
    provingKey,
    flags,
    gasPrice,
    progress,
    say,
  });
}

function createTurns(): InTurn {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = Promise.allSettled([result]);
    return result;
  };
}

async function maxPayment({ context, person }: Owner): Promise<bigint> {
  const synced = await shield.syncScan(context, person.reader);
  const fee = priceOf(context, person.chain).amount * synced.pool.gas;
  return shield.amountMaxOf(shield.holdingsOf(synced).notes, fee);
}

async function maxDeposit({ context, account, person }: Owner): Promise<bigint> {
  const { address } = context.spelled(Account.bytesOf(account), person.chain.prefix);
  const [coins, pool] = await Promise.all([
    fetchBalances(context.rpc, address),
    shield.openPool(context),
  ]);
  const balance = coins.find(({ denom }) => denom === pyr.base)?.amount ?? 0n;
  const fee = priceOf(context, person.chain).amount * withReserve(pool.gas + depositGasMax);
  return balance > fee ? balance - fee : 0n;
}

async function buy(owner: Owner, purchase: ShieldedPurchase): Promise<PurchaseOutcome> {
  assertPositive(purchase.amount);
  return (await import("./purchase.ts")).sendPurchase(owner, purchase);
}

async function deposit(
  owner: Owner,
  asked: Pick<Outgoing, "amount" | "confirm">,
): Promise<Receipt> {
  const { context, account, person } = owner;
  const { amount } = asked;
  assertPositive(amount);
  const from = { name: account.address, address: Account.bytesOf(account) };
  const spent = [{ denom: pyr.base, amount }];
  await assertHolds(context, { chain: person.chain, from, spent });
  const message = await shield.proveDeposit(context, { person, depositor: from.address, amount });
  return settled(
    owner,
    await transact(context, { ...asked, from: account, messages: [message], spent }),
  );
}

async function pay(owner: Owner, { to, amount, confirm }: Outgoing): Promise<Receipt> {
  const { context, person } = owner;
  assertPositive(amount);
  await refuseSecrets(context, { texts: [to], place: "argument" });
  const memo = await shield.memoOf(context);
  const made = { to: addressFromText(to, person.chain.prefix), amount, memo };
  return spend(owner, { amount, confirm, made, withdrawal: undefined });
}

async function withdraw(owner: Owner, { to, amount, confirm }: Outgoing): Promise<Receipt> {
  const { context } = owner;
  const { chain } = owner.person;
  assertPositive(amount);
  const party = await partyOf(context, { address: to, prefix: chain.prefix });
  await refuseLostRecipient(context, { to: party, chain });
  const withdrawal = { to: party.address, amount, memo: await shield.memoOf(context) };
  return spend(owner, { amount, confirm, made: undefined, withdrawal });
}

async function spend(
  owner: Owner,
  outgoing: Pick<shield.Payment, "amount" | "made" | "withdrawal"> & {
    readonly confirm: Outgoing["confirm"];
  },
): Promise<Receipt> {
  const { context, person } = owner;
  const synced = await shield.syncScan(context, person.reader);
  const payment = { ...outgoing, denom: pyr.base, doing: [], shown: "" };
  const plan = shield.planFor(context, { person, payment, synced });
  const merges = shield.stepsOf(plan.chosen) - 1;
  const fee = plan.fee * BigInt(merges + 1);
  if ((await outgoing.confirm?.({ fee, merges })) === false) {
    throw new ChainError({ code: "REFUSED_BY_USER", message: "nothing was proved or sent" });
  }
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
