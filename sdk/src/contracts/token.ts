import { bytesFromHex, emptyBytes } from "@pyralog/chain/base";
import { callContract, type Rpc } from "#client";
import { hexFromAddress, plain } from "#text";
import { interfaceFrom } from "./abi.ts";
import { erc20Abi } from "./decode.ts";

/** As the contract states it: any contract can take any name. */
export interface Token {
  readonly name: string;
  readonly symbol: string;
  readonly decimals: number;
  readonly supply: bigint;
}

const [nameLengthMax, symbolLengthMax] = [60, 12];

/** Returns undefined unless the contract answers as an ERC-20 token does. */
export async function fetchToken(rpc: Rpc, contract: Uint8Array): Promise<Token | undefined> {
  const decimals = await read(rpc, { contract, method: "decimals" });
  if (typeof decimals !== "bigint") return undefined;
  const [name, symbol, supply] = await Promise.all(
    ["name", "symbol", "totalSupply"].map((method) => read(rpc, { contract, method })),
  );
  if (typeof supply !== "bigint") return undefined;
  return {
    name: label(name, nameLengthMax),
    symbol: label(symbol, symbolLengthMax),
    decimals: Number(decimals),
    supply,
  };
}

/** Returns undefined if the contract does not answer `balanceOf`. */
export async function fetchTokenBalance(
  rpc: Rpc,
  { contract, owner }: { readonly contract: Uint8Array; readonly owner: Uint8Array },
): Promise<bigint | undefined> {
  const balance = await read(rpc, { contract, method: "balanceOf", args: [hexFromAddress(owner)] });
  return typeof balance === "bigint" ? balance : undefined;
}

async function read(
  rpc: Rpc,
  call: { readonly contract: Uint8Array; readonly method: string; readonly args?: string[] },
): Promise<unknown> {
  const { contract: to, method, args } = call;
  const erc20 = await interfaceFrom(erc20Abi);
  const data = bytesFromHex(erc20.encodeFunctionData(method, args).slice(2));
  const { returned, error } = await callContract(rpc, { from: emptyBytes, to, data, value: 0n });
  try {
    return error === "" ? erc20.decodeFunctionResult(method, returned)[0] : undefined;
  } catch (cause) {
    // A contract may return anything.
    if (cause instanceof Error) return undefined;
    throw cause;
  }
}

function label(value: unknown, lengthMax: number): string {
  return typeof value === "string" ? plain(value.slice(0, lengthMax)).trim() : "";
}
