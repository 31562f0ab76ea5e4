/**
 * Stores contract code with its hash and length, so that cheap opcodes such as EXTCODEHASH need not
 * read or hash 24 KB.
 */
import { assert } from "@pyralog/chain/base";
import type { StateCodec, Store } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { codeKey, codeMarkKey } from "../state-keys.ts";

export interface CodeMark {
  /** keccak256 of the code. */
  readonly hash: Uint8Array;
  readonly size: number;
}

const hashBytes = 32;
const markBytes = hashBytes + 4;

export const markCodec: StateCodec<CodeMark> = {
  size: () => markBytes,
  encode({ hash, size }) {
    const bytes = new Uint8Array(markBytes);
    bytes.set(hash);
    new DataView(bytes.buffer).setUint32(hashBytes, size);
    return bytes;
  },
  decode(bytes) {
    assert(bytes.length === markBytes, "the mark of a code has 36 bytes");
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    return { hash: bytes.slice(0, hashBytes), size: view.getUint32(hashBytes) };
  },
};

/** Returns undefined if the account has no code. */
export function readCodeMark(store: Store, address: Address): CodeMark | undefined {
  return store.read(codeMarkKey(address), markCodec);
}

export function readCode(store: Store, address: Address): Uint8Array | undefined {
  return store.get(codeKey(address));
}

/** An account that only delegates to a contract (EIP-7702) still has a key. */
export function isContract(store: Store, address: Address): boolean {
  const code = readCode(store, address);
  return code !== undefined && !isDelegation(code);
}

function isDelegation(code: Uint8Array): boolean {
  return code.length === 23 && code[0] === 0xef && code[1] === 0x01 && code[2] === 0x00;
}

export function writeCode(
  store: Store,
  written: { readonly address: Address; readonly code: Uint8Array; readonly hash: Uint8Array },
): void {
  const { address, code, hash } = written;
  if (code.length === 0) {
    store.delete(codeKey(address));
    store.delete(codeMarkKey(address));
    return;
  }
  store.set(codeKey(address), code);
  store.write(codeMarkKey(address), { codec: markCodec, value: { hash, size: code.length } });
}
