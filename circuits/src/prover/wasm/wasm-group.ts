/** One group of points in ffjavascript's WebAssembly: its functions, and room in its memory. */
import type { Curve } from "ffjavascript";
import { defined } from "@pyralog/chain/base";

/** What a worker thread needs of a curve; it cannot import ffjavascript. */
export interface WasmCurve {
  readonly tm: Omit<Curve["tm"], "code">;
  readonly G1: { readonly gAffine: Uint8Array };
  readonly G2: { readonly gAffine: Uint8Array };
}

const pageBytes = 65_536;

export class WasmGroup {
  /** Of a point in memory: with two coordinates, or with a third that saves divisions. */
  readonly affineBytes: number;
  readonly projectiveBytes: number;
  readonly #thread: WasmCurve["tm"];
  readonly #prefix: string;

  /** The curve must have been made for one thread. */
  constructor(curve: WasmCurve, group: "G1" | "G2") {
    this.affineBytes = curve[group].gAffine.length;
    this.projectiveBytes = (this.affineBytes / 2) * 3;
    this.#thread = curve.tm;
    this.#prefix = group === "G1" ? "g1m" : "g2m";
  }

  /** The memory in bytes, until the next `allocate`. */
  get u8(): Uint8Array {
    return this.#thread.u8;
  }

  /** The same in words. */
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

  /** Sees to it that there is so much room which the library may take for itself. */
  leaveRoom(bytes: number): void {
    this.freeFrom(this.allocate(bytes));
  }

  /** Where the next `allocate` begins. */
  get free(): number {
    return this.#thread.u32[0] ?? 0;
  }

  /** Everything from that address on may be used again. */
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
