/** Loads certificates from a node, and verifies the chain of trust between them. */
import { equalBytes } from "@pyralog/chain/base";
import {
  absenceFromLog,
  checkpointWires,
  hashSigners,
  verifyCertificate,
  type Certificate,
} from "@pyralog/chain/finality";
import { ClientError, queryApp, type Rpc } from "#client";
import { CommandError, type Output } from "#context";
import { sleep } from "#platform";
import { bls } from "./bls.ts";

const pollMs = 500;
/** The most checkpoints between a trusted certificate and the requested one. */
const stepsMax = 100_000n;

/**
 * Height 0 is the newest. Returns the node's reason if it has none. CometBFT's own RPC lacks
 * `finality_certificate`, so this asks the module.
 */
export async function fetchCertificate(rpc: Rpc, height: bigint): Promise<Certificate | string> {
  const path = "/pyralog.checkpoints.v1.Query/Certificate";
  const method = checkpointWires.queryWires.Certificate;
  try {
    return (await queryApp(rpc, { path, method, request: { height } })).certificate;
  } catch (error) {
    if (!(error instanceof ClientError) || error.code !== "QUERY_REFUSED") throw error;
    return absenceFromLog(error.message);
  }
}

/** @throws CommandError `NOT_FINAL` if there is none, `PROOF_FAILED` if it is another height's */
export async function awaitCertificate(
  rpc: Rpc,
  wanted: { readonly height: bigint; readonly wait: boolean; readonly output: Output },
): Promise<Certificate> {
  const { height, wait, output } = wanted;
  for (let told = ""; ; await sleep(pollMs)) {
    const found = await fetchCertificate(rpc, height);
    if (typeof found !== "string") {
      if (height === 0n || found.height === height) return found;
      const message = `the node sent the certificate of height ${found.height}, not ${height}`;
      throw new CommandError({ code: "PROOF_FAILED", message });
    }
    const due = /next is due at (\d+)/.exec(found)?.[1];
    const isComing = due === undefined ? found.includes("not certified") : isAhead(height, due);
    if (!wait || !isComing) {
      const message = isComing ? `${found}; add --poll to wait for it` : found;
      throw new CommandError({ code: "NOT_FINAL", message });
    }
    if (found !== told) output.say(`Waiting: ${found}.`);
    told = found;
  }
}

function isAhead(height: bigint, due: string): boolean {
  return height === 0n || height >= BigInt(due);
}

/**
 * Follows the changes of the signer set from a trusted certificate towards a later one, and
 * returns the last set that it can trust. A missing certificate matters only if it changed the set.
 */
export async function followSigners(
  rpc: Rpc,
  { from, to }: { readonly from: Certificate; readonly to: Certificate },
): Promise<Uint8Array> {
  const wanted = hashSigners(to.signers);
  let signersHash = hashSigners(from.nextSigners);
  if (equalBytes(signersHash, wanted)) return signersHash;
  const path = "/pyralog.checkpoints.v1.Query/Params";
  const { params } = await queryApp(rpc, {
    path,
    method: checkpointWires.queryWires.Params,
    request: {},
  });
  const { interval } = params;
  if (interval === 0n || (to.height - from.height) / interval > stepsMax) return signersHash;
  const terms = { bls, chainId: from.chainId };
  const first = (from.height / interval + 1n) * interval;
  for (let at = first; at < to.height && !equalBytes(signersHash, wanted); at += interval) {
    const between = await fetchCertificate(rpc, at);
    if (typeof between === "string" || between.height !== at) continue;
    const verdict = verifyCertificate(between, { ...terms, signersHash });
    if (verdict.kind === "ok") signersHash = verdict.value.nextSignersHash;
  }
  return signersHash;
}
