/**
 * A signed intent as a sequencer receives and stores it: kind (1 byte), owner (20), nonce (8), fee
 * (8), amount (16), then recipient or data root, public key and signature as six numbers of 32.
 */
import { bigEndian, concatBytes, equalBytes, fromBigEndian, ok } from "@pyralog/chain/base";
import { bytesFromField } from "#notes";
import { refusal, type Checked } from "./accounts-error.ts";
import { amountOf, targetOf, type Action, type SignedIntent } from "./intent.ts";
import { ownerBytes } from "./limits.ts";
import { kindCodes } from "./operation.ts";

const signedBytes = 245;

export function encodeSigned(signed: SignedIntent): Uint8Array {
  const { publicKey, signature } = signed;
  const { r, s } = signature;
  return concatBytes([
    Uint8Array.of(kindCodes[signed.kind]),
    signed.owner,
    bigEndian(signed.nonce, 8),
    bigEndian(signed.fee, 8),
    bigEndian(amountOf(signed), 16),
    ...[targetOf(signed), publicKey.x, publicKey.y, r.x, r.y, s].map(bytesFromField),
  ]);
}

/** Checks the encoding only; `verifyIntent` checks the content. */
export function decodeSigned(bytes: Uint8Array): Checked<SignedIntent> {
  const signed = bytes.length === signedBytes ? read(bytes) : undefined;
  if (signed !== undefined && equalBytes(encodeSigned(signed), bytes)) return ok(signed);
  return refusal("OPERATION_INVALID", "The bytes are not a signed rollup operation.");
}

function read(bytes: Uint8Array): SignedIntent | undefined {
  let offset = 0;
  const next = (length = 32): bigint => fromBigEndian(bytes.subarray(offset, (offset += length)));
  const code = Number(next(1));
  const common = { owner: bigEndian(next(ownerBytes), ownerBytes), nonce: next(8), fee: next(8) };
  const [amount, target] = [next(16), next()];
  const actions: readonly Action[] = [
    { kind: "transfer", recipient: bigEndian(target, ownerBytes), amount },
    { kind: "withdrawal", amount },
    { kind: "commitment", dataRoot: target },
  ];
  const action = actions.find(({ kind }) => kindCodes[kind] === code);
  if (action === undefined) return undefined;
  const publicKey = { x: next(), y: next() };
  const signature = { r: { x: next(), y: next() }, s: next() };
  return { ...action, ...common, publicKey, signature };
}
