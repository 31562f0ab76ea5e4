/** The EVM module's state keys. Balances and nonces belong to bank and auth. */
import { bigEndian, bytesFromText, concatBytes } from "@pyralog/chain/base";
import { KeyCache } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";

export const codePrefix = bytesFromText("evm/\u0001");
export const codeMarkPrefix = bytesFromText("evm/\u0002");
export const slotPrefix = bytesFromText("evm/\u0003");
/** The current block's transaction count, gas used and bloom filter so far. */
export const usedKey = bytesFromText("evm/\u0004");
const ranPrefix = bytesFromText("evm/\u0005");
/** The latest block's header, without the fields known only in the next block. */
export const headKey = bytesFromText("evm/\u0006");
/** The latest block's consensus hash. */
export const decidedKey = bytesFromText("evm/\u0007");
export const headersPrefix = bytesFromText("evm/\u0008");
/** Present while keyless deployments are allowed. */
export const keylessKey = bytesFromText("evm/\u0009");

const codeKeys = new KeyCache((address) => concatBytes([codePrefix, address]));
const codeMarkKeys = new KeyCache((address) => concatBytes([codeMarkPrefix, address]));

export function codeKey(address: Address): Uint8Array {
  return codeKeys.key(address);
}

/** The key of a code's hash and size. */
export function codeMarkKey(address: Address): Uint8Array {
  return codeMarkKeys.key(address);
}

/** The key of one transaction and its receipt in the current block. */
export function ranKey(index: number): Uint8Array {
  return concatBytes([ranPrefix, bigEndian(BigInt(index), 4)]);
}

export function headersKey(page: bigint): Uint8Array {
  return concatBytes([headersPrefix, bigEndian(page, 8)]);
}

export function slotKey(address: Address, slot: Uint8Array): Uint8Array {
  return concatBytes([slotPrefix, address, slot]);
}
