/**
 * What a prover needs, in the layout of a finished ceremony: the sources in `circuit/`,
 * `proving-key.zkey` and `verification-key.json`. It holds no secrets. The wallet keeps a copy of
 * each registered circuit that it has used, in `circuits/` of its home.
 */
import * as fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { ChainError, equalBytes } from "@pyralog/chain/base";
import type { RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import * as prover from "@pyralog/circuits/prover";
import { keyIdOf } from "@pyralog/circuits/verification-key";
import {
  assertRegistered,
  folderNames,
  openFolder,
  registeredKey,
  type LocalCircuit,
} from "@pyralog/sdk/circuit-files";
import { canonicalKey } from "@pyralog/sdk/circuits";
import { sayingStages, usage } from "@pyralog/sdk/context";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { writing } from "./snarkjs-files.ts";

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

/** Checks that the proving key matches the verification key. @throws CommandError */
export async function checkKeyPair({ provingKey: path, keyJson }: LocalCircuit): Promise<void> {
  const own = await prover.withVerificationKey({ path, hash: "" }).catch((error: unknown) => {
    if (!(error instanceof Error)) throw error;
    throw usage(`${path} is not a proving key: ${error.message}`);
  });
  if (equalBytes(canonicalKey(JSON.parse(own.verificationKeyJson)), canonicalKey(keyJson))) return;
  throw usage(`${folderNames.key} is not the verification key of ${path}; get the folder again`);
}

/** The folder appears whole or not at all, and never replaces one that has files. */
export function saveFolder(local: LocalCircuit, folder: string): void {
  const path = resolve(folder);
  writing(folder, () => {
    fs.mkdirSync(dirname(path), { recursive: true });
    const draft = fs.mkdtempSync(`${path}.part-`);
    try {
      prover.writeCustomCircuit(local.circuit, join(draft, folderNames.sources));
      fs.copyFileSync(local.provingKey, join(draft, folderNames.proving));
      const key = `${JSON.stringify(local.keyJson, null, 1)}\n`;
      fs.writeFileSync(join(draft, folderNames.key), key, { flush: true });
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
  const key = canonicalKey(registeredKey(registered));
  const path = folder ?? keptFolder(context, key);
  if (folder === undefined && !fs.existsSync(path)) return undefined;
  const local = await openFolder(context, path);
  assertRegistered(local, { registered, path });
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

function keptFolder({ home }: Context, key: Uint8Array): string {
  return join(home, "circuits", keyIdOf(key).slice(0, 32));
}
