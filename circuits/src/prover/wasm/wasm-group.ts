/** One curve group in ffjavascript's WebAssembly: its functions and memory allocation. */
import type { Curve } from "ffjavascript";
import { defined } from "@pyralog/chain/base";

/** What a worker thread needs of a curve; it cannot import ffjavascript. */
export interface WasmCurve {
  readonly tm: Omit<Curve["tm"], "code">;
  readonly G1: { readonly gAffine: Uint8Array };
  readonly G2: { readonly gAffine: Uint8Array };
}

/** Threads share the compiled code, and each has its own memory. */
export interface CurveProgram extends Pick<WasmCurve, "G1" | "G2"> {
  readonly module: WebAssembly.Module;
  readonly pages: number;
}

export const pageBytes = 65_536;

export class WasmGroup {
  /** The size of a point in affine and in projective coordinates. */
  readonly affineBytes: number;
  readonly projectiveBytes: number;
  readonly #thread: WasmCurve["tm"];
  readonly #prefix: string;

  /** The curve must be single-threaded. */
  constructor(curve: WasmCurve, group: "G1" | "G2") {
    this.affineBytes = curve[group].gAffine.length;
    this.projectiveBytes = (this.affineBytes / 2) * 3;
    this.#thread = curve.tm;
    this.#prefix = group === "G1" ? "g1m" : "g2m";
  }

  /** A byte view of the memory, valid until the next `allocate`. */
  get u8(): Uint8Array {
    return this.#thread.u8;
  }

  /** A word view of the memory, valid until the next `allocate`. */
  get u32(): Uint32Array {
    return this.#thread.u32;
  }

  allocate(bytes: number): number {
    const thread = this.#thread;
    const at = thread.alloc(bytes);
    const missing = at + bytes - thread.memory.buffer.byteLength;
    if (missing > 0) thread.memory.grow(Math.ceil(missing / pageBytes));
    thread.u8 = new Uint8Array(thread.memory.buffer);
    thread.u32 = new Uint32Array(thread.memory.buffer);
    return at;
  }

  /** Ensures that this much free memory is available to the library. */
  leaveRoom(bytes: number): void {
    this.freeFrom(this.allocate(bytes));
  }

  /** Where the next `allocate` begins. */
  get free(): number {
    return this.#thread.u32[0] ?? 0;
  }

  /** Frees everything from this address on. */
  freeFrom(address: number): void {
    this.#thread.u32[0] = address;
  }

  call(name: string, ...args: readonly number[]): void {
    this.function(name)(...args);
  }

  function(name: string): (...args: readonly number[]) => number {
    const { exports } = this.#thread.instance;
    return defined(exports[`${this.#prefix}_${name}`], `${name} is exported`);
  }
}

export function instantiate({ module, pages, G1, G2 }: CurveProgram): WasmCurve {
  const memory = new WebAssembly.Memory({ initial: pages });
  const tm: WasmCurve["tm"] = {
    memory,
    // The DOM's types, with which the explorer checks this file, allow exports that are not calls.
    instance: Object(new WebAssembly.Instance(module, { env: { memory } })),
    u8: new Uint8Array(memory.buffer),
    u32: new Uint32Array(memory.buffer),
    alloc(bytes) {
      const at = Math.ceil((tm.u32[0] ?? 0) / 8) * 8;
      tm.u32[0] = at + bytes;
      return at;
    },
  };
  return { tm, G1, G2 };
}
