/** Describes transactions and messages as the wallet does. Loaded on demand, since it is large. */
import { hexFromBytes } from "@pyralog/chain/base";
import { authInfoWire, txBodyWire, txRawWire, type Any } from "@pyralog/chain/codec";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { nativeCallWords } from "@pyralog/sdk/actions";
import { decodeEthereumTx, describeTx as sentencesOf, isEthereum } from "@pyralog/sdk/history";
import { hexFromAddress, plain } from "@pyralog/sdk/text";
import { fieldsText, jsonFromAny, knownType, wordsOf } from "@pyralog/sdk/words";
import { amounts, capitalised, exactAmount } from "../format.ts";
import { chain, denom } from "./head.ts";

export interface Said {
  readonly words: string;
  /** All fields, as indented JSON. */
  readonly json: string;
}

export interface Described {
  readonly messages: readonly Said[];
  readonly memo: string;
  readonly fee: string;
  /** The account whose allowance paid the fee, if any. */
  readonly feeGranter?: string | undefined;
  readonly ethereumHash?: string;
  /** Unless the transaction has no data, or calls the chain's own staking or voting. */
  readonly call?: Call | undefined;
}

export interface Call {
  readonly contract: string;
  readonly data: Uint8Array;
  readonly value: bigint;
}

/** `data` is the transaction's result. */
type Executed = { readonly tx: Uint8Array; readonly data: Uint8Array };

/** A contract call is decoded if an ABI has it. Only then is the ABI coder loaded. */
export async function describeFully(found: Executed): Promise<Described> {
  const described = describeTx(found);
  const { call } = described;
  if (call === undefined) return described;
  const { callWords } = await import("./contracts.ts");
  const words = await callWords(call.contract, call.data).catch(() => undefined);
  if (words === undefined) return described;
  const paid = exactAmount({ denom: denom(), amount: call.value });
  const whole = call.value === 0n ? words : `${words}, and pays it ${paid}`;
  return { ...described, messages: [{ words: whole, json: "" }] };
}

/** A block may contain bytes that do not decode. */
function describeTx(found: Executed): Described {
  try {
    return isEthereum(found.tx) ? describeEthereum(found) : describeCosmos(found.tx);
  } catch {
    const words = `Holds ${found.tx.length} bytes that cannot be decoded`;
    return { messages: [{ words, json: "" }], memo: "", fee: "unknown" };
  }
}

export function say(message: Any): Said {
  try {
    const words = plain(wordsOf(message, { amount: exactAmount }));
    const isKnown = knownType(message.typeUrl) !== undefined;
    const json = isKnown ? JSON.stringify(jsonFromAny(message, knownType), undefined, 2) : "";
    return { words: capitalised(words), json };
  } catch {
    return { words: plain(`${message.typeUrl} ${fieldsText(message.value)}`), json: "" };
  }
}

function describeCosmos(tx: Uint8Array): Described {
  const { bodyBytes, authInfoBytes } = txRawWire.decode(tx);
  const { messages, memo } = txBodyWire.decode(bodyBytes);
  const { amount = [], granter = "" } = authInfoWire.decode(authInfoBytes).fee ?? {};
  const feeGranter = granter === "" ? undefined : granter.toLowerCase();
  return { messages: messages.map(say), memo, fee: amounts(amount), feeGranter };
}

function describeEthereum(found: Executed): Described {
  const { to, value, data } = decodeEthereumTx(found.tx);
  const { price, gasUsed, hash } = ethereumResultWire.decode(found.data);
  const [words = ""] = sentencesOf(found, chain()).sentences;
  const isCall =
    to.length > 0 && data.length > 0 && nativeCallWords({ to, data }, chain()) === undefined;
  return {
    messages: [{ words: capitalised(words), json: "" }],
    memo: "",
    fee: exactAmount({ denom: denom(), amount: BigInt(price) * gasUsed }),
    ethereumHash: `0x${hexFromBytes(hash)}`,
    call: isCall ? { contract: hexFromAddress(to), data, value } : undefined,
  };
}
