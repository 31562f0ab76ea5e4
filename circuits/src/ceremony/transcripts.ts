/** Verifies the file of each phase, and lists who contributed to it. */
import { bn254 } from "@noble/curves/bn254.js";
import { powersOfTau, zKey } from "snarkjs";
import { coordinatesOf, developmentSecrets, isFromSystem, readSection } from "#prover";
import { CeremonyError } from "./ceremony-error.ts";
import { runStep, type See } from "./snarkjs.ts";

export interface Contribution {
  /** Chosen by the contributor, and not authenticated. */
  readonly name: string;
  /** What `contribute` printed, in hex. */
  readonly hash: string;
  /** The public value, if this is a beacon. */
  readonly beacon?: string;
}

const g1Bytes = 64;

/** @throws CeremonyError */
export async function verifyPhase1(path: string, see: See): Promise<readonly Contribution[]> {
  await refuseDevelopmentTau(path);
  if ((await wordOf(path, { id: 7, at: 0 })) === 0) throw noContributions(1);
  const stage = "Verifying phase 1";
  const { log } = await runStep({ stage, path, see }, (logger) => powersOfTau.verify(path, logger));
  return contributionsIn(log, 1);
}

/** @throws CeremonyError */
export async function verifyPhase2(
  path: string,
  from: { readonly constraints: string; readonly phase1: string; readonly see: See },
): Promise<readonly Contribution[]> {
  const { constraints, phase1, see } = from;
  const { log } = await runStep({ stage: "Verifying phase 2", path, see }, (logger) =>
    zKey.verifyFromR1cs(constraints, phase1, path, logger),
  );
  return contributionsIn(log, 2);
}

/** Cheap, so it comes before any verification. @throws CeremonyError */
export async function refuseEmptyPhase2(path: string): Promise<void> {
  if ((await wordOf(path, { id: 10, at: 64 })) === 0) throw noContributions(2);
}

/** The file has 2^power powers of τ. @throws CeremonyError */
export function powerOf(phase1: string): Promise<number> {
  return wordOf(phase1, { id: 1, at: 36 });
}

/** Whether the file has the Lagrange bases that phase 2 starts from. */
export async function isPrepared(phase1: string): Promise<boolean> {
  try {
    await readSection(phase1, { id: 15, bytesMax: 0 });
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** Whoever knows τ, α or β can forge proofs, whatever happens in phase 2. */
async function refuseDevelopmentTau(path: string): Promise<void> {
  const { tau, alpha, beta } = developmentSecrets;
  const places = [
    { id: 2, at: g1Bytes, secret: tau },
    { id: 4, at: 0, secret: alpha },
    { id: 5, at: 0, secret: beta },
  ];
  for (const { id, at, secret } of places) {
    const [x] = coordinatesOf(await bytesOf(path, { id, at, length: g1Bytes }));
    if (x === bn254.G1.Point.BASE.multiplyUnsafe(secret).toAffine().x) {
      throw new CeremonyError("DEVELOPMENT_TAU", { path });
    }
  }
}

/** snarkjs logs the last one first. In phase 1 the hash is two messages after the name. */
function contributionsIn(log: readonly string[], phase: 1 | 2): readonly Contribution[] {
  const title = phase === 1 ? /^Contribution #\d+: (.*)$/s : /^contribution #\d+ (.*):\n[^:]*$/s;
  const found: Contribution[] = [];
  for (const [index, text] of log.entries()) {
    const name = title.exec(text)?.[1];
    const beacon = /^Beacon generator: (\w*)$/.exec(text)?.[1];
    const hashed = phase === 1 ? (log[index + 2] ?? "") : text;
    if (name !== undefined) found.unshift({ name, hash: hashed.replaceAll(/\s/g, "").slice(-128) });
    if (beacon !== undefined && found[0] !== undefined) found[0] = { ...found[0], beacon };
  }
  if (found.every(({ beacon }) => beacon !== undefined)) throw noContributions(phase);
  return found;
}

function noContributions(phase: 1 | 2): CeremonyError {
  return new CeremonyError("NO_CONTRIBUTIONS", { phase: String(phase) });
}

interface Place {
  readonly id: number;
  readonly at: number;
}

async function wordOf(path: string, place: Place): Promise<number> {
  return new DataView((await bytesOf(path, { ...place, length: 4 })).buffer).getUint32(0, true);
}

async function bytesOf(
  path: string,
  { id, at, length }: Place & { readonly length: number },
): Promise<Uint8Array> {
  try {
    const bytes = await readSection(path, { id, bytesMax: at + length });
    if (bytes.length < at + length) throw new RangeError("the section is too short");
    return bytes.slice(at);
  } catch (error) {
    if (!(error instanceof RangeError) && !isFromSystem(error)) throw error;
    const reason = isFromSystem(error) ? error.message : "it is truncated or of another kind";
    throw new CeremonyError("TRANSCRIPT_INVALID", { path, reason });
  }
}
