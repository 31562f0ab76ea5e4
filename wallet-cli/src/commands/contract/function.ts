/** Resolves a function by its name in an ABI, or by its full signature. */
import type { FunctionFragment, Interface } from "ethers";
import { usage } from "@pyralog/sdk/context";
import { abiFromFile } from "./artifact.ts";

export interface Spoken {
  readonly abi: Interface;
  readonly fragment: FunctionFragment;
  /** Whether payability and mutability are known. A bare signature may omit them. */
  readonly isWhole: boolean;
}

const listedMax = 16;

/** @throws CommandError `USAGE` */
export async function functionCalled(text: string, abiFile: string | undefined): Promise<Spoken> {
  if (abiFile === undefined) return fromSignature(text);
  const abi = await abiFromFile(abiFile);
  const all = abi.fragments.flatMap((each) => (isFunction(each) ? [each] : []));
  const wanted = text.replaceAll(/\s/g, "");
  const found = all.filter((each) => each.name === wanted || each.format("sighash") === wanted);
  const [fragment] = found;
  if (fragment !== undefined && found.length === 1) return { abi, fragment, isWhole: true };
  const names = (found.length === 0 ? all : found).map((each) => each.format("sighash"));
  const list = names.slice(0, listedMax).join(", ");
  throw usage(
    found.length === 0
      ? `${abiFile} has no function ${text.slice(0, 80)}; it has ${list === "" ? "none" : list}`
      : `there are several functions ${text}; write one of ${list}`,
  );
}

function isFunction(fragment: Interface["fragments"][number]): fragment is FunctionFragment {
  return fragment.type === "function";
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
