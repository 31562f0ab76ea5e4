/** A certificate as the RPC serves it and files hold it: bytes in hex, numbers in quotes. */
import { attempt, hexToJson, JsonNode, type JsonObject } from "#types";
import type { Certificate, CheckpointSigner } from "./certificate.ts";
import { finalityError } from "./finality-error.ts";

export function certificateToJson(certificate: Certificate): JsonObject {
  return {
    chain_id: certificate.chainId,
    height: certificate.height.toString(),
    header_hash: hexToJson(certificate.headerHash),
    signers: certificate.signers.map(signerToJson),
    next_signers: certificate.nextSigners.map(signerToJson),
    bitmap: hexToJson(certificate.bitmap),
    signature: hexToJson(certificate.signature),
  };
}

function signerToJson(signer: CheckpointSigner): JsonObject {
  const { proofOfPossession: proof } = signer;
  return {
    address: hexToJson(signer.address),
    power: signer.power.toString(),
    public_key: hexToJson(signer.publicKey),
    ...(proof.length === 0 ? {} : { proof_of_possession: hexToJson(proof) }),
  };
}

/** Verifies nothing. @throws FinalityError `CERTIFICATE_MALFORMED` */
export function certificateFromJson(value: unknown): Certificate {
  const node = new JsonNode(value);
  const read = attempt(() => ({
    chainId: node.get("chain_id").text(),
    height: node.get("height").uint64(),
    headerHash: node.get("header_hash").hex(),
    signers: node.get("signers").list().map(signerFromJson),
    nextSigners: node.get("next_signers").list().map(signerFromJson),
    bitmap: node.get("bitmap").hex(),
    signature: node.get("signature").hex(),
  }));
  if (read.kind === "ok") return read.value;
  throw finalityError("CERTIFICATE_MALFORMED", `not a certificate: ${read.error.message}`);
}

function signerFromJson(node: JsonNode): CheckpointSigner {
  return {
    address: node.get("address").hex(),
    power: node.get("power").uint64(),
    publicKey: node.get("public_key").hex(),
    proofOfPossession: node.get("proof_of_possession").hex(),
  };
}
