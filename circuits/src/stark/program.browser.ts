/** `program.ts` for browsers, which cannot read the file synchronously. */
import { defined } from "@pyralog/chain/base";

let program: Uint8Array | undefined;

export async function loadStark(): Promise<void> {
  if (program !== undefined) return;
  const response = await fetch(new URL("../../stark/stark.wasm", import.meta.url));
  if (!response.ok) throw new Error(`${response.url} answered ${response.status}`);
  program = new Uint8Array(await response.arrayBuffer());
}

export function starkProgram(): Uint8Array {
  return defined(program, "loadStark() was awaited");
}
