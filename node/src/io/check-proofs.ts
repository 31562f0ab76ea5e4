/** The process that checks proofs: it knows nothing of the chain but what the claims carry. */
import { createVerifier } from "@pyralog/circuits/verifier";
import type { ProofClaim } from "#ports";
import { loadCrypto } from "./load-crypto.ts";
import type { ProofAnswer } from "./proof-child.ts";

/** It holds some 100 MB, which a quiet chain can use otherwise. */
const idleMsMax = 300_000;

const verifier = createVerifier(new Map(), async () => (await loadCrypto()).crypto);
let leaving = setTimeout(leave, idleMsMax);

process.on("message", (claims: readonly ProofClaim[]) => {
  clearTimeout(leaving);
  void answerTo(claims);
});

async function answerTo(claims: readonly ProofClaim[]): Promise<void> {
  const answer = await verdictsOn(claims);
  process.send?.(answer);
  leaving = setTimeout(leave, idleMsMax);
}

async function verdictsOn(claims: readonly ProofClaim[]): Promise<ProofAnswer> {
  try {
    // Other nodes may have a key that this program is too old for: that is no verdict.
    const loaded = await verifier;
    const keyless = claims.find((claim) => !loaded.hasKeyOf(claim));
    if (keyless !== undefined) return { keyMissing: `${keyless.key}: unknown or unreadable` };
    return { verdicts: await loaded.check(claims) };
  } catch (error) {
    return { error: String(error) };
  }
}

function leave(): void {
  process.exit(0);
}
