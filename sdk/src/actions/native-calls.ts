/** The calls by which an Ethereum wallet stakes and votes: encoded, and in words. */
import {
  bigEndian,
  bytesFromText,
  concatBytes,
  equalBytes,
  fromBigEndian,
} from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import type { Chain } from "#client";
import { bech32FromAddress, displayFromAmount } from "#text";

interface Call {
  readonly to: Uint8Array;
  readonly data: Uint8Array;
}

const [staking, voting] = [0x800n, 0x805n];
const contracts = {
  "delegate(address,uint256)": staking,
  "undelegate(address,uint256)": staking,
  "redelegate(address,address,uint256)": staking,
  "withdrawRewards(address)": staking,
  "vote(uint64,uint8)": voting,
};
const votes = ["", "yes", "abstain", "no", "veto"];

export function nativeCall(
  signature: keyof typeof contracts,
  words: readonly bigint[],
): Call & { readonly value: bigint } {
  const data = concatBytes([selectorOf(signature), ...words.map((word) => bigEndian(word, 32))]);
  return { to: bigEndian(contracts[signature], 20), data, value: 0n };
}

/** Returns undefined for any other call. */
export function nativeCallWords(
  { to, data }: Call,
  { prefix, denominations }: Pick<Chain, "prefix" | "denominations">,
): string | undefined {
  const [signature = ""] =
    Object.entries(contracts).find(
      ([each, contract]) =>
        contract === fromBigEndian(to) &&
        equalBytes(selectorOf(each), data.subarray(0, 4)) &&
        data.length === 4 + 32 * each.split(",").length,
    ) ?? [];
  const word = (at: number): Uint8Array => data.subarray(4 + 32 * at, 36 + 32 * at);
  const number = (at: number): bigint => fromBigEndian(word(at));
  const who = (at: number): string => bech32FromAddress(word(at).slice(12), `${prefix}valoper`);
  const denom = denominations[0]?.base ?? "apyr";
  const coins = (at: number): string =>
    displayFromAmount({ denom, amount: number(at) }, denominations);
  return new Map([
    ["delegate", () => `delegates ${coins(1)} to ${who(0)}`],
    ["undelegate", () => `undelegates ${coins(1)} from ${who(0)}`],
    ["redelegate", () => `redelegates ${coins(2)} from ${who(0)} to ${who(1)}`],
    ["withdrawRewards", () => `withdraws the rewards from ${who(0)}`],
    ["vote", () => `votes ${votes[Number(number(1))] ?? number(1)} on proposal ${number(0)}`],
  ]).get(signature.replace(/\(.*/, ""))?.();
}

function selectorOf(signature: string): Uint8Array {
  return keccak256(bytesFromText(signature)).subarray(0, 4);
}
