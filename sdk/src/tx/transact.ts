/** Signs messages with a program's account, sends them, and waits for their block. */
import { ChainError } from "@pyralog/chain/base";
import { ClientError, waitForTx, type FoundTx } from "#client";
import { refuseSecrets, type CallContext } from "#context";
import { loadCrypto, type StoredKey } from "#keys";
import { Account, type Prepared, type Work } from "./account.ts";
import { draftTx } from "./draft-tx.ts";
import { hashFromText } from "./hash-from-text.ts";
import { sendSigned, type SentTx } from "./send-signed.ts";

/** A transaction that is in a block. */
export interface Receipt {
  readonly hash: string;
  readonly height: number;
}

export type Confirming = Pick<Sending, "confirm">;

interface FeePreview {
  readonly fee: bigint;
  /** Of a private payment: the transactions that merge notes first. `fee` includes theirs. */
  readonly merges?: number;
}

export interface Sending {
  readonly from: Account;
  /** Public and permanent. */
  readonly memo?: string;
  /** Gets the highest fee before anything is signed. `false` ends the call: `REFUSED_BY_USER`. */
  readonly confirm?: ((preview: FeePreview) => boolean | Promise<boolean>) | undefined;
  /** With its unit. Defaults to `1000000000apyr`, which a node may find too low. */
  readonly gasPrice?: string;
  /** The account whose allowance pays the fee. */
  readonly feeGranter?: string;
  /** The account that acts, under its grant to `from`. */
  readonly onBehalfOf?: string;
}

const timeoutMs = 60_000;

/** Callers in plain JavaScript may pass any type. */
export function assertAccount(account: unknown): void {
  if (account instanceof Account) return;
  const message = "`from` is an account that `pyralog-network/keys` made";
  throw new ChainError({ code: "ACCOUNT_INVALID", message });
}

/** @throws ChainError `NOT_FINAL` if it may still take effect; after any other code it did not */
export async function transact(context: CallContext, work: Work & Sending): Promise<FoundTx> {
  const { fee, send } = await prepare(context, work);
  await assertConfirmed(work, fee[0]?.amount ?? 0n);
  return send();
}

export async function assertConfirmed({ confirm }: Confirming, fee: bigint): Promise<void> {
  if ((await confirm?.({ fee })) !== false) return;
  throw new ChainError({ code: "REFUSED_BY_USER", message: "nothing was signed or sent" });
}

/** Simulates and prices the transaction, so that a person can see the fee before signing. */
export async function prepare(
  context: CallContext,
  work: Work & { readonly from: Account },
): Promise<Prepared> {
  const key = Account.signerOf(work.from);
  if ("prepare" in key) return key.prepare(context, work);
  const chain = await context.chain();
  const plan = { ...work, from: publicKeyOf(work.from), chain };
  const { draft, accountNumber } = await draftTx(context, plan);
  const { secretKey } = key;
  const signer = { secretKey, chainId: chain.chainId, accountNumber, crypto: await loadCrypto() };
  const send = async (): Promise<FoundTx> =>
    awaitSent(context, await sendSigned(context, { draft, signer }));
  return { fee: draft.fee, send };
}

export async function awaitSent(context: CallContext, { hash, outcome }: SentTx): Promise<FoundTx> {
  if (outcome instanceof ClientError) throw outcome;
  return find(context, { hash, hasAnswered: true });
}

/** Waits for a transaction by the hash that Ethereum's wallets show, which begins with 0x. */
export function awaitEthereum(context: CallContext, hash: string): Promise<FoundTx> {
  return find(context, { hash, hasAnswered: true });
}

export async function findByHash(context: CallContext, text: string): Promise<FoundTx> {
  await refuseSecrets(context, { texts: [text], place: "hash" });
  const digits = hashFromText(text);
  const hash = /^0x/i.test(text) ? `0x${digits.toLowerCase()}` : digits;
  return find(context, { hash, hasAnswered: false });
}

export function receiptOf({ hash, height }: FoundTx): Receipt {
  return { hash, height: Number(height) };
}

/** Presents the account as a stored key, for the wallet's commands. */
export function publicKeyOf(account: Account): StoredKey {
  const { address, publicKey } = Account.keyOf(account);
  return { name: account.address, address, publicKey, dev: false };
}

async function find(
  { rpc }: CallContext,
  sent: { readonly hash: string; readonly hasAnswered: boolean },
): Promise<FoundTx> {
  const { hash } = sent;
  const found = await waitForTx(rpc, { ...sent, timeoutMs });
  if (found === undefined) {
    const message = `no block holds ${hash} yet: look with wait() before you pay again`;
    throw new ChainError({ code: "NOT_FINAL", message, facts: { hash } });
  }
  const { code, codespace, log, height } = found;
  if (code === 0) return found;
  throw new ChainError({
    code: "TX_FAILED",
    message: `the transaction failed in block ${height}, and only its fee is paid: ${log}`,
    facts: { hash, appCode: code, codespace },
  });
}
