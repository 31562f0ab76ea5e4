/** Where contracts keep their code and storage; balances and sequences lie with other modules. */
import { bigEndian, bytesFromText, concatBytes } from "@pyralog/chain/base";
import { KeyCache } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";

export const codePrefix = bytesFromText("evm/\u0001");
const codeMarkPrefix = bytesFromText("evm/\u0002");
export const slotPrefix = bytesFromText("evm/\u0003");
/** How much of the block is used by what has run. */
export const usedKey = bytesFromText("evm/\u0004");
const ranPrefix = bytesFromText("evm/\u0005");
/** The latest block, but for what follows from its end. */
export const headKey = bytesFromText("evm/\u0006");
/** The latest block's own hash. */
export const decidedKey = bytesFromText("evm/\u0007");
export const headersPrefix = bytesFromText("evm/\u0008");
/** Present while keyless deployments are allowed. */
export const keylessKey = bytesFromText("evm/\u0009");

const codeKeys = new KeyCache((address) => concatBytes([codePrefix, address]));
const codeMarkKeys = new KeyCache((address) => concatBytes([codeMarkPrefix, address]));

export function codeKey(address: Address): Uint8Array {
  return codeKeys.key(address);
}

/** What is known of the code without reading it. */
export function codeMarkKey(address: Address): Uint8Array {
  return codeMarkKeys.key(address);
}

/** One transaction of the block that is under way. */
export function ranKey(index: number): Uint8Array {
  return concatBytes([ranPrefix, bigEndian(BigInt(index), 4)]);
}

export function headersKey(page: bigint): Uint8Array {
  return concatBytes([headersPrefix, bigEndian(page, 8)]);
}

export function slotKey(address: Address, slot: Uint8Array): Uint8Array {
  return concatBytes([slotPrefix, address, slot]);
}
