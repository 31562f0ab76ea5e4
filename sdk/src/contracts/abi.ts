/** Reads an ABI. */
import type { Interface } from "ethers";
import { usage } from "#context";

/** A compiler's JSON, or signatures such as `function name() view returns (string)`. */
export type Abi = readonly (string | object)[];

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
