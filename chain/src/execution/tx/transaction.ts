/**
 * Decodes a transaction, runs its messages' stateless checks and finds its signers. ADR-027's
 * strict rules for TxRaw apply to body and auth info too, so that all wallets read the bytes alike.
 * Only non-critical body fields (numbers with bit 11 set) may be unknown (ADR-020).
 */
import { ChainError, equalBytes, latin1FromBytes } from "#base";
import {
  anyWire,
  authInfoWire,
  CodecError,
  Reader,
  txBodyWire,
  txRawWire,
  type AuthInfo,
  type CoinMessage,
  type ModeInfo,
  type TxBody,
} from "#codec";
import type { Crypto } from "#crypto";
import type { Address } from "#types";
import type { Addresses } from "../module/addresses.ts";
import { someCoinsFromMessage, type Coins } from "../module/coins.ts";
import { admissionOf } from "./lone-message.ts";
import { limits } from "../limits.ts";
import { bindMessages, type MessageTypes } from "../module/handler-context.ts";
import type { BoundMessage } from "../module/context.ts";
import { refusals, TxError } from "../module/refusals.ts";
import { Signer } from "./signer.ts";
import { transactionOf } from "./formed-transaction.ts";
import type { TransactionForm } from "./transaction-form.ts";
import type { Fee, Transaction } from "./admission.ts";

export interface TransactionDecoder extends MessageTypes {
  readonly crypto: Crypto;
  readonly forms?: readonly TransactionForm[];
}

const rules = { strict: true, depthMax: limits.depthMax, itemsMax: limits.itemsMax } as const;
const nothingUnknown = { ...rules, unknown: "reject" } as const;
const signersRules = { ...nothingUnknown, depthMax: limits.signersDepthMax } as const;

/** @throws TxError: `TX_DECODE`, or what the stateless checks refuse. */
export function decodeTransaction(bytes: Uint8Array, decoder: TransactionDecoder): Transaction {
  if (bytes.length === 0) throw new TxError(refusals.TX_DECODE, "tx bytes are empty");
  if (bytes.length > limits.txBytesMax) {
    throw new TxError(refusals.TX_TOO_LARGE, `${bytes.length} bytes, at most ${limits.txBytesMax}`);
  }
  const [first = 0] = bytes;
  const form = decoder.forms?.find(({ begins }) => begins(first));
  if (form !== undefined) return transactionOf(bytes, form.decode(bytes));
  return decodedOr(() => decodeParts(bytes, decoder));
}

/** Malformed bytes are `TX_DECODE`, wherever in the transaction they are. */
function decodedOr(decode: () => Transaction): Transaction {
  try {
    return decode();
  } catch (error) {
    if (error instanceof CodecError) throw new TxError(refusals.TX_DECODE, codecText(error));
    throw error;
  }
}

function codecText(error: CodecError): string {
  return error.code === "NESTING_TOO_DEEP" ? "recursion limit exceeded" : error.message;
}

function decodeParts(bytes: Uint8Array, decoder: TransactionDecoder): Transaction {
  const raw = txRawWire.decode(bytes, nothingUnknown);
  const { body, hasUnknown } = decodeBody(raw.bodyBytes);
  const authInfo = authInfoWire.decode(raw.authInfoBytes, signersRules);
  if (authInfo.signerInfos.length > limits.signersMax) {
    throw new TxError(refusals.TX_DECODE, `more than ${limits.signersMax} signers`);
  }
  for (const { modeInfo } of authInfo.signerInfos) refuseTwoModes(modeInfo);
  const messages = bindMessages(body.messages, decoder);
  const signers = signersOf(messages);
  const fee = feeOf(authInfo, { signers, addresses: decoder.addresses });
  const allSigners = signers.some((signer) => equalBytes(signer, fee.payer))
    ? signers
    : [...signers, fee.payer];
  if (allSigners.length > limits.signersMax) {
    throw new TxError(refusals.TX_DECODE, `more than ${limits.signersMax} signers`);
  }
  return {
    bytes,
    signatures: raw.signatures,
    messages,
    memo: body.memo,
    timeoutHeight: body.timeoutHeight,
    fee,
    signers: allSigners,
    signerInfos: authInfo.signerInfos.map((info) => new Signer(info, decoder.crypto)),
    extensionOptions: body.extensionOptions.length,
    admission: admissionOf(messages),
    formed: undefined,
    isBeyondAmino: hasUnknown || body.nonCriticalExtensionOptions.length > 0,
  };
}

/**
 * Rejects a mode that is both single and multi, at any depth. Amino JSON does not sign modes, so
 * anyone could pad the unused one until the transaction runs out of gas.
 */
function refuseTwoModes(modeInfo: ModeInfo | undefined): void {
  if (modeInfo?.multi === undefined) return;
  if (modeInfo.single !== undefined) {
    throw new TxError(refusals.TX_DECODE, "a signature's mode is both single and multi");
  }
  for (const member of modeInfo.multi.modeInfos) refuseTwoModes(member);
}

function decodeBody(bytes: Uint8Array): { readonly body: TxBody; readonly hasUnknown: boolean } {
  try {
    const body = txBodyWire.decode(bytes, nothingUnknown);
    return { body: known(body), hasUnknown: false };
  } catch (error) {
    if (!(error instanceof CodecError && error.code === "FIELD_UNKNOWN")) throw error;
  }
  const body = txBodyWire.decode(bytes, { ...rules, unknown: "reject-critical" });
  refuseUnknownInside(bytes);
  return { body: known(body), hasUnknown: true };
}

/** Rejects unsupported features and invalid message counts rather than ignoring them. */
function known(body: TxBody): TxBody {
  if (body.unordered || body.timeoutTimestamp !== undefined) {
    throw new TxError(refusals.NOT_SUPPORTED, "unordered transactions");
  }
  if (body.messages.length === 0) {
    throw new TxError(refusals.INVALID_REQUEST, "must contain at least one message");
  }
  if (body.messages.length > limits.messagesMax) {
    throw new TxError(refusals.TX_DECODE, `more than ${limits.messagesMax} messages`);
  }
  return body;
}

/** The body alone may carry unknown fields: the Any values in it may not. */
function refuseUnknownInside(bytes: Uint8Array): void {
  const reader = new Reader(bytes);
  while (!reader.atEnd) {
    const tag = reader.tag();
    if ([1, 1023, 2047].includes(Math.floor(tag / 8))) {
      anyWire.decode(reader.bytes(), nothingUnknown);
    } else {
      reader.skip(tag % 8);
    }
  }
}

function signersOf(messages: readonly BoundMessage[]): readonly Address[] {
  const only = messages.length === 1 ? messages[0]?.signers : undefined;
  if (only?.length === 1) return only;
  const signers = new Map<string, Address>();
  for (const message of messages) {
    for (const signer of message.signers) {
      const key = latin1FromBytes(signer);
      if (!signers.has(key)) signers.set(key, signer);
    }
  }
  return [...signers.values()];
}

function feeOf(
  authInfo: AuthInfo,
  context: { readonly signers: readonly Address[]; readonly addresses: Addresses },
): Fee {
  const { fee, tip } = authInfo;
  const { signers, addresses } = context;
  if (tip !== undefined) throw new TxError(refusals.NOT_SUPPORTED, "tips");
  if (fee === undefined) throw new TxError(refusals.INVALID_REQUEST, "fee is missing");
  const [first] = signers;
  if (first === undefined) throw new TxError(refusals.NO_SIGNATURES);
  const payer = fee.payer === "" ? first : addresses.require(fee.payer, "fee payer");
  return {
    coins: feeCoins(fee.amount),
    gasLimit: fee.gasLimit,
    payer,
    granterText: fee.granter,
  };
}

function feeCoins(amount: readonly CoinMessage[]): Coins {
  if (amount.length > limits.coinsMax) {
    throw new TxError(refusals.TX_DECODE, `more than ${limits.coinsMax} coins of fee`);
  }
  try {
    return someCoinsFromMessage(amount.filter((coin) => coin.amount !== "0"));
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    throw new TxError(refusals.INSUFFICIENT_FEE, `invalid fee provided: ${error.message}`);
  }
}
