/** Groth16 keys and proofs in snarkjs's JSON. */
import { bigEndian, bytesFromText, concatBytes } from "@pyralog/chain/base";
import { computeLimits } from "@pyralog/circuits/compute-wires";
import {
  hasPointAtInfinity,
  keyFromJson,
  type VerificationKey,
} from "@pyralog/circuits/verification-key";
import { usage } from "#context";
import { numberFrom, type Values } from "./signals.ts";

export interface Proof {
  /** 256 bytes, as in EIP-197. */
  readonly proof: Uint8Array;
  /** Outputs, then public inputs. */
  readonly signals: readonly bigint[];
}

/** Proves one circuit, wherever its files are. */
export interface Proving {
  /** In the order of the source, arrays as `path[0]`. */
  readonly privateInputs: readonly string[];
  prove(values: Values): Promise<Proof>;
}

/** What `snarkjs.groth16.fullProve` returns. */
export interface SnarkjsProof {
  readonly proof: unknown;
  readonly publicSignals: unknown;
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
  const points: unknown = Reflect.get(Object(json), "IC");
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
export function proofFromJson(
  { proof, publicSignals: signals }: SnarkjsProof,
  files = { proof: "the proof", public: "publicSignals" },
): Proof {
  const pointAt = (name: string): unknown => Reflect.get(Object(proof), name);
  const coordinates = ["pi_a", "pi_b", "pi_c"].map(pointAt).flat(2);
  const [ax, ay, az, bx0, bx1, by0, by1, bz0, bz1, cx, cy, cz, ...rest] = coordinates;
  const ordered = [ax, ay, bx1, bx0, by1, by0, cx, cy].flatMap((text) =>
    typeof text === "string" && /^\d{1,77}$/.test(text) ? [bigEndian(BigInt(text), 32)] : [],
  );
  if (ordered.length < 8 || [az, bz0, bz1, cz, ...rest].join() !== "1,1,0,1") {
    throw usage(`${files.proof} is not a Groth16 proof on BN254, as snarkjs writes proof.json`);
  }
  if (!Array.isArray(signals)) throw usage(`${files.public} must be a JSON list of numbers`);
  return {
    proof: concatBytes(ordered),
    signals: signals.map((each, at) => numberFrom(each, `${files.public}: item ${at}`)),
  };
}
