/** Contracts that simulated people use, written by hand: what each part does stands beside it. */
import { bytesFromHex, concatBytes, bytesFromText, bigEndian } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";

const wordBytes = 32;
export const tokenSupply = 1_000_000n;

/** What runs once; it leaves what follows it as the contract's code. */
interface Program {
  readonly begins: string;
  readonly code: string;
}

const programs = {
  /** Called with a receiver and an amount. Who has too little gets a revert. */
  token: {
    // Its maker has everything.
    begins: "620f42403355",
    code: [
      "6020353354818110602157033355", // The amount, off the caller's balance, or to the end.
      "6020355f3580549091019055", // Onto the receiver's.
      "5f35335f5fa200", // A log with both.
      "5b5f5ffd",
    ].join(""),
  },
  /** Calls in its own name: whether to revert after it, whom, and with what. */
  agent: {
    begins: "",
    code: [
      "6040360360405f37", // What to call with, into memory.
      "5f5f604036035f5f6020355af1", // All gas, no value.
      "155f3517601d5700", // A stop, unless it failed or shall.
      "5b5f5ffd",
    ].join(""),
  },
  /** Writes down the hash of all that the EVM tells it, on top of what it wrote before. */
  diary: {
    begins: "",
    code: [
      "425f524360205244604052", // Time, height, chance.
      "6001430340606052486080524660a052", // The last block's hash, base fee, chain.
      "5a60c0524760e0525f5461010052", // Gas that is left, its balance, what it wrote.
      "6101205f205f5500",
    ].join(""),
  },
  /** Adds points of BLS12-381 for ever: little gas, and many units of the CPU meter. */
  adder: { begins: "", code: "5b5f5f6102005f600d5afa505f56" },
  loop: { begins: "", code: "5b5f56" },
} satisfies Record<string, Program>;

export type ProgramName = keyof typeof programs;

/** What a transaction without a receiver carries. */
export function creationOf(name: ProgramName): Uint8Array {
  const { begins, code } = programs[name];
  const size = (code.length / 2).toString(16).padStart(4, "0");
  const start = (begins.length / 2 + 10).toString(16).padStart(2, "0");
  return bytesFromHex(`${begins}61${size}8060${start}5f395ff3${code}`);
}

/** Its maker pays something into it, and it ends at once: that much is gone. */
export const destruction = bytesFromHex("30ff");

type Word = bigint | Uint8Array;

export function words(...values: readonly Word[]): Uint8Array {
  return concatBytes(
    values.map((value) =>
      typeof value === "bigint"
        ? bigEndian(value, wordBytes)
        : concatBytes([new Uint8Array(wordBytes - value.length), value]),
    ),
  );
}

/** As Solidity calls a function. */
export function callOf(signature: string, ...values: readonly Word[]): Uint8Array {
  return concatBytes([keccak256(bytesFromText(signature)).subarray(0, 4), words(...values)]);
}
