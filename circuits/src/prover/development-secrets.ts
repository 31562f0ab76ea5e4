/** The secrets of every development key. Whoever knows them can prove anything. */
import { createHash } from "node:crypto";
import { fromBigEndian } from "@pyralog/chain/base";
import { modulo } from "./field-arithmetic.ts";

export type Secrets = Readonly<Record<"tau" | "alpha" | "beta" | "delta", bigint>>;

export const developmentSecrets: Secrets = {
  tau: knownNumber("tau"),
  alpha: knownNumber("alpha"),
  beta: knownNumber("beta"),
  delta: knownNumber("delta"),
};

function knownNumber(name: string): bigint {
  const text = `Pyralog's development keys, which prove nothing: ${name}`;
  return modulo(fromBigEndian(createHash("sha512").update(text).digest()));
}
