/** Resolves a function by its name in an ABI, or by its full signature. */
import type { FunctionFragment, Interface } from "ethers";
import { usage } from "@pyralog/sdk/context";
import { findFunction } from "@pyralog/sdk/contracts";
import { abiFromFile } from "./artifact.ts";

export interface Spoken {
  readonly abi: Interface;
  readonly fragment: FunctionFragment;
  /** Whether payability and mutability are known. A bare signature may omit them. */
  readonly isWhole: boolean;
}

/** @throws CommandError `USAGE` */
export async function functionCalled(text: string, abiFile: string | undefined): Promise<Spoken> {
  if (abiFile === undefined) return fromSignature(text);
  const abi = await abiFromFile(abiFile);
  return { abi, fragment: findFunction(abi, { text, place: abiFile }), isWhole: true };
}

async function fromSignature(text: string): Promise<Spoken> {
  const { FunctionFragment: Fragment, Interface: Abi } = await import("ethers");
  const remedy =
    "name the contract's JSON with --abi, or write the whole signature, such as " +
    '"balanceOf(address) view returns (uint256)"';
  if (!text.includes("(")) throw usage(`${text.slice(0, 80)} may take anything: ${remedy}`);
  try {
    const fragment = Fragment.from(`function ${text.replace(/^\s*function\s+/, "")}`);
    return { abi: new Abi([fragment]), fragment, isWhole: false };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    throw usage(`"${text.slice(0, 80)}" is no function's signature: ${remedy}`);
  }
}
