/**
 * Groth16 proofs for the join-split and the rollup, each made in a child process. Proving keys are
 * too large to ship: a development key is generated at first use, and a ceremony's key is loaded
 * from a file or URL. Both are cached per user. STARKs are made the same way, and need no key.
 */
import { join } from "node:path";
import { concatBytes } from "@pyralog/chain/base";
import type { StarkInput } from "@pyralog/circuits/accounts";
import { faultOf, type JoinSplit } from "@pyralog/circuits/notes";
import type { CompiledFiles, PreparedKey } from "./child-messages.ts";
import { readSources } from "./circuit-sources.ts";
import { joinSplit, labelOf, type Circuit, type CircuitInput } from "./circuit.ts";
import { KeyCache } from "./key-cache.ts";
import { developmentEntryOf, entryOf } from "./manifest.ts";
import type { Proved } from "./prove-input.ts";
import { ProverError } from "./prover-error.ts";
import type { KeyReference } from "./proving-files.ts";
import { runProver, type CircuitText, type ProverOptions } from "./run-prover.ts";
import { readProverSettings } from "./settings.ts";
import { inputOf } from "./witness-input.ts";

export type { Circuit, CustomCircuit } from "./circuit.ts";
export { describeCircuit, setUpCircuit } from "./custom/orders.ts";
export type { CircuitSignals } from "./custom/signals.ts";
export { readCustomCircuit, writeCustomCircuit } from "./custom/sources.ts";
export { buildNativeProver, findNativeProver } from "./native-prover.ts";
export { ProverError, type ProverErrorCode } from "./prover-error.ts";
export type { KeyReference } from "./proving-files.ts";
export type { ProverOptions, ProverProgress } from "./run-prover.ts";
export { readProverSettings, type ProverSettings } from "./settings.ts";

export { withLock } from "./build-lock.ts";
export { coordinatesOf } from "./check-proof.ts";
export type { PreparedKey } from "./child-messages.ts";
export { labelOf } from "./circuit.ts";
export { domainOf, readConstraints } from "./constraints.ts";
export { developmentSecrets } from "./development-secrets.ts";
export { hashOfFile, isFromSystem, type CachedFile } from "./key-cache.ts";
export { readKeyHeader, readSection } from "./key-header.ts";
export { pointBytes, viewOf } from "./sections.ts";
export { withVerificationKey } from "./verification-key-json.ts";

interface SplitOptions extends ProverOptions {
  /** For chains without a key registry: the hash of a verification key in the manifest. */
  readonly verificationKey?: string;
}

/** The proof has been verified. @throws ProverError */
export async function proveCircuit(
  { circuit, input }: { readonly circuit: Circuit; readonly input: CircuitInput },
  options: ProverOptions = {},
): Promise<Proved> {
  const proved = await runProver({ ...textOf(circuit), task: { kind: "prove", input } }, options);
  return { ...proved, proof: Uint8Array.from(proved.proof) };
}

/** The STARK has been verified. @throws ProverError */
export async function proveStark(
  { statement, witness, prefix }: StarkInput,
  options: Pick<ProverOptions, "progress" | "signal"> = {},
): Promise<Uint8Array> {
  const noCircuit = { label: "stark", sources: new Map<string, string>(), expected: undefined };
  const task = { kind: "stark", statement, witness } as const;
  return concatBytes([prefix, await runProver({ ...noCircuit, task }, options)]);
}

/** Generates or loads the proving key if it is not cached. @throws ProverError */
export async function prepareKey(
  circuit: Circuit,
  options: ProverOptions = {},
): Promise<PreparedKey> {
  return runProver({ ...textOf(circuit), task: { kind: "prepare" } }, options);
}

/** Compiles the circuit if it is not cached. @throws ProverError */
export async function compileCached(
  circuit: Circuit,
  options: ProverOptions = {},
): Promise<CompiledFiles> {
  return runProver({ ...textOf(circuit), task: { kind: "compile" } }, options);
}

/**
 * The two files with which a page proves private transfers, by the names that it asks for. They are
 * built or loaded if they are not cached. @throws ProverError
 */
export async function prepareBrowserFiles(
  options: ProverOptions = {},
): Promise<ReadonlyMap<string, string>> {
  const key = await prepareKey(joinSplit, options);
  const { witness } = await compileCached(joinSplit, options);
  return new Map([
    [`${key.provingKey}.zkey`, key.path],
    [`${witness.hash}.wasm`, witness.path],
  ]);
}

/** The path of one of those files, if the user's cache has it. Nothing is built or loaded. */
export async function findBrowserFile(name: string): Promise<string | undefined> {
  const [, hash, extension] = /^([\da-f]{64})\.(zkey|wasm)$/.exec(name) ?? [];
  const cache = new KeyCache([join(readProverSettings().cache, "proving-keys")], joinSplit.name);
  return (await cache.find(extension === "wasm" ? "wasm" : "zkey", hash))?.path;
}

/** Proves a private transfer. @returns 256 bytes. @throws ProverError */
export async function prove(split: JoinSplit, options: SplitOptions): Promise<Uint8Array> {
  const fault = faultOf(split);
  if (fault !== undefined) throw new ProverError("STATEMENT_BROKEN", { fault });
  const key = options.key ?? listedKey(options.verificationKey);
  const input = inputOf(split);
  return (await proveCircuit({ circuit: joinSplit, input }, { ...options, key })).proof;
}

function textOf(circuit: Circuit): CircuitText {
  const label = labelOf(circuit);
  return { label, sources: readSources(circuit), expected: developmentEntryOf(circuit) };
}

function listedKey(verificationKey: string | undefined): KeyReference {
  const entry = entryOf(verificationKey);
  if (entry !== undefined) return { hash: entry.provingKey, isDevelopment: entry.isDevelopment };
  throw new ProverError("KEY_UNKNOWN", { verificationKey: verificationKey ?? "development" });
}
