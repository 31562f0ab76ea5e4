import { bls12_381 } from "@noble/curves/bls12-381.js";
import { createNobleVerifier } from "@pyralog/chain/finality";

export const bls = createNobleVerifier(bls12_381);
