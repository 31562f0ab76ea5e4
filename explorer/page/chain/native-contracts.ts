/** The calls by which an Ethereum account stakes and votes: in words. */
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { exactAmount } from "../format.ts";
import { voteNames } from "../wallet/state.ts";
import { chain, denom } from "./head.ts";

interface NativeCall {
  readonly to: bigint;
  readonly signature: string;
  readonly say: (words: readonly bigint[]) => string;
}

const [staking, voting] = [0x800n, 0x805n];
const coins = (amount = 0n): string => exactAmount({ denom: denom(), amount });

const calls = {
  delegate: {
    to: staking,
    signature: "delegate(address,uint256)",
    say: ([to, amount]) => `Delegates ${coins(amount)} to ${operator(to)}`,
  },
  undelegate: {
    to: staking,
    signature: "undelegate(address,uint256)",
    say: ([from, amount]) => `Undelegates ${coins(amount)} from ${operator(from)}`,
  },
  redelegate: {
    to: staking,
    signature: "redelegate(address,address,uint256)",
    say: ([from, to, amount]) =>
      `Redelegates ${coins(amount)} from ${operator(from)} to ${operator(to)}`,
  },
  claim: {
    to: staking,
    signature: "withdrawRewards(address)",
    say: ([from]) => `Claims the rewards from ${operator(from)}`,
  },
  vote: {
    to: voting,
    signature: "vote(uint64,uint8)",
    say: ([id, option]) => `Votes ${voteNames.get(Number(option)) ?? option} on proposal ${id}`,
  },
} satisfies Record<string, NativeCall>;

/** Describes a native contract call. Returns undefined for any other call. */
export function nativeWords(contract: bigint, input: Uint8Array): string | undefined {
  const call = Object.values(calls).find(
    ({ to, signature }) =>
      to === contract &&
      selector(signature) === hexFromBytes(input.subarray(0, 4)) &&
      input.length === 4 + 32 * signature.split(",").length,
  );
  const words = call && hexFromBytes(input.subarray(4)).match(/.{64}/g);
  return call?.say(words?.map((word) => BigInt(`0x${word}`)) ?? []);
}

function selector(signature: string): string {
  return hexFromBytes(keccak256(bytesFromText(signature)).subarray(0, 4));
}

function operator(word = 0n): string {
  const byteAt = (at: number): number => Number((word >> BigInt(8 * (19 - at))) & 0xffn);
  const bytes = Uint8Array.from({ length: 20 }, (_, at) => byteAt(at));
  return bech32FromAddress(bytes, `${chain().prefix}valoper`);
}
