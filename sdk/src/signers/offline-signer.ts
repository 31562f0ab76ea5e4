/** CosmJS's `OfflineSigner`, in direct mode, or in amino JSON for a hardware wallet. */
import { equalBytes } from "@pyralog/chain/base";
import { signMode } from "@pyralog/chain/codec";
import { bytesFromBech32, secp256k1Address } from "@pyralog/chain/crypto";
import { authInfoBytesOf, bodyBytesOf, fetchAccount, type FoundTx, type TxDraft } from "#client";
import type { CallContext } from "#context";
import { sleep } from "#platform";
import {
  Account,
  awaitSent,
  draftTx,
  sendWithRetry,
  type ExternalSigner,
  type Prepared,
  type Work,
} from "#tx";
import type { AminoSigner, Signing } from "./amino.ts";
import { txFromSigned, type Signed } from "./signed-tx.ts";
import { refusedBy, unsupported } from "./signer-error.ts";

interface SignDoc {
  bodyBytes: Uint8Array;
  authInfoBytes: Uint8Array;
  chainId: string;
  accountNumber: bigint;
}

export interface DirectSigner {
  /** A wallet may change the fee, so it returns what it has signed. */
  signDirect(address: string, doc: SignDoc): Promise<Signed>;
}

interface SignerKey {
  readonly address: string;
  readonly pubkey: Uint8Array;
}

export type OfflineSigner = (DirectSigner | AminoSigner) & {
  getAccounts(): Promise<readonly SignerKey[]>;
};

const settleTriesMax = 25;
const settlePauseMs = 200;

/**
 * @param address one of the signer's accounts; by default its first
 * @throws Error with the code `SIGNER_UNSUPPORTED` or `SIGNER_REFUSED`
 */
export async function accountFromSigner(signer: OfflineSigner, address?: string): Promise<Account> {
  if (typeof signer?.getAccounts !== "function") {
    throw unsupported("this is no OfflineSigner: it lacks getAccounts()");
  }
  const keys = await signer.getAccounts().catch(refusedBy);
  const key = keys.find((each) => address === undefined || each.address === address);
  if (key === undefined) throw unsupported("the signer has no such account");
  if (key.pubkey.length !== 33) throw unsupported("the account's key must be secp256k1");
  return new Account(new CosmosSigner(signer, key));
}

/**
 * Such a wallet signs deterministically, so two equal payments with one sequence would be one
 * transaction with two receipts. Each transaction therefore waits for the one before it.
 */
class CosmosSigner implements ExternalSigner {
  readonly address: Uint8Array;
  readonly #signer: OfflineSigner;
  readonly #key: SignerKey;
  #last: Promise<unknown> = Promise.resolve();

  constructor(signer: OfflineSigner, key: SignerKey) {
    this.address = bytesFromBech32(key.address).bytes;
    this.#signer = signer;
    this.#key = key;
  }

  async prepare(context: CallContext, work: Work): Promise<Prepared> {
    const { address } = this;
    const chain = await context.chain();
    const publicKey = Uint8Array.from(this.#key.pubkey);
    // Wallets disagree on the name of Ethereum's algorithm, but the address tells.
    const isCosmos = equalBytes(address, secp256k1Address(publicKey));
    const keyType = isCosmos ? "/cosmos.crypto.secp256k1.PubKey" : undefined;
    const from = { name: this.#key.address, address, publicKey, keyType };
    const { draft, accountNumber } = await draftTx(context, { ...work, from, chain });
    const signing = { address: this.#key.address, chain, accountNumber };
    const send = (): Promise<FoundTx> => {
      const result = this.#last.then(() => this.#send(context, { draft, signing }));
      this.#last = Promise.allSettled([result]);
      return result;
    };
    return { fee: draft.fee, send };
  }

  async #send(
    context: CallContext,
    { draft, signing }: { readonly draft: TxDraft; readonly signing: Signing },
  ): Promise<FoundTx> {
    const { address } = context.spelled(this.address, signing.chain.prefix);
    const next = async (): Promise<bigint> =>
      (await fetchAccount(context.rpc, address))?.sequence ?? 0n;
    const sent = await sendWithRetry(context, {
      sequence: await next(),
      sign: ({ sequence }) => this.#sign({ ...draft, sequence }, signing),
    });
    const found = await awaitSent(context, sent);
    // A node shows a transaction a little before its sequence. A failed query fails no payment.
    for (let tries = 0; tries < settleTriesMax; tries++) {
      if ((await next().catch(() => 0n)) > sent.sequence) break;
      await sleep(settlePauseMs);
    }
    return found;
  }

  async #sign(draft: TxDraft, signing: Signing): Promise<Uint8Array> {
    const signer = this.#signer;
    const answer =
      "signDirect" in signer
        ? await signDirect(signer, { draft, signing })
        : await (await import("./amino.ts")).signAmino(signer, { draft, signing });
    return txFromSigned(answer, draft);
  }
}

function signDirect(
  signer: DirectSigner,
  { draft, signing }: { readonly draft: TxDraft; readonly signing: Signing },
): ReturnType<DirectSigner["signDirect"]> {
  const { address, chain, accountNumber } = signing;
  const bytes = {
    bodyBytes: bodyBytesOf(draft),
    authInfoBytes: authInfoBytesOf(draft, signMode.direct),
  };
  const doc = { ...bytes, chainId: chain.chainId, accountNumber };
  return signer.signDirect(address, doc).catch(refusedBy);
}
