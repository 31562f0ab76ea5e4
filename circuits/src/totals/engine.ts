/** Loads totals.wasm and the pinned keys: from disk in Node.js, and with `fetch` in a browser. */
import { assert } from "@pyralog/chain/base";
import { readAsset } from "./read-asset.ts";
import { encodeRequest, Instance, resultOf } from "./requests.ts";

declare const WebAssembly: { compile(bytes: Uint8Array): Promise<object> };

/** As in circuits/totals/src/hash.rs. */
export const tags = { chunk: 1, join: 2, wrap: 3, merge: 4 } as const;

/** Level 0 is the chunk. The joins follow, then the wrap, then the merges. */
export const wrapLevel = 13;
const levels = wrapLevel + 9;
const keyBytes = 8 * 68;

export class Totals {
  readonly module: object;
  /** The content of keys.bin. */
  readonly keys: Uint8Array;
  readonly #instance: Instance;

  constructor(module: object, keys: Uint8Array) {
    this.module = module;
    this.keys = keys;
    this.#instance = new Instance(module);
  }

  hash(tag: number, elements: Uint8Array): Uint8Array {
    return resultOf(this.#instance.answer(encodeRequest("hash", [Uint8Array.of(tag), elements])));
  }

  /** Whether the proof holds under that level's pinned key. Accepts any bytes. */
  holds(level: number, { statement, proof }: Record<"statement" | "proof", Uint8Array>): boolean {
    const parts = [this.keys, Uint8Array.of(level), statement, proof];
    return level < levels && this.#instance.answer(encodeRequest("verify", parts))[0] === 0;
  }

  /** The keys are the last parts of keys.bin, each after four bytes of length. */
  keyOf(level: number): Uint8Array {
    assert(level < levels, "the level has a key");
    const end = this.keys.length - (levels - 1 - level) * (4 + keyBytes);
    return this.keys.subarray(end - keyBytes, end);
  }
}

let loaded: Totals | undefined;

export async function loadTotals(): Promise<Totals> {
  if (loaded !== undefined) return loaded;
  const [module, keys] = await Promise.all([
    readAsset(new URL("../../totals/totals.wasm", import.meta.url)).then((bytes) =>
      WebAssembly.compile(bytes),
    ),
    readAsset(new URL("../../totals/keys.bin", import.meta.url)),
  ]);
  return (loaded ??= new Totals(module, keys));
}
