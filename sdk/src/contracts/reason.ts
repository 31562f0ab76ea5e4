/** Explains a contract failure: custom errors through the ABI, Solidity panics by their code. */
import type { Interface } from "ethers";
import { hexFromBytes } from "@pyralog/chain/base";
import { plain } from "#text";
import { namedText } from "./values.ts";

/** Solidity's `Panic(uint256)`. */
const panics: ReadonlyMap<string, string> = new Map([
  ["1", "an assertion does not hold"],
  ["17", "a number became too large or too small"],
  ["18", "division by zero"],
  ["33", "a value that its enum does not have"],
  ["34", "a stored text is damaged"],
  ["49", "nothing is left to take off a list"],
  ["50", "there is no such place in a list"],
  ["65", "too much memory"],
  ["81", "a function that was never set"],
]);
const shownMax = 200;

export interface Failure {
  /** geth's error text. */
  readonly error: string;
  readonly returned: Uint8Array;
}

export async function reasonOf({ error, returned }: Failure, spoken?: Interface): Promise<string> {
  if (returned.length === 0 || !error.startsWith("execution reverted")) return error;
  const { Interface: Spoken } = await import("./abi-coder.ts");
  return `${error}: ${plain(wordsOf(returned, spoken ?? new Spoken([])))}`;
}

function wordsOf(returned: Uint8Array, spoken: Interface): string {
  const raw = `0x${hexFromBytes(returned)}`;
  const unknown = raw.length <= shownMax ? raw : `${raw.slice(0, shownMax)}…`;
  try {
    const named = spoken.parseError(raw);
    if (named === null) return unknown;
    const [first] = named.args;
    if (named.signature === "Error(string)") return String(first);
    if (named.signature === "Panic(uint256)") return panics.get(String(first)) ?? `panic ${first}`;
    return namedText(named.fragment, named.args);
  } catch (cause) {
    // Revert data is untrusted, and may not match its selector.
    if (!(cause instanceof Error)) throw cause;
    return unknown;
  }
}
