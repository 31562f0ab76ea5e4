import {
  verifyAgainstCheckpoint,
  verifyCertificate,
  type Certificate,
  type Finality,
} from "@pyralog/chain/finality";
import { CommandError } from "#context";
import { bls } from "./bls.ts";

export interface Trust {
  readonly source: "none" | "signers" | "certificate" | "light-client";
  readonly chainId: string;
  readonly signersHash?: Uint8Array;
  /** The checkpoint, read from proved state. */
  readonly checkpoint?: Parameters<typeof verifyAgainstCheckpoint>[1]["checkpoint"];
}

/** @throws CommandError `PROOF_FAILED` unless more than 2/3 of the trusted stake signed */
export function checkCertificate(certificate: Certificate, trust: Trust): Finality {
  const { checkpoint, ...terms } = { ...trust, bls };
  const verdict =
    checkpoint === undefined
      ? verifyCertificate(certificate, terms)
      : verifyAgainstCheckpoint(certificate, { ...terms, checkpoint });
  if (verdict.kind === "ok") return verdict.value;
  const { code: reason, message } = verdict.error;
  throw new CommandError({ code: "PROOF_FAILED", message, facts: { reason } });
}
