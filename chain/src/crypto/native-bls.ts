import type * as Blst from "@chainsafe/blst";
import { AssertionFailure } from "#base";
import { requireNative } from "#platform";
import { blsPublicKeyBytes, blsSignatureBytes, type Bls } from "./bls.ts";

let loaded: typeof Blst | undefined;

/**
 * BLS by blst, which is loaded on first use. Without a build for the platform every call throws
 * `AssertionFailure`: a node must stop rather than reach another verdict than its peers.
 */
export const nativeBls: Bls = {
  verify({ publicKeys, message, signature }) {
    const { fastAggregateVerify, PublicKey, Signature } = blst();
    if (publicKeys.length === 0 || signature.length !== blsSignatureBytes) return false;
    if (publicKeys.some(({ length }) => length !== blsPublicKeyBytes)) return false;
    try {
      const keys = publicKeys.map((key) => PublicKey.fromBytes(key, true));
      return fastAggregateVerify(message, keys, Signature.fromBytes(signature, true, true));
    } catch (error) {
      if (isInvalidPoint(error)) return false;
      throw error;
    }
  },
  deriveKey(seed) {
    const secretKey = blst().SecretKey.fromKeygen(seed);
    return {
      publicKey: Uint8Array.from(secretKey.toPublicKey().toBytes()),
      sign: (message) => Uint8Array.from(secretKey.sign(message).toBytes()),
    };
  },
  aggregate: (signatures) =>
    Uint8Array.from(
      blst()
        .aggregateSerializedSignatures([...signatures])
        .toBytes(),
    ),
};

function isInvalidPoint(error: unknown): boolean {
  return error instanceof Error && "code" in error && String(error.code).startsWith("BLST_");
}

function blst(): typeof Blst {
  if (loaded !== undefined) return loaded;
  const require: (name: string) => typeof Blst = requireNative;
  try {
    loaded = require("@chainsafe/blst");
    return loaded;
  } catch (error) {
    throw new AssertionFailure(`@chainsafe/blst does not load here: ${String(error)}`);
  }
}
