/** Describes transactions and messages as the wallet does. Loaded on demand, since it is large. */
import { decode } from "@ethereumjs/rlp";
import { hexFromBytes } from "@pyralog/chain/base";
import { authInfoWire, txBodyWire, txRawWire, type Any } from "@pyralog/chain/codec";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { hexFromAddress, plain } from "@pyralog/sdk/text";
import { fieldsText, jsonFromAny, knownType, wordsOf } from "@pyralog/sdk/words";
import { amounts, exactAmount } from "../format.ts";
import { denom } from "./head.ts";
import { nativeWords } from "./native-contracts.ts";

export interface Said {
  readonly words: string;
  /** All fields, as indented JSON. */
  readonly json: string;
}

export interface Described {
  readonly messages: readonly Said[];
  readonly memo: string;
  readonly fee: string;
  readonly ethereumHash?: string;
}

const cosmosStart = 0x0a;

/** `data` is the transaction's result. A block may contain bytes that do not decode. */
export function describeTx({ tx, data }: { tx: Uint8Array; data: Uint8Array }): Described {
  try {
    return tx[0] === cosmosStart ? describeCosmos(tx) : describeEthereum(tx, data);
  } catch {
    const words = `Holds ${tx.length} bytes that cannot be decoded`;
    return { messages: [{ words, json: "" }], memo: "", fee: "unknown" };
  }
}

export function say(message: Any): Said {
  try {
    const words = plain(wordsOf(message, { amount: exactAmount }));
    const isKnown = knownType(message.typeUrl) !== undefined;
    const json = isKnown ? JSON.stringify(jsonFromAny(message, knownType), undefined, 2) : "";
    return { words: words.charAt(0).toUpperCase() + words.slice(1), json };
  } catch {
    return { words: plain(`${message.typeUrl} ${fieldsText(message.value)}`), json: "" };
  }
}

function describeCosmos(tx: Uint8Array): Described {
  const { bodyBytes, authInfoBytes } = txRawWire.decode(tx);
  const { messages, memo } = txBodyWire.decode(bodyBytes);
  const fee = authInfoWire.decode(authInfoBytes).fee?.amount ?? [];
  return { messages: messages.map(say), memo, fee: amounts(fee) };
}

function describeEthereum(tx: Uint8Array, data: Uint8Array): Described {
  const [type = 0] = tx;
  const isLegacy = type >= 0xc0;
  const fields = decode(isLegacy ? tx : tx.subarray(1));
  // Each later transaction type has one more field before the recipient.
  const at = isLegacy ? 3 : Math.min(3 + type, 5);
  const [to, value, input] = [at, at + 1, at + 2].map((index) => {
    const field = fields[index];
    return field instanceof Uint8Array ? field : new Uint8Array(0);
  });
  const { contract, price, gasUsed, hash } = ethereumResultWire.decode(data);
  const paid = exactAmount({ denom: denom(), amount: numberFrom(value) });
  const words =
    to === undefined || to.length === 0
      ? `Creates the contract ${hexFromAddress(contract)}`
      : callWords(to, { paid, input: input ?? new Uint8Array(0) });
  const fee = exactAmount({ denom: denom(), amount: BigInt(price) * gasUsed });
  return {
    messages: [{ words, json: "" }],
    memo: "",
    fee,
    ethereumHash: `0x${hexFromBytes(hash)}`,
  };
}

function callWords(to: Uint8Array, { paid, input }: { paid: string; input: Uint8Array }): string {
  if (input.length === 0) return `Sends ${paid} to ${hexFromAddress(to)}`;
  const other = `Calls ${hexFromAddress(to)} with ${input.length} bytes of data and ${paid}`;
  return nativeWords(numberFrom(to), input) ?? other;
}

function numberFrom(bytes: Uint8Array = new Uint8Array(0)): bigint {
  return BigInt(`0x0${hexFromBytes(bytes)}`);
}
