/** What a call needs of its caller. The CLI's `Context` is one, and `contextOf` makes another. */
import { fetchChain, type Chain, type Rpc } from "#client";
import { bech32FromAddress, hexFromAddress, type Result } from "#text";
import type { Prover, ProvingStep } from "./prover.ts";

/** As the CLI's flags of the same names. */
export interface CallOptions {
  readonly dryRun?: boolean;
  readonly gas?: string;
  readonly fees?: string;
  readonly feeGranter?: string | undefined;
  readonly onBehalfOf?: string | undefined;
  readonly memo?: string;
  readonly wait?: string;
  readonly passwordFile?: string;
  /** A file or URL; only for calls that prove. */
  readonly provingKey?: string | undefined;
  /** Where a page finds the files of `pyralog prover export`. */
  readonly provingFiles?: string | undefined;
  /** Only for the rollup. */
  readonly sequencer?: string;
  readonly rollup?: string;
  readonly timeout?: string;
  /** As `fees`, but for a signed rollup operation alone. Only programs set it. */
  readonly operationFee?: string;
}

export interface Party {
  readonly address: Uint8Array;
  /** The key's name, if it is a local key. */
  readonly name: string | undefined;
}

/** Takes progress, previews and warnings. */
export interface Output {
  say(text: string): void;
  /** Takes the stages of long work. Without it they are said as lines. */
  readonly progress?: ((step: ProvingStep) => void) | undefined;
  /** What is known of work that then fails, such as an operation that is not final. */
  answer(result: Result): void;
}

export interface CallContext {
  readonly rpc: Rpc;
  readonly options: CallOptions;
  readonly settings: { readonly "gas-price"?: string; readonly sequencer?: string };
  /** Holds scans of the shielded pool, and proving keys of earlier releases. */
  readonly cacheDirectory: string;
  readonly output: Output;
  readonly prompter: {
    confirm(question: string): Promise<void>;
    secret(question: string): Promise<string>;
  };
  /** The user's named keys. A program has none. */
  readonly keystore: {
    has(name: string): boolean;
    holds(address: Uint8Array): boolean;
    show(name: string): { readonly address: Uint8Array };
  };
  /** The data port of the local network, if there is one. */
  readonly localEndpoint: string | undefined;
  /** Fetched once per context. */
  chain(): Promise<Chain>;
  /** Undefined for the real prover, which is loaded with the first proof. */
  readonly prover: Prover | undefined;
  /** An address in bech32 and in hex. */
  spelled(address: Uint8Array, prefix: string): { readonly address: string; readonly hex: string };
}

/** The context of one library call: no home directory, output or prompts. */
export function contextOf(
  rpc: Rpc,
  options: {
    readonly memo?: string | undefined;
    readonly cacheDirectory?: string;
    readonly provingKey?: string | undefined;
    readonly prover?: Prover | undefined;
    readonly flags?: CallOptions;
    readonly feeGranter?: string | undefined;
    readonly onBehalfOf?: string | undefined;
    /** With its unit, such as `1000000000apyr`. */
    readonly gasPrice?: string | undefined;
    readonly progress?: Output["progress"];
    /** Receives lines of progress. */
    readonly say?: ((text: string) => void) | undefined;
  } = {},
): CallContext {
  const { memo = "", provingKey, flags, cacheDirectory = "", prover, gasPrice, say } = options;
  const { feeGranter, onBehalfOf, progress } = options;
  let chain: Promise<Chain> | undefined;
  return {
    rpc,
    options: { feeGranter, onBehalfOf, ...flags, memo, provingKey },
    settings: gasPrice === undefined ? {} : { "gas-price": gasPrice },
    cacheDirectory,
    output: { say: (text) => say?.(text), progress, answer: () => undefined },
    prompter: {
      confirm: () => Promise.resolve(),
      secret: () => Promise.reject(new Error("there is nobody to ask")),
    },
    keystore: { has: () => false, holds: () => false, show: noKey },
    localEndpoint: undefined,
    chain: () => (chain ??= fetchChain(rpc)),
    prover,
    spelled,
  };
}

export function spelled(address: Uint8Array, prefix: string): ReturnType<CallContext["spelled"]> {
  return { address: bech32FromAddress(address, prefix), hex: hexFromAddress(address) };
}

function noKey(name: string): never {
  throw new Error(`a program has no stored key, such as ${name}`);
}
