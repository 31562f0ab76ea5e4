/** The four steps of a ceremony. Each leaves the folder as it was if it fails. */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { buildBn128 } from "ffjavascript";
import { powersOfTau, zKey } from "snarkjs";
import { hexFromBytes } from "@pyralog/chain/base";
import {
  compileCached,
  domainOf,
  hashOfFile,
  isFromSystem,
  labelOf,
  readConstraints,
  withVerificationKey,
  writeCustomCircuit,
  type CachedFile,
  type Circuit,
  type PreparedKey,
} from "#prover";
import { keyFromJson } from "#verifier";
import { CeremonyError } from "./ceremony-error.ts";
import { CeremonyFolder, type Description } from "./folder.ts";
import { proposalOf } from "./proposal.ts";
import { runStep, withCurve, type See } from "./snarkjs.ts";
import {
  isPrepared,
  powerOf,
  refuseEmptyPhase2,
  verifyPhase1,
  verifyPhase2,
  type Contribution,
} from "./transcripts.ts";

export interface CeremonyStatus extends Description {
  readonly stage: CeremonyFolder["stage"];
  /** The verified contributions of phase 1, then those of phase 2. */
  readonly phases: readonly (readonly Contribution[])[];
  /** Once finalized. */
  readonly key?: PreparedKey;
}

interface FinalOptions {
  readonly beacon?: string | undefined;
  readonly url?: string | undefined;
  readonly keyOnly?: boolean;
}

/** A beacon is hashed 2^10 times, the least that snarkjs takes. */
const beaconExponent = 10;
/** snarkjs cuts longer names. */
const nameBytesMax = 64;

/** All methods throw CeremonyError or ProverError. */
export class Ceremony {
  readonly folder: CeremonyFolder;
  readonly #see: See;
  readonly #compile: (circuit: Circuit) => Promise<CachedFile>;

  /** `compile` gives the constraints; tests put a small circuit in their place. */
  constructor(
    path: string,
    options: { readonly see: See; readonly compile?: (circuit: Circuit) => Promise<CachedFile> },
  ) {
    const { see } = options;
    this.folder = new CeremonyFolder(path);
    this.#see = see;
    this.#compile =
      options.compile ??
      (async (circuit) => (await compileCached(circuit, { progress: see })).constraints);
  }

  /** Opens phase 1; or phase 2, given the file of a finished phase 1. */
  async init(circuit: Circuit, phase1?: string): Promise<CeremonyStatus> {
    const { folder } = this;
    const label = labelOf(circuit);
    const given = phase1 === undefined ? undefined : resolve(phase1);
    if (given !== undefined && !existsSync(given)) throw argumentError(`There is no file ${given}`);
    const power = given === undefined ? Infinity : await powerOf(given);
    await mkdir(folder.path, { recursive: true }).catch((error: unknown) => this.#blame(error));
    return this.#change(async () => {
      if ((await readdir(folder.path)).some((name) => !/\.(?:lock|part)$/.test(name))) {
        throw new CeremonyError("CEREMONY_EXISTS", { folder: folder.path });
      }
      const { path, hash } = await this.#compile(circuit);
      const needed = Math.log2(domainOf(readConstraints(await readFile(path))));
      const phases: (readonly Contribution[])[] = [];
      if (given === undefined) {
        await this.#openPhase1(needed);
      } else if (power < needed) {
        const sizes = { power: String(power), needed: String(needed) };
        throw new CeremonyError("PHASE1_TOO_SMALL", { path: given, ...sizes });
      } else {
        phases.push(await verifyPhase1(given, this.#see));
        await this.#openPhase2(given, path);
      }
      if (circuit.name === "custom") writeCustomCircuit(circuit, folder.sources);
      const description: Description = { circuit: label, constraints: hash };
      await this.#write(folder.description, jsonText(description));
      return { ...description, stage: folder.stage, phases };
    });
  }

  /** Mixes fresh randomness, which is never stored, into the open phase. */
  async contribute(name: string): Promise<{ readonly phase: 1 | 2; readonly hash: string }> {
    if (name.trim() === "" || Buffer.byteLength(name) > nameBytesMax || /\p{Cc}/u.test(name)) {
      throw argumentError(`A name is one line of 1 to ${nameBytesMax} bytes`);
    }
    const { folder } = this;
    await folder.describe();
    return this.#change(async () => {
      if (folder.stage === "finalized") {
        throw new CeremonyError("CEREMONY_FINISHED", { folder: folder.path });
      }
      const phase = folder.stage === "phase1" ? 1 : 2;
      const [path, tool] = phase === 1 ? [folder.phase1, powersOfTau] : [folder.phase2, zKey];
      const draft = folder.draft("contribution");
      const step = { stage: `Contributing to phase ${phase}`, path, see: this.#see };
      const { value } = await runStep(step, (logger) =>
        tool.contribute(path, draft, name, randomBytes(64).toString("hex"), logger),
      );
      await folder.commit(draft, path);
      return { phase, hash: hexFromBytes(value) };
    });
  }

  /** Checks every contribution so far, against the circuit of this installation. */
  async verify(): Promise<CeremonyStatus> {
    await this.folder.describe();
    return withCurve(() => this.#verify());
  }

  /**
   * Verifies and closes the open phase. Closing phase 2 writes the keys and the proposal; after
   * that, only the proposal is written again.
   */
  async finalize(options: FinalOptions): Promise<CeremonyStatus> {
    const { folder } = this;
    await folder.describe();
    return this.#change(async () => {
      const beacon = checkFinalOptions(options, folder.stage);
      const { circuit } = await folder.describe();
      if (circuit === "custom" && (options.url !== undefined || options.keyOnly === true)) {
        throw argumentError("--url and --key-only are for proposals; a custom circuit needs none");
      }
      const status = await this.#verify();
      const phases = [...status.phases];
      let path = folder.stage === "phase1" ? folder.phase1 : folder.phase2;
      if (beacon !== undefined) {
        const hash = await this.#applyBeacon(path, beacon);
        phases.push([...(phases.pop() ?? []), { name: "beacon", hash, beacon }]);
        path = folder.draft("beacon");
      }
      if (folder.stage === "phase1") {
        await this.#openPhase2(path, await this.#constraints());
        return { ...status, phases, stage: folder.stage };
      }
      const key = status.key ?? (await this.#closePhase2(path));
      const { url = "", keyOnly = false } = options;
      await this.#write(folder.verificationKey, key.verificationKeyJson);
      const proposal = proposalOf(key, { circuit: status.circuit, url, keyOnly, phases });
      // A custom circuit is registered without a vote.
      if (status.circuit !== "custom") await this.#write(folder.proposal, jsonText(proposal));
      return { ...status, phases, stage: folder.stage, key };
    });
  }

  async #verify(): Promise<CeremonyStatus> {
    const { stage, phase1, phase2, provingKey } = this.folder;
    const { circuit, constraints: hash } = await this.folder.describe();
    const path = stage === "finalized" ? provingKey : phase2;
    if (stage !== "phase1") await refuseEmptyPhase2(path);
    const constraints = await this.#constraints();
    const phases = [await verifyPhase1(phase1, this.#see)];
    if (stage !== "phase1") {
      phases.push(await verifyPhase2(path, { constraints, phase1, see: this.#see }));
    }
    const status = { circuit, constraints: hash, stage, phases };
    return stage === "finalized" ? { ...status, key: await checkedKey(path) } : status;
  }

  async #constraints(): Promise<string> {
    const { circuit, constraints, parsed } = await this.folder.describe();
    const { path, hash } = await this.#compile(parsed);
    if (hash !== constraints) throw new CeremonyError("CIRCUIT_DIFFERS", { circuit });
    return path;
  }

  async #openPhase1(power: number): Promise<void> {
    const { folder } = this;
    const draft = folder.draft("phase1");
    const curve = await buildBn128();
    await runStep({ stage: "Opening phase 1", path: folder.phase1, see: this.#see }, (logger) =>
      powersOfTau.newAccumulator(curve, power, draft, logger),
    );
    await folder.commit(draft, folder.phase1);
  }

  async #openPhase2(path: string, constraints: string): Promise<void> {
    const { folder } = this;
    const [prepared, first] = [folder.draft("phase1"), folder.draft("phase2")];
    const step = { path, see: this.#see };
    if (await isPrepared(path)) {
      await copyFile(path, prepared);
    } else {
      const stage = "Preparing phase 2, the longest step";
      await runStep({ ...step, stage, power: await powerOf(path) }, (logger) =>
        powersOfTau.preparePhase2(path, prepared, logger),
      );
    }
    await runStep({ ...step, stage: "Opening phase 2" }, (logger) =>
      zKey.newZKey(constraints, prepared, first, logger),
    );
    await folder.commit(prepared, folder.phase1);
    await folder.commit(first, folder.phase2);
  }

  async #applyBeacon(path: string, beacon: string): Promise<string> {
    const tool = path === this.folder.phase1 ? powersOfTau : zKey;
    const step = { stage: "Applying the beacon", path, see: this.#see };
    const { value } = await runStep(step, (logger) =>
      tool.beacon(path, this.folder.draft("beacon"), "beacon", beacon, beaconExponent, logger),
    );
    return hexFromBytes(value);
  }

  async #closePhase2(path: string): Promise<PreparedKey> {
    const { folder } = this;
    const key = await checkedKey(path);
    await folder.commit(path, folder.provingKey);
    await rm(folder.phase2, { force: true });
    return { ...key, path: folder.provingKey };
  }

  async #write(path: string, text: string): Promise<void> {
    await writeFile(this.folder.draft("text"), text);
    await this.folder.commit(this.folder.draft("text"), path);
  }

  #change<Value>(work: () => Promise<Value>): Promise<Value> {
    const onWait = (): void => this.#see({ stage: "Waiting for another process", done: 0 });
    return this.folder
      .change(() => withCurve(work), onWait)
      .catch((error: unknown) => this.#blame(error));
  }

  #blame(error: unknown): never {
    if (!isFromSystem(error)) throw error;
    const facts = { folder: this.folder.path, reason: error.message };
    throw new CeremonyError("CEREMONY_FOLDER_UNUSABLE", facts);
  }
}

/** @returns the beacon as snarkjs takes it */
function checkFinalOptions(
  { beacon, url, keyOnly = false }: FinalOptions,
  stage: CeremonyFolder["stage"],
): string | undefined {
  if (stage === "phase1" && (url !== undefined || keyOnly)) {
    throw argumentError("--url and --key-only are for the proposal: give them to finalize phase 2");
  }
  if (url !== undefined && !(/^https?:\/\/\S+$/.test(url) && URL.canParse(url))) {
    throw argumentError("The proving key's URL begins with https:// or http://");
  }
  if (beacon === undefined) return undefined;
  if (stage === "finalized") throw argumentError("The key is final: leave out --beacon");
  const digits = /^(?:0x)?((?:[\da-f]{2}){1,255})$/.exec(beacon.toLowerCase())?.[1];
  if (digits !== undefined) return digits;
  throw argumentError("A beacon is 1 to 255 bytes in hex, such as the hash of a block");
}

/** Applies the chain's own test for weak keys. */
async function checkedKey(path: string): Promise<PreparedKey> {
  const key = await withVerificationKey({ path, hash: await hashOfFile(path) });
  const checked = keyFromJson(JSON.parse(key.verificationKeyJson));
  if (checked.kind === "ok") return key;
  throw new CeremonyError("TRANSCRIPT_INVALID", { path, reason: checked.error.code });
}

function argumentError(reason: string): CeremonyError {
  return new CeremonyError("CEREMONY_ARGUMENT", { reason });
}

function jsonText(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
