import { assert } from "#base";
import { DigestArea } from "#crypto";
import { requireNative } from "#platform";

/** Pairs hashed by one call: 32 KiB in, 16 KiB out. */
export const batchPairs = 512;

type HashInto = (input: Uint8Array, output: Uint8Array) => void;

/** Hashes batches of sibling pairs, with one native call per batch. */
export class PairHasher {
  readonly input = new Uint32Array(batchPairs * 16);
  readonly output = new Uint32Array(batchPairs * 8);
  readonly #input = new Uint8Array(this.input.buffer);
  readonly #output = new Uint8Array(this.output.buffer);

  /** Computes sha256 of each of the first `pairs` pairs. */
  run(pairs: number): void {
    assert(pairs > 0 && pairs <= batchPairs, "a bench holds that many pairs");
    hashInto(this.#input.subarray(0, pairs * 64), this.#output.subarray(0, pairs * 32));
  }
}

/** Uses the vectorised hasher if it loads, otherwise Node's. */
const hashInto: HashInto = nativeHasher() ?? hashOneByOne;

function nativeHasher(): HashInto | undefined {
  const loaded = attempt();
  if (typeof loaded !== "object" || loaded === null || !("hashInto" in loaded)) return undefined;
  const { hashInto: native } = loaded;
  if (typeof native !== "function") return undefined;
  return (input, output) => {
    native(input, output);
  };
}

function attempt(): unknown {
  try {
    return requireNative("@chainsafe/hashtree");
  } catch (error) {
    // Any load failure is safe, because the fallback gives the same hashes.
    assert(error instanceof Error, "a module fails to load with an error");
    return undefined;
  }
}

/** @internal Exported for its test. */
export function hashOneByOne(input: Uint8Array, output: Uint8Array): void {
  const area = new DigestArea(1);
  for (let pair = 0; pair * 64 < input.length; pair++) {
    area.put(0, input.subarray(pair * 64, pair * 64 + 64));
    output.set(area.bytes, pair * 32);
  }
}
