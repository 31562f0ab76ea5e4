/** Verifies a BLS finality certificate, against the checkpoint that a verified header proves. */
import { bigEndian, ChainError, concatBytes } from "@pyralog/chain/base";
import { checkpointWires, type Certificate } from "@pyralog/chain/finality";
import * as finality from "@pyralog/sdk/finality";
import { sleep } from "../site.ts";
import { chain, rpc } from "./head.ts";
import { Mismatch, provedValue, verdictOf, verified, type Verdict } from "./verify.ts";

const checkpointsByte = 2;

/** Height 0 is the newest. Rejects with the node's reason if it has none. */
export async function fetchCertificate(height: bigint): Promise<Certificate> {
  const found = await finality.fetchCertificate(rpc(), height);
  if (typeof found === "string") throw new Error(found);
  return found;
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
    try {
      const trust = { source: "light-client", chainId: chain().chainId, checkpoint } as const;
      finality.checkCertificate(certificate, trust);
    } catch (error) {
      throw error instanceof ChainError ? new Mismatch(`Refused: ${error.message}.`) : error;
    }
    return "The aggregate signature is valid, and its signer set";
  });
}
