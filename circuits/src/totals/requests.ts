/** The requests of circuits/totals/src/lib.rs, and an instance of the module that answers them. */
import { bytesFromText, concatBytes, textFromBytes } from "@pyralog/chain/base";
import { TotalsError } from "./totals-error.ts";

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  reserve(length: number): number;
  address(): number;
  answer(): number;
}

declare const WebAssembly: {
  readonly Instance: new (module: object, imports: object) => { readonly exports: Exports };
  readonly RuntimeError: ErrorConstructor;
};

export class Instance {
  readonly #module: object;
  #exports: Exports | undefined;

  constructor(module: object) {
    this.#module = module;
  }

  /** Returns 0 and the result, or 1 and the reason for a refusal. A trap is a refusal. */
  answer(request: Uint8Array): Uint8Array {
    const exports = this.#exports ?? this.#instantiate();
    // A trap leaves the instance in an unknown state.
    this.#exports = undefined;
    try {
      viewOf(exports, exports.reserve(request.length)).set(request);
      const length = exports.answer();
      this.#exports = exports;
      return viewOf(exports, exports.address()).slice(0, length);
    } catch (error) {
      if (!(error instanceof WebAssembly.RuntimeError)) throw error;
      return bytesFromText(`\u0001the module stopped (${error.message})`);
    }
  }

  #instantiate(): Exports {
    const fill = (address: number, length: number): void =>
      viewOf(exports, address).set(crypto.getRandomValues(new Uint8Array(length)));
    const { exports } = new WebAssembly.Instance(this.#module, { host: { fill_random: fill } });
    return exports;
  }
}

/** An address above 2 GiB arrives as a negative number. */
function viewOf({ memory }: Exports, address: number): Uint8Array {
  return new Uint8Array(memory.buffer, address >>> 0);
}

export function encodeRequest(kind: string, parts: readonly Uint8Array[]): Uint8Array {
  return concatBytes(
    [bytesFromText(kind), ...parts].flatMap((part) => {
      const length = new Uint8Array(4);
      new DataView(length.buffer).setUint32(0, part.length, true);
      return [length, part];
    }),
  );
}

export function proveRequest(asked: {
  readonly keys: Uint8Array;
  readonly level: number;
  readonly inputs: Uint8Array;
  /** Of the children. */
  readonly proofs: readonly Uint8Array[];
}): Uint8Array {
  const { keys, level, inputs, proofs } = asked;
  return encodeRequest("prove", [keys, Uint8Array.of(level), inputs, ...proofs]);
}

/** @throws TotalsError `PROOF_FAILED` */
export function resultOf(answer: Uint8Array): Uint8Array {
  if (answer[0] === 0) return answer.subarray(1);
  throw new TotalsError("PROOF_FAILED", `the prover failed: ${textFromBytes(answer.subarray(1))}`);
}
