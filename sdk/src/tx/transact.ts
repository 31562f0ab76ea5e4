/** Signs messages with a program's account, sends them, and waits for their block. */
import { ChainError } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { ClientError, waitForTx, type Coin, type FoundTx } from "#client";
import { draftTx } from "./draft-tx.ts";
import { hashFromText } from "./hash-from-text.ts";
import { sendSigned } from "./send-signed.ts";
import { refuseSecrets, type CallContext } from "#context";
import { loadCrypto, type StoredKey } from "#keys";
import { Account } from "./account.ts";

/** A transaction that is in a block. */
export interface Receipt {
  readonly hash: string;
  readonly height: number;
}

const timeoutMs = 60_000;

/** Callers in plain JavaScript may pass any type. */
export function assertAccount(account: unknown): void {
  if (account instanceof Account) return;
  const message = "`from` is an account that `pyralog-network/keys` made";
  throw new ChainError({ code: "ACCOUNT_INVALID", message });
}

/** @throws ChainError `NOT_FINAL` if it may still take effect; after any other code it did not */
export async function transact(
  context: CallContext,
  work: {
    readonly from: Account;
    readonly messages: readonly Any[];
    readonly spent: readonly Coin[];
  },
): Promise<FoundTx> {
  const { from, messages, spent } = work;
  const chain = await context.chain();
  const plan = { from: publicKeyOf(from), chain, messages, spent };
  const { draft, accountNumber } = await draftTx(context, plan);
  const { secretKey } = Account.keyOf(from);
  const signer = { secretKey, chainId: chain.chainId, accountNumber, crypto: await loadCrypto() };
  const { hash, outcome } = await sendSigned(context, { draft, signer });
  if (outcome instanceof ClientError) throw outcome;
  return find(context, { hash, hasAnswered: true });
}

export async function findByHash(context: CallContext, hash: string): Promise<FoundTx> {
  await refuseSecrets(context, { texts: [hash], place: "hash" });
  return find(context, { hash: hashFromText(hash), hasAnswered: false });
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
