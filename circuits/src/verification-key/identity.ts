import { hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import development from "../../keys/joinsplit-development.json" with { type: "json" };
import type { VerificationKey } from "./verification-key.ts";

/** The SHA-256 of the key's file, in hex. */
export function keyIdOf(file: Uint8Array): string {
  return hexFromBytes(sha256(file));
}

/**
 * Whether α, β or δ is a point of the public development secrets, or its negation. That includes a
 * key whose phase 2 had contributions on top of the development phase 1. A verification key does
 * not show τ, so a key that shares nothing but τ cannot be recognised.
 */
export function isDevelopmentKey({ alpha, beta, gamma, delta }: VerificationKey): boolean {
  const known = new Set([development.vk_beta_2, development.vk_delta_2].map(([x]) => x?.join(",")));
  return (
    alpha[0].toString() === development.vk_alpha_1[0] ||
    [beta, gamma, delta].some(([x]) => known.has(x.join(",")))
  );
}
