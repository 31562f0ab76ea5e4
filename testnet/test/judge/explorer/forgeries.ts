/** Forged finality certificates of two equal validators, by the words of their refusal. */
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { nativeBls } from "@pyralog/chain/crypto";
import {
  checkpointSignBytes,
  checkpointWires,
  hashSigners,
  type Certificate,
} from "@pyralog/chain/finality";
import { withValue } from "./a-proxy.ts";

type Forge = (real: Certificate) => Certificate;

const headerHash = new Uint8Array(32).fill(0xab);

export const forgeries: ReadonlyMap<string, Forge> = new Map<string, Forge>([
  ["too little stake signed", (real) => ({ ...real, bitmap: Uint8Array.of(1) })],
  ["signature is not valid", (real) => ({ ...real, headerHash })],
  ["not the trusted", withRogueKey],
]);

export function withCertificate(answer: string, forge: Forge): string {
  const { response } = checkpointWires.queryWires.Certificate;
  return withValue(answer, (value) =>
    Buffer.from(response.encode({ certificate: forge(response.decode(value).certificate) })),
  );
}

/** The second key cancels the first, so the forger alone makes a valid aggregate signature. */
function withRogueKey(real: Certificate): Certificate {
  const { Point } = bls12_381.G1;
  const forger = nativeBls.deriveKey(headerHash);
  const honest = Point.fromBytes(real.signers[0]?.publicKey ?? new Uint8Array(0));
  const publicKey = Point.fromBytes(forger.publicKey).subtract(honest).toBytes();
  const signers = real.signers.map((signer, at) => (at === 1 ? { ...signer, publicKey } : signer));
  const nextSignersHash = hashSigners(real.nextSigners);
  const signature = forger.sign(checkpointSignBytes({ ...real, headerHash, nextSignersHash }));
  return { ...real, headerHash, signers, signature };
}
