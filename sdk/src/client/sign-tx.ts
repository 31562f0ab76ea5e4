/** Builds and signs Cosmos transactions (SIGN_MODE_DIRECT). */
import { keccak256, sha256, type Crypto } from "@pyralog/chain/crypto";
import { hexFromBytes } from "@pyralog/chain/base";
import {
  authInfoWire,
  keyWire,
  msgSendWire,
  signDocWire,
  signMode,
  txBodyWire,
  txRawWire,
  type Any,
} from "@pyralog/chain/codec";
import type { Coin } from "./queries/fetch-balances.ts";

export interface TxDraft {
  readonly messages: readonly Any[];
  readonly memo: string;
  readonly fee: readonly Coin[];
  readonly gasLimit: bigint;
  /** The account whose allowance pays the fee. */
  readonly feeGranter?: string | undefined;
  /** Set if `messages` is one `MsgExec` of this account's messages. */
  readonly onBehalfOf?: string | undefined;
  readonly sequence: bigint;
  /** Compressed, 33 bytes. */
  readonly publicKey: Uint8Array;
  /** The key's type URL; by default that of a key with an Ethereum address. */
  readonly keyType?: string | undefined;
}

export interface Signer {
  readonly secretKey: Uint8Array;
  readonly chainId: string;
  readonly accountNumber: bigint;
  readonly crypto: Crypto;
  /** 32 random bytes, so that identical payments get different hashes and are not confused. */
  readonly entropy?: Uint8Array;
}

const keyType = "/cosmos.evm.crypto.v1.ethsecp256k1.PubKey";

/** The bytes of a `TxRaw`, ready to be sent. */
export function signTx(draft: TxDraft, signer: Signer): Uint8Array {
  const bodyBytes = bodyBytesOf(draft);
  const authInfoBytes = authInfoBytesOf(draft, signMode.direct);
  const { chainId, accountNumber, secretKey, crypto, entropy } = signer;
  const signBytes = signDocWire.encode({ bodyBytes, authInfoBytes, chainId, accountNumber });
  const digest = keccak256(signBytes);
  const signature = crypto.signSecp256k1Digest({ secretKey, digest, entropy });
  return txRawWire.encode({ bodyBytes, authInfoBytes, signatures: [signature] });
}

/** Encodes the transaction with one empty signature, for gas estimation. */
export function simulatedTx(draft: TxDraft): Uint8Array {
  return txRawWire.encode({
    bodyBytes: bodyBytesOf(draft),
    authInfoBytes: authInfoBytesOf(draft, signMode.unspecified),
    signatures: [new Uint8Array(0)],
  });
}

/** Upper-case hex of sha256, as explorers and CosmJS write it. */
export function txHashOf(tx: Uint8Array): string {
  return hexFromBytes(sha256(tx)).toUpperCase();
}

export function sendMessage(send: {
  readonly from: string;
  readonly to: string;
  readonly amount: readonly Coin[];
}): Any {
  const value = msgSendWire.encode({
    fromAddress: send.from,
    toAddress: send.to,
    amount: coinsToWire(send.amount),
  });
  return { typeUrl: "/cosmos.bank.v1beta1.MsgSend", value };
}

export function bodyBytesOf(draft: TxDraft): Uint8Array {
  return txBodyWire.encode({
    ...txBodyWire.empty(),
    messages: draft.messages,
    memo: draft.memo,
  });
}

export function authInfoBytesOf(draft: TxDraft, mode: number): Uint8Array {
  const publicKey = {
    typeUrl: draft.keyType ?? keyType,
    value: keyWire.encode({ key: draft.publicKey }),
  };
  return authInfoWire.encode({
    signerInfos: [
      {
        publicKey,
        modeInfo: { single: { mode }, multi: undefined },
        sequence: draft.sequence,
      },
    ],
    fee: {
      amount: coinsToWire(draft.fee),
      gasLimit: draft.gasLimit,
      payer: "",
      granter: draft.feeGranter ?? "",
    },
    tip: undefined,
  });
}

function coinsToWire(
  coins: readonly Coin[],
): readonly { readonly denom: string; readonly amount: string }[] {
  return coins.map(({ denom, amount }) => ({ denom, amount: amount.toString() }));
}
