/**
 * What a prover needs, in the layout of a finished ceremony: the sources in `circuit/`,
 * `proving-key.zkey` and `verification-key.json`. It holds no secrets. The wallet keeps a copy of
 * each registered circuit that it has used, in `circuits/` of its home.
 */
import * as fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { ChainError, equalBytes, textFromBytes } from "@pyralog/chain/base";
import type { RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import * as prover from "@pyralog/circuits/prover";
import { keyIdOf } from "@pyralog/circuits/verification-key";
import { plain } from "@pyralog/sdk/text";
import { CommandError, sayingStages, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { parseJson } from "@pyralog/sdk/files";
import { inOrder, readJson, type Values } from "./signals.ts";
import { canonicalKey, writing, type Proof } from "./snarkjs-files.ts";

export interface LocalCircuit {
  readonly circuit: prover.CustomCircuit;
  readonly signals: prover.CircuitSignals;
  readonly provingKey: string;
  /** The verification key, parsed but not checked. */
  readonly keyJson: unknown;
}

const names = { sources: "circuit", proving: "proving-key.zkey", key: "verification-key.json" };

export function isFolder(path: string): boolean {
  return fs.existsSync(path) && fs.statSync(path).isDirectory();
}

/** Compiles a `.circom` file, and makes keys from fresh secrets. */
export async function setUp(context: Context, file: string): Promise<LocalCircuit> {
  const options = { progress: sayingStages(context) };
  const circuit = prover.readCustomCircuit(file);
  const signals = await prover.describeCircuit(circuit, options).catch((error: unknown) => {
    if (!(error instanceof prover.ProverError) || error.code !== "CIRCUIT_INVALID") throw error;
    // The compiler's report has many lines, and an error's message only one.
    const report = error.message.replaceAll("main.circom", basename(file));
    context.output.say(report.slice(report.indexOf("\n") + 1));
    const message = `${file} does not compile: ${/^error.*/m.exec(report)?.[0] ?? "see above"}`;
    throw new ChainError({ code: error.code, message });
  });
  const { path, verificationKeyJson } = await prover.setUpCircuit(circuit, options);
  return { circuit, signals, provingKey: path, keyJson: JSON.parse(verificationKeyJson) };
}

export function keyFileIn(folder: string): string {
  const missing = Object.values(names).find((name) => !fs.existsSync(join(folder, name)));
  if (missing === undefined) return join(folder, names.key);
  throw usage(
    `${folder} is not a circuit's folder: it has no ${missing}. ` +
      "Make one with `pyralog proof setup FILE.circom --output FOLDER`, or finalize its ceremony",
  );
}

export async function openFolder(context: Context, folder: string): Promise<LocalCircuit> {
  const keyJson = readJson(keyFileIn(folder));
  const circuit = prover.readCustomCircuit(join(folder, names.sources, "main.circom"));
  const signals = await prover.describeCircuit(circuit, { progress: sayingStages(context) });
  return { circuit, signals, provingKey: resolve(folder, names.proving), keyJson };
}

/** Checks that the proving key matches the verification key. @throws CommandError */
export async function checkKeyPair({ provingKey: path, keyJson }: LocalCircuit): Promise<void> {
  const own = await prover.withVerificationKey({ path, hash: "" }).catch((error: unknown) => {
    if (!(error instanceof Error)) throw error;
    throw usage(`${path} is not a proving key: ${error.message}`);
  });
  if (equalBytes(canonicalKey(JSON.parse(own.verificationKeyJson)), canonicalKey(keyJson))) return;
  throw usage(`${names.key} is not the verification key of ${path}; get the folder again`);
}

/** The folder appears whole or not at all, and never replaces one that has files. */
export function saveFolder(local: LocalCircuit, folder: string): void {
  const path = resolve(folder);
  writing(folder, () => {
    fs.mkdirSync(dirname(path), { recursive: true });
    const draft = fs.mkdtempSync(`${path}.part-`);
    try {
      prover.writeCustomCircuit(local.circuit, join(draft, names.sources));
      fs.copyFileSync(local.provingKey, join(draft, names.proving));
      const key = `${JSON.stringify(local.keyJson, null, 1)}\n`;
      fs.writeFileSync(join(draft, names.key), key, { flush: true });
      fs.chmodSync(draft, 0o755);
      fs.renameSync(draft, path);
    } finally {
      fs.rmSync(draft, { recursive: true, force: true });
    }
  });
}

/** Copies the circuit into the wallet's home, and returns that folder. */
export function keep(context: Context, local: LocalCircuit): string {
  const folder = keptFolder(context, canonicalKey(local.keyJson));
  if (!fs.existsSync(folder) && context.options.dryRun !== true) saveFolder(local, folder);
  return folder;
}

/** Loads the circuit from `folder`, or else from the home. Returns undefined if neither has it. */
export async function findLocal(
  context: Context,
  {
    registered,
    folder,
  }: { readonly registered: RegisteredCircuit; readonly folder?: string | undefined },
): Promise<LocalCircuit | undefined> {
  const { id, circuit } = registered;
  const key = canonicalKey(registeredKey(registered));
  const path = folder ?? keptFolder(context, key);
  if (folder === undefined && !fs.existsSync(path)) return undefined;
  const local = await openFolder(context, path);
  if (!equalBytes(canonicalKey(local.keyJson), key)) {
    throw usage(`${path} has other keys than circuit ${id}; each setup makes new ones`);
  }
  const { outputs, publicInputs } = local.signals;
  if ([outputs, publicInputs].join(";") !== [circuit.outputs, circuit.inputs].join(";")) {
    throw usage(`the sources in ${path} name other public signals than circuit ${id}`);
  }
  keep(context, local);
  return local;
}

export async function requireLocal(
  context: Context,
  wanted: Parameters<typeof findLocal>[1],
): Promise<LocalCircuit> {
  const local = await findLocal(context, wanted);
  if (local !== undefined) return local;
  const { id, owner, circuit } = wanted.registered;
  const source = circuit.url === "" ? `its owner, ${owner}` : plain(circuit.url);
  throw usage(
    `this home lacks the sources and proving key of circuit ${id}: ` +
      `get its folder from ${source}, and pass --circuit FOLDER`,
  );
}

export function registeredKey({ circuit }: RegisteredCircuit): unknown {
  return parseJson(textFromBytes(circuit.verificationKey).replace(/^\uFEFF/, ""), "the key");
}

/** @throws CommandError `USAGE` for a wrong input, `PROOF_FAILED` */
export async function proveWith(
  context: Context,
  { local, values }: { readonly local: LocalCircuit; readonly values: Values },
): Promise<Proof> {
  const { circuit, signals, provingKey } = local;
  inOrder(values, [...signals.publicInputs, ...signals.privateInputs]);
  try {
    const key = { hash: await prover.hashOfFile(provingKey), locations: [provingKey] };
    const order = { circuit, input: Object.fromEntries(values) };
    const proved = await prover.proveCircuit(order, { key, progress: sayingStages(context) });
    return { proof: proved.proof, signals: proved.publicInputs };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const isFalse = cause instanceof prover.ProverError && cause.code === "PROOF_INVALID";
    const reason = isFalse ? `${provingKey} is not the key of these sources` : cause.message;
    throw new CommandError({
      code: "PROOF_FAILED",
      message: `there is no proof. ${reason}`,
      cause,
    });
  }
}

function keptFolder({ home }: Context, key: Uint8Array): string {
  return join(home, "circuits", keyIdOf(key).slice(0, 32));
}
