/**
 * What the chain's other modules do, as contracts at fixed addresses. Whoever composes the
 * application says which there are; `native-calls.ts` holds all of them to one law.
 */
import { assert, fromBigEndian } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import type { BlockFacts, Store } from "@pyralog/chain/execution";
import { createAddress, type Address } from "@pyralog/chain/types";

export interface NativeContract {
  /** Its address, as a number. */
  readonly address: number;
  readonly functions: readonly NativeFunction[];
}

interface Named {
  /** As Solidity hashes it: `vote(uint64,uint8)`. Every argument takes one word. */
  readonly signature: string;
  /** Ethereum's gas, taken before anything is done. Work that is worth more costs what it is. */
  readonly gas: bigint;
}

/** A message of the caller's, as if a transaction of its own carried it. */
export interface NativeAction extends Named {
  readonly kind: "action";
  readonly message: (call: NativeCall) => Any;
  /** From the message's response. */
  readonly answer: (response: Uint8Array, call: NativeCall) => readonly bigint[];
}

interface NativeReading extends Named {
  readonly kind: "reading";
  readonly read: (store: Store, call: NativeCall) => readonly bigint[];
}

export type NativeFunction = NativeAction | NativeReading;

const wordBytes = 32;
export const selectorBytes = 4;

const typeBytes: ReadonlyMap<string, number> = new Map([
  ["uint8", 1],
  ["uint64", 8],
  ["address", 20],
  ["uint256", wordBytes],
]);

/** One call: who calls, and with what. */
export class NativeCall {
  readonly caller: Address;
  readonly block: BlockFacts;
  readonly #words: Uint8Array;

  constructor(of: {
    readonly caller: Address;
    readonly block: BlockFacts;
    /** What follows the selector; `isFilled` has looked at it. */
    readonly words: Uint8Array;
  }) {
    this.caller = of.caller;
    this.block = of.block;
    this.#words = of.words;
  }

  number(index: number): bigint {
    return fromBigEndian(this.#word(index));
  }

  address(index: number): Address {
    return createAddress(this.#word(index).slice(wordBytes - 20));
  }

  #word(index: number): Uint8Array {
    const word = this.#words.subarray(index * wordBytes, (index + 1) * wordBytes);
    assert(word.length === wordBytes, "a function reads the arguments that it names");
    return word;
  }
}

/** Whether there is a value of its type for each argument. */
export function isFilled(signature: string, words: Uint8Array): boolean {
  const names = signature.slice(signature.indexOf("(") + 1, -1);
  const types = names === "" ? [] : names.split(",");
  if (words.length < types.length * wordBytes) return false;
  return types.every((type, index) => {
    const size = typeBytes.get(type);
    assert(size !== undefined, "an argument takes one word");
    const [from, to] = [index * wordBytes, (index + 1) * wordBytes - size];
    return words.subarray(from, to).every((byte) => byte === 0);
  });
}
