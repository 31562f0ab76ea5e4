/** Declarations for the untyped packages in use, and for WebAssembly. */

declare namespace WebAssembly {
  class Memory {
    readonly buffer: ArrayBuffer;
    constructor(pages: { readonly initial: number });
    grow(pages: number): number;
  }
  class Module {
    readonly [Symbol.toStringTag]: string;
    constructor(program: Uint8Array);
  }
  class Instance {
    readonly exports: Readonly<Record<string, (...args: readonly number[]) => number>>;
    constructor(module: Module, imports: Readonly<Record<string, unknown>>);
  }
}

declare module "ffjavascript" {
  export interface WasmThread {
    /** The compiled module; set only for a single-threaded curve. */
    readonly code: Uint8Array<ArrayBuffer>;
    readonly memory: WebAssembly.Memory;
    readonly instance: {
      readonly exports: Readonly<Record<string, (...args: readonly number[]) => number>>;
    };
    /** The first word is where free memory begins. */
    u32: Uint32Array;
    u8: Uint8Array;
    alloc(bytes: number): number;
  }
  export interface CurveGroup {
    /** The generator: affine, in Montgomery form. */
    readonly gAffine: Uint8Array;
    toAffine(point: Uint8Array): Uint8Array;
    isZero(point: Uint8Array): boolean;
    /** Whether it is on the curve. */
    isValid(point: Uint8Array): boolean;
    neg(point: Uint8Array): Uint8Array;
    add(one: Uint8Array, other: Uint8Array): Uint8Array;
    timesFr(point: Uint8Array, scalar: Uint8Array): Uint8Array;
    /** Big-endian coordinates, as EIP-197 orders them. */
    toRprUncompressed(bytes: Uint8Array, offset: number, point: Uint8Array): void;
    /** Σ kᵢ·Pᵢ: affine points in Montgomery form, and a number of 32 bytes for each. */
    multiExpAffine: (points: Uint8Array, numbers: Uint8Array) => Promise<Uint8Array>;
  }
  export interface Curve {
    readonly tm: WasmThread;
    readonly G1: CurveGroup;
    readonly G2: CurveGroup;
    /** Scalars, in Montgomery form. */
    readonly Fr: {
      readonly one: Uint8Array;
      /** Entry k is a root of unity of order 2^k. */
      readonly w: readonly Uint8Array[];
      random(): Uint8Array;
      mul(one: Uint8Array, other: Uint8Array): Uint8Array;
      neg(value: Uint8Array): Uint8Array;
      inv(value: Uint8Array): Uint8Array;
      /** Without the Montgomery factor. */
      toRprLE(bytes: Uint8Array, offset: number, value: Uint8Array): void;
    };
    /** Whether the product of the pairings is 1. Points of G1 and G2 alternate. */
    pairingEq(...points: readonly Uint8Array[]): Promise<boolean>;
    terminate(): Promise<void>;
  }
  /** WebAssembly instructions, as each function of the builder returns them. */
  export type WasmCode = readonly number[];
  export interface WasmFunctionBody {
    getLocal(name: string): WasmCode;
    setLocal(name: string, value: WasmCode): WasmCode;
    call(name: string, ...args: readonly WasmCode[]): WasmCode;
    /** Neither branch leaves a value on the stack. */
    if(condition: WasmCode, then: WasmCode, otherwise?: WasmCode): WasmCode;
    block(body: WasmCode): WasmCode;
    loop(...body: readonly WasmCode[]): WasmCode;
    br(depth: number): WasmCode;
    br_if(depth: number, condition: WasmCode): WasmCode;
    i32_const(value: number): WasmCode;
    i32_load(address: WasmCode, offset: number): WasmCode;
    i32_add(one: WasmCode, other: WasmCode): WasmCode;
    i32_eqz(value: WasmCode): WasmCode;
    i64_const(value: number | bigint): WasmCode;
    i64_load(address: WasmCode, offset: number): WasmCode;
    i64_store(address: WasmCode, offset: number, value: WasmCode): WasmCode;
    i64_add(one: WasmCode, other: WasmCode): WasmCode;
    i64_sub(one: WasmCode, other: WasmCode): WasmCode;
    i64_mul(one: WasmCode, other: WasmCode): WasmCode;
    i64_and(one: WasmCode, other: WasmCode): WasmCode;
    i64_or(one: WasmCode, other: WasmCode): WasmCode;
    i64_xor(one: WasmCode, other: WasmCode): WasmCode;
    i64_lt_u(one: WasmCode, other: WasmCode): WasmCode;
    i64_extend_i32_u(value: WasmCode): WasmCode;
    i64_shr_s(value: WasmCode, bits: WasmCode): WasmCode;
    i64_shl(value: WasmCode, bits: WasmCode): WasmCode;
    i64_shr_u(value: WasmCode, bits: WasmCode): WasmCode;
  }
  export interface WasmFunctionBuilder {
    locals: readonly unknown[];
    code: WasmCode;
    addParam(name: string, type: "i32" | "i64"): void;
    addLocal(name: string, type: "i32" | "i64"): void;
    addCode(...code: readonly WasmCode[]): void;
    getCodeBuilder(): WasmFunctionBody;
  }
  export interface WasmModuleBuilder {
    addFunction(name: string): WasmFunctionBuilder;
    exportFunction(name: string): void;
    readonly functions: readonly WasmFunctionBuilder[];
    readonly functionIdxByName: Readonly<Record<string, number>>;
    /** `q` is a field module's order. */
    readonly modules: Readonly<Record<string, { readonly q: bigint }>>;
    /** Allocates permanently, and returns the address. */
    alloc(bytes: number): number;
  }
  /** `extend` may add functions to those of the curve. */
  export function buildBn128(
    singleThread?: boolean,
    extend?: (module: WasmModuleBuilder) => void,
  ): Promise<Curve>;
}

declare module "circom2" {
  export const bindings: Readonly<Record<string, unknown>>;
  export class CircomRunner {
    constructor(options: {
      readonly args: readonly string[];
      readonly env: Readonly<Record<string, string>>;
      readonly preopens: Readonly<Record<string, string>>;
      readonly bindings: Readonly<Record<string, unknown>>;
    });
    execute(program: Uint8Array): Promise<unknown>;
  }
}

declare module "snarkjs" {
  /** An in-memory file; output written to it ends up in `data`. */
  export interface MemoryFile {
    readonly type: "mem";
    data?: Uint8Array;
  }
  export interface Logger {
    debug(text: string): void;
    log(text: string): void;
    info(text: string): void;
    warn(text: string): void;
    error(text: string): void;
  }
  export interface Groth16Proof {
    readonly pi_a: readonly string[];
    readonly pi_b: readonly (readonly string[])[];
    readonly pi_c: readonly string[];
  }
  export type VerificationKey = Readonly<Record<string, unknown>>;
  export const wtns: {
    calculate(
      input: Readonly<Record<string, unknown>>,
      program: MemoryFile,
      witness: MemoryFile,
    ): Promise<void>;
  };
  /** Both methods return the contribution's hash. */
  interface Phase {
    contribute(
      ...args: [from: string, to: string, name: string, entropy: string, logger?: Logger]
    ): Promise<Uint8Array>;
    beacon(
      ...args: [
        from: string,
        to: string,
        name: string,
        hex: string,
        exponent: number,
        logger?: Logger,
      ]
    ): Promise<Uint8Array | false>;
  }
  export const powersOfTau: Phase & {
    newAccumulator(
      ...args: [curve: unknown, power: number, to: string, logger?: Logger]
    ): Promise<Uint8Array>;
    preparePhase2(from: string, to: string, logger?: Logger): Promise<void>;
    verify(path: string, logger?: Logger): Promise<boolean>;
  };
  export const zKey: Phase & {
    newZKey(
      ...args: [r1cs: string, ptau: string, to: string, logger?: Logger]
    ): Promise<Uint8Array | -1>;
    verifyFromInit(
      ...args: [initial: string, ptau: string, zkey: string, logger?: Logger]
    ): Promise<boolean>;
    exportVerificationKey(key: MemoryFile | string): Promise<VerificationKey>;
  };
  export const groth16: {
    prove(
      key: MemoryFile | string,
      witness: MemoryFile,
      logger?: Logger,
      options?: { readonly singleThread?: boolean },
    ): Promise<{ readonly proof: Groth16Proof; readonly publicSignals: readonly string[] }>;
    verify(key: VerificationKey, inputs: readonly string[], proof: Groth16Proof): Promise<boolean>;
  };
}
