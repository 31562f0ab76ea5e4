/** Reads an ABI, and finds a function in it by name or signature. */
import type { FunctionFragment, Interface } from "ethers";
import { bytesFromHex } from "@pyralog/chain/base";
import { usage } from "#context";

/** A compiler's JSON, or signatures such as `function name() view returns (string)`. */
export type Abi = readonly (string | object)[];

const listedMax = 16;

/** `place` names the ABI's source in errors. @throws CommandError `USAGE` */
export async function interfaceFrom(abi: unknown, place = "the contract"): Promise<Interface> {
  if (!Array.isArray(abi)) throw usage(`${place} has no "abi": name a compiled contract`);
  const coder = await import("./abi-coder.ts");
  const entries: readonly unknown[] = abi;
  try {
    // Parse each entry: given the whole list, ethers skips bad entries and warns on stdout.
    return new coder.Interface(entries.map((entry) => coder.Fragment.from(entry)));
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    throw usage(`the "abi" of ${place} cannot be read: ${cause.message.slice(0, 100)}`);
  }
}

/** @throws CommandError `USAGE` unless exactly one function matches */
export function findFunction(
  abi: Interface,
  { text, place = "the contract" }: { readonly text: string; readonly place?: string },
): FunctionFragment {
  const all = abi.fragments.flatMap((each) => (isFunction(each) ? [each] : []));
  const wanted = text.replaceAll(/\s/g, "");
  const found = all.filter((each) => each.name === wanted || each.format("sighash") === wanted);
  const [fragment] = found;
  if (fragment !== undefined && found.length === 1) return fragment;
  const names = (found.length === 0 ? all : found).map((each) => each.format("sighash"));
  const list = names.slice(0, listedMax).join(", ");
  throw usage(
    found.length === 0
      ? `${place} has no function ${text.slice(0, 80)}; it has ${list === "" ? "none" : list}`
      : `there are several functions ${text}; write one of ${list}`,
  );
}

function isFunction(fragment: Interface["fragments"][number]): fragment is FunctionFragment {
  return fragment.type === "function";
}

/** @throws CommandError `USAGE` */
export function bytecodeFrom(text: string, place: string): Uint8Array {
  const digits = text.replaceAll(/\s/g, "").replace(/^0x/i, "");
  if (/__\$?\w+\$?__/.test(digits)) {
    throw usage(`${place} needs libraries: deploy them first, and link it with your compiler`);
  }
  if (digits === "") throw usage(`${place} has no code: an interface cannot be deployed`);
  if (/^(?:[0-9a-f]{2})+$/i.test(digits)) return bytesFromHex(digits.toLowerCase());
  throw usage(`${place} holds no bytecode: hexadecimal digits, or a compiled contract's JSON`);
}
