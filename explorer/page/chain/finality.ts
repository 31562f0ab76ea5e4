/** Verifies a BLS finality certificate, against the checkpoint that a verified header proves. */
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { bigEndian, concatBytes } from "@pyralog/chain/base";
import {
  checkpointWires,
  createNobleVerifier,
  verifyAgainstCheckpoint,
  type Certificate,
} from "@pyralog/chain/finality";
import { queryApp } from "@pyralog/sdk/client";
import { sleep } from "../site.ts";
import { chain, rpc } from "./head.ts";
import { Mismatch, provedValue, verdictOf, verified, type Verdict } from "./verify.ts";

const checkpointsByte = 2;

/** Height 0 is the newest. Rejects with the node's reason if it has none. */
export async function fetchCertificate(height: bigint): Promise<Certificate> {
  const { certificate } = await queryApp(rpc(), {
    path: "/pyralog.checkpoints.v1.Query/Certificate",
    method: checkpointWires.queryWires.Certificate,
    request: { height },
  });
  return certificate;
}

export function checkCertificate(certificate: Certificate): Promise<Verdict> {
  return verdictOf(async () => {
    const { header } = await verified("latest");
    const key = concatBytes([Uint8Array.of(checkpointsByte), bigEndian(certificate.height, 8)]);
    const value = await provedValue({ module: "checkpoints", key }, header);
    if (value.length === 0) {
      throw new Error(`The state of block ${header.height - 1n} has no such checkpoint.`);
    }
    const checkpoint = checkpointWires.checkpointWire.decode(value);
    // The pairing check blocks the page briefly, so let it render first.
    await sleep(0);
    const terms = { bls: createNobleVerifier(bls12_381), chainId: chain().chainId, checkpoint };
    const result = verifyAgainstCheckpoint(certificate, terms);
    if (result.kind === "refused") throw new Mismatch(`Refused: ${result.error.message}.`);
    return "The aggregate signature is valid, and its signer set";
  });
}
