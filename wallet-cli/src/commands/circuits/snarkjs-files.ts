/** snarkjs's `verification_key.json`, `proof.json` and `public.json`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { computeLimits } from "@pyralog/circuits/compute-wires";
import {
  hasPointAtInfinity,
  keyFromJson,
  type VerificationKey,
} from "@pyralog/circuits/verification-key";
import { usage } from "@pyralog/sdk/context";
import { isObject } from "@pyralog/sdk/files";
import { numberFrom, readJson } from "./signals.ts";

export interface Proof {
  /** 256 bytes, as in EIP-197. */
  readonly proof: Uint8Array;
  /** Outputs, then public inputs. */
  readonly signals: readonly bigint[];
}

export interface ProofFiles {
  readonly proof: string;
  readonly public: string;
}

const keyFields = ["protocol", "curve", "nPublic", "vk_alpha_1", "vk_beta_2", "vk_gamma_2"];
const remedies: Readonly<Record<string, string>> = {
  KEY_FORGEABLE: "run `snarkjs zkey contribute` and export it again, or use `pyralog proof setup`",
};

/** Encodes a key canonically, whatever the file's layout and encoding. */
export function canonicalKey(json: unknown): Uint8Array {
  return bytesFromText(JSON.stringify(json, [...keyFields, "vk_delta_2", "IC"]));
}

/** Applies the chain's tests for oversized and weak keys. @throws CommandError `USAGE` */
export function checkedKey(json: unknown, place: string): VerificationKey {
  const { signalsMax } = computeLimits;
  const points = isObject(json) ? json["IC"] : undefined;
  if (Array.isArray(points) && points.length > signalsMax + 1) {
    throw usage(`${place} has more than ${signalsMax} public signals; hash them in the circuit`);
  }
  const key = keyFromJson(json);
  if (key.kind === "ok" && hasPointAtInfinity(key.value)) {
    throw usage(`${place} is refused: a point is at infinity; run the setup again`);
  }
  if (key.kind === "ok") return key.value;
  const remedy = remedies[key.error.code] ?? "export it with `snarkjs zkey export verificationkey`";
  throw usage(`${place} is refused: ${key.error.message}; ${remedy}`);
}

/** @throws CommandError `USAGE` */
export function readProof(files: ProofFiles): Proof {
  const json = readJson(files.proof);
  const fields = isObject(json) ? json : {};
  const coordinates = [fields["pi_a"], fields["pi_b"], fields["pi_c"]].flat(2);
  const [ax, ay, az, bx0, bx1, by0, by1, bz0, bz1, cx, cy, cz, ...rest] = coordinates;
  const ordered = [ax, ay, bx1, bx0, by1, by0, cx, cy].flatMap((text) =>
    typeof text === "string" && /^\d{1,77}$/.test(text) ? [bigEndian(BigInt(text), 32)] : [],
  );
  if (ordered.length < 8 || [az, bz0, bz1, cz, ...rest].join() !== "1,1,0,1") {
    throw usage(`${files.proof} is not a Groth16 proof on BN254, as snarkjs writes proof.json`);
  }
  const signals = readJson(files.public);
  if (!Array.isArray(signals)) throw usage(`${files.public} must be a JSON list of numbers`);
  return {
    proof: concatBytes(ordered),
    signals: signals.map((each, at) => numberFrom(each, `${files.public}: item ${at}`)),
  };
}

export function writeProof({ proof, signals }: Proof, folder: string): ProofFiles {
  const [ax, ay, bx1, bx0, by1, by0, cx, cy] = Array.from({ length: 8 }, (_, at) =>
    String(fromBigEndian(proof.subarray(32 * at, 32 * (at + 1)))),
  );
  const json = {
    pi_a: [ax, ay, "1"],
    pi_b: [
      [bx0, bx1],
      [by0, by1],
      ["1", "0"],
    ],
    pi_c: [cx, cy, "1"],
    protocol: "groth16",
    curve: "bn128",
  };
  const files = { proof: join(folder, "proof.json"), public: join(folder, "public.json") };
  writing(folder, () => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(files.proof, `${JSON.stringify(json, null, 1)}\n`);
    writeFileSync(files.public, `${JSON.stringify(signals.map(String), null, 1)}\n`);
  });
  return files;
}

/** @throws CommandError `USAGE` */
export function writing(path: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`${path} cannot be written: ${error.message}`);
  }
}
