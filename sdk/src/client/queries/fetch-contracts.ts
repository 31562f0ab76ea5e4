import { defined } from "@pyralog/chain/base";
import { queryPath, queryWires, type CallRequest } from "@pyralog/contracts/wires";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

export interface ContractCall {
  /** Empty if there is no particular caller. */
  readonly from: Uint8Array;
  /** Empty for contract creation. */
  readonly to: Uint8Array;
  readonly data: Uint8Array;
  readonly value: bigint;
}

export interface ContractTerms {
  /** The EIP-155 chain id. */
  readonly chainId: bigint;
  readonly blockGas: bigint;
  /** Price of one unit of Ethereum gas. */
  readonly gasPrice: bigint;
}

const { Account, Call, Estimate, Header, Params } = queryWires;
const baseFeeField = 15;

/** `code` is empty if the address has no contract. */
export function fetchContract(
  rpc: Rpc,
  address: Uint8Array,
): Promise<{ readonly nonce: bigint; readonly code: Uint8Array }> {
  return queryApp(rpc, { path: queryPath("Account"), method: Account, request: { address } });
}

/** A failed call resolves too, with a non-empty `error`. */
export function callContract(
  rpc: Rpc,
  call: ContractCall,
): Promise<{ readonly returned: Uint8Array; readonly error: string }> {
  return queryApp(rpc, { path: queryPath("Call"), method: Call, request: requestOf(call) });
}

/** Returns the least gas with which the call succeeds now, or why it would fail. */
export function estimateContract(
  rpc: Rpc,
  call: ContractCall,
): Promise<{ readonly gas: bigint; readonly returned: Uint8Array; readonly error: string }> {
  return queryApp(rpc, { path: queryPath("Estimate"), method: Estimate, request: requestOf(call) });
}

/** Reads the block before `height`, so that a node one block behind can answer too. */
export async function fetchContractTerms(rpc: Rpc, height: bigint): Promise<ContractTerms> {
  const request = { height: height === 0n ? 0n : height - 1n };
  const [{ chainId, blockGas }, { rlp }, { decodeRlp, hexlify }] = await Promise.all([
    queryApp(rpc, { path: queryPath("Params"), method: Params, request: {} }),
    queryApp(rpc, { path: queryPath("Header"), method: Header, request }),
    import("../ethers-part.ts"),
  ]);
  const fields = decodeRlp(hexlify(rlp));
  const baseFee = defined(fields[baseFeeField], "a header names its base fee");
  return { chainId, blockGas, gasPrice: BigInt(String(baseFee)) };
}

function requestOf(call: ContractCall): CallRequest {
  return { ...Call.request.empty(), ...call, value: call.value.toString(), price: "0" };
}
