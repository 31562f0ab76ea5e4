/** An instance of stark.wasm, and the buffer through which it is called. */
import { AssertionFailure } from "@pyralog/chain/base";
import { starkProgram } from "./program.ts";

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer };
  reserve(length: number): number;
  address(): number;
  /** These four return the length of their result. */
  hash(isLeaf: number): number;
  trace(split: number): number;
  prove(split: number): number;
  violations(split: number, first: number): number;
  verify(split: number): number;
  proven_bits(updates: number): number;
}

declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: Exports };
  readonly RuntimeError: ErrorConstructor;
};

/**
 * Preallocated, and several times a valid proof's need, so that a machine short of memory fails at
 * start-up instead of trapping and refusing a valid proof.
 */
const heapBytes = 16 * 1024 * 1024;

let compiled: object | undefined;
let shared: Engine | undefined;

export class Engine {
  readonly exports: Exports;

  /** @throws AssertionFailure, so that a node stops rather than disagree with the others */
  constructor() {
    try {
      compiled ??= new WebAssembly.Module(starkProgram());
      this.exports = new WebAssembly.Instance(compiled).exports;
      this.exports.reserve(heapBytes);
    } catch (error) {
      throw new AssertionFailure(`circuits/stark/stark.wasm loads (${String(error)})`);
    }
  }

  /** Fills the buffer with the parts, one after the other. */
  load(...parts: readonly Uint8Array[]): Exports {
    const { exports } = this;
    // An address above 2 GiB arrives as a negative number.
    let offset = exports.reserve(parts.reduce((sum, { length }) => sum + length, 0)) >>> 0;
    for (const part of parts) {
      new Uint8Array(exports.memory.buffer, offset, part.length).set(part);
      offset += part.length;
    }
    return exports;
  }

  result(length: number): Uint8Array {
    const { exports } = this;
    return new Uint8Array(exports.memory.buffer, exports.address() >>> 0, length).slice();
  }
}

/** For short calls. The instance is replaced after a trap, and when it has grown. */
export function withEngine<Value>(call: (engine: Engine) => Value): Value {
  const engine = shared ?? new Engine();
  shared = undefined;
  const value = call(engine);
  if (engine.exports.memory.buffer.byteLength <= 2 * heapBytes) shared = engine;
  return value;
}

export function isTrap(error: unknown): boolean {
  return error instanceof WebAssembly.RuntimeError;
}
