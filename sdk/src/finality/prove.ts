/** `client.finality()`. */
import { bytesFromHex } from "@pyralog/chain/base";
import { certificateFromJson, certificateToJson, type Certificate } from "@pyralog/chain/finality";
import { hexToJson } from "@pyralog/chain/types";
import { idOf } from "#actions";
import { fetchStatus, type Rpc } from "#client";
import { contextOf, usage } from "#context";
import { awaitCertificate, followSigners } from "./certificates.ts";
import { checkCertificate, type Trust } from "./check.ts";

export interface FinalityOptions {
  /** A checkpoint's height. Defaults to the newest. */
  readonly height?: number;
  /** Waits for a certificate that is still to come. */
  readonly wait?: boolean;
  /** The hash of a signer set that you trust, in hexadecimal. */
  readonly signersHash?: string;
  /** An earlier `certificate` that you trust. Changes of the signer set since then are followed. */
  readonly after?: unknown;
}

export interface FinalityProof {
  readonly height: number;
  readonly headerHash: string;
  readonly signedPower: bigint;
  readonly totalPower: bigint;
  readonly signersHash: string;
  readonly nextSignersHash: string;
  /** False without `signersHash` or `after`: the signer set is then the node's own word. */
  readonly trusted: boolean;
  /** JSON, as `pyralog proof finality --output` writes it. */
  readonly certificate: object;
}

export async function fetchFinality(
  rpc: Rpc,
  options: FinalityOptions = {},
): Promise<FinalityProof> {
  const { signersHash: hash, after, wait = false } = options;
  if (hash !== undefined && (after !== undefined || !/^[0-9a-f]{64}$/i.test(hash))) {
    throw usage("give either `signersHash`, as 64 hexadecimal digits, or `after`");
  }
  const height = options.height === undefined ? 0n : idOf(options.height);
  const certificate = await awaitCertificate(rpc, { height, wait, output: contextOf(rpc).output });
  const trust = await trustOf(rpc, { ...options, certificate });
  const finality = checkCertificate(certificate, trust);
  return {
    height: Number(finality.height),
    headerHash: hexToJson(finality.headerHash),
    signedPower: finality.signedPower,
    totalPower: finality.totalPower,
    signersHash: hexToJson(finality.signersHash),
    nextSignersHash: hexToJson(finality.nextSignersHash),
    trusted: trust.source !== "none",
    certificate: certificateToJson(certificate),
  };
}

async function trustOf(
  rpc: Rpc,
  { signersHash, after, certificate: to }: FinalityOptions & { readonly certificate: Certificate },
): Promise<Trust> {
  if (after === undefined) {
    const { chainId } = await fetchStatus(rpc);
    if (signersHash === undefined) return { source: "none", chainId };
    return { source: "signers", chainId, signersHash: bytesFromHex(signersHash) };
  }
  const from = certificateFromJson(after);
  if (from.height >= to.height) throw usage(`\`after\` must be from before height ${to.height}`);
  const followed = await followSigners(rpc, { from, to });
  return { source: "certificate", chainId: from.chainId, signersHash: followed };
}
