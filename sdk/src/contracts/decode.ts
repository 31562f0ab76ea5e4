/** Decodes calls and logs. Both are a stranger's bytes, which may not fit what they name. */
import type { Fragment, Interface, ParamType, Result } from "ethers";
import { hexFromBytes } from "@pyralog/chain/base";
import type { EthereumLog } from "@pyralog/contracts/wires";
import { hexFromAddress } from "#text";
import { interfaceFrom, type Abi } from "./abi.ts";

/** Numbers are bigints; addresses and bytes are `0x…`; a struct with named fields is an object. */
export type ContractValue =
  | bigint
  | boolean
  | string
  | readonly ContractValue[]
  | { readonly [name: string]: ContractValue };

export interface Decoded {
  readonly name: string;
  readonly args: readonly {
    readonly name: string;
    readonly type: string;
    readonly value: ContractValue;
  }[];
}

export interface ContractEvent {
  readonly contract: string;
  readonly topics: readonly string[];
  readonly data: string;
  /** Undefined if the ABI has no such event. */
  readonly decoded: Decoded | undefined;
}

export interface Decoder {
  /** Returns undefined if the ABI has no such function. */
  call(data: Uint8Array): Decoded | undefined;
  event(log: EthereumLog): ContractEvent;
}

export const erc20Abi: Abi = [
  "function name() view returns (string)",
  "function symbol() view returns (string)",
  "function decimals() view returns (uint8)",
  "function totalSupply() view returns (uint256)",
  "function balanceOf(address owner) view returns (uint256)",
  "function allowance(address owner, address spender) view returns (uint256)",
  "function transfer(address to, uint256 value) returns (bool)",
  "function approve(address spender, uint256 value) returns (bool)",
  "function transferFrom(address from, address to, uint256 value) returns (bool)",
  "event Transfer(address indexed from, address indexed to, uint256 value)",
  "event Approval(address indexed owner, address indexed spender, uint256 value)",
  "error ERC20InsufficientBalance(address sender, uint256 balance, uint256 needed)",
];

export async function loadDecoder(abi: Abi = erc20Abi): Promise<Decoder> {
  return decoderOf(await interfaceFrom(abi));
}

export function decoderOf(abi: Interface): Decoder {
  return {
    call: (data) => decodedOf(() => abi.parseTransaction({ data: hexText(data) })),
    event(log) {
      const raw = { topics: log.topics.map(hexText), data: hexText(log.data) };
      const decoded = decodedOf(() => abi.parseLog(raw));
      return { contract: hexFromAddress(log.address), ...raw, decoded };
    },
  };
}

function decodedOf(
  parse: () => { readonly fragment: Fragment & { name: string }; readonly args: Result } | null,
): Decoded | undefined {
  try {
    const parsed = parse();
    if (parsed === null) return undefined;
    const { fragment } = parsed;
    const args = fragment.inputs.map((input, index) => {
      return { name: input.name, type: input.type, value: valueOf(input, parsed.args[index]) };
    });
    return { name: fragment.name, args };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    return undefined;
  }
}

/** Of an indexed string, list or struct, a log has only the hash. */
export function valueOf(type: ParamType, value: unknown): ContractValue {
  if (typeof value === "bigint" || typeof value === "boolean") return value;
  if (!Array.isArray(value)) return String(Reflect.get(Object(value), "hash") ?? value);
  const items: readonly unknown[] = Array.from(value);
  if (type.isArray()) return items.map((item) => valueOf(type.arrayChildren, item));
  const parts = (type.components ?? []).map(
    (part, at) => [part.name, valueOf(part, items[at])] as const,
  );
  return parts.some(([name]) => name === "")
    ? parts.map(([, part]) => part)
    : Object.fromEntries(parts);
}

export function hexText(bytes: Uint8Array): string {
  return `0x${hexFromBytes(bytes)}`;
}
