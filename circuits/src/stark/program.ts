import { readFileSync } from "node:fs";

/** A browser must await this before any other call of the module. Node reads the file on demand. */
export function loadStark(): Promise<void> {
  return Promise.resolve();
}

export function starkProgram(): Uint8Array {
  return readFileSync(new URL("../../stark/stark.wasm", import.meta.url));
}
