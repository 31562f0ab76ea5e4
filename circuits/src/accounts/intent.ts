/**
 * What an account's holder signs. It names accounts by owner address, never by index, so it keeps
 * its meaning whichever batch opens the recipient's account.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { poseidon5 } from "poseidon-lite/poseidon5";
import {
  bigEndian,
  brand,
  bytesFromText,
  concatBytes,
  fromBigEndian,
  ok,
  type Branded,
} from "@pyralog/chain/base";
import { isFieldElement } from "#notes";
import { fieldFromOwner } from "./account.ts";
import { refusal, type Checked } from "./accounts-error.ts";
import { amountEnd, feeEnd, isBelow, nonceEnd, ownerBytes } from "./limits.ts";
import { kindCodes, termsOf } from "./operation.ts";
import { isSignedBy, sign, type CurvePoint, type RollupKeys, type Signature } from "./signature.ts";
import { isDigestSignedBy, signDigest, type StarkKeys } from "./stark-signature.ts";

export type Action =
  | { readonly kind: "transfer"; readonly recipient: Uint8Array; readonly amount: bigint }
  | { readonly kind: "withdrawal"; readonly amount: bigint }
  | { readonly kind: "commitment"; readonly dataRoot: bigint };

export type Intent = Action & {
  readonly owner: Uint8Array;
  readonly nonce: bigint;
  readonly fee: bigint;
};

export type SignedIntent = Intent & {
  readonly publicKey: CurvePoint;
  readonly signature: Signature;
};

export type VerifiedIntent = Branded<SignedIntent, "VerifiedIntent">;

/** Identifies one rollup of one chain in signatures and proofs. */
export function domainOf(rollup: { readonly chainId: string; readonly rollupId: bigint }): bigint {
  const parts = [
    bytesFromText("pyralog.rollup.v1"),
    bigEndian(rollup.rollupId, 8),
    bytesFromText(rollup.chainId),
  ];
  return fromBigEndian(sha256(concatBytes(parts)).subarray(1));
}

/** @throws AccountsError if a field is out of range */
export function signIntent(
  intent: Intent,
  { keys, domain }: { readonly keys: RollupKeys | StarkKeys; readonly domain: bigint },
): SignedIntent {
  const checked = checkRanges(intent);
  if (checked.kind === "refused") throw checked.error;
  const signature =
    "secretKey" in keys
      ? signDigest(intentDigestOf(intent, domain), keys)
      : sign(intentHashOf(intent, domain), keys);
  return { ...intent, publicKey: keys.publicKey, signature };
}

/** Makes the checks that need no state. Whether the key is the account's is checked later. */
export function verifyIntent(signed: SignedIntent, domain: bigint): Checked<VerifiedIntent> {
  return verifyWith(signed, () => isSignedBy(intentHashOf(signed, domain), signed));
}

/** As `verifyIntent`, for a STARK rollup. */
export function verifyStarkIntent(signed: SignedIntent, domain: bigint): Checked<VerifiedIntent> {
  return verifyWith(signed, () => isDigestSignedBy(intentDigestOf(signed, domain), signed));
}

function verifyWith(signed: SignedIntent, isSigned: () => boolean): Checked<VerifiedIntent> {
  const checked = checkRanges(signed);
  if (checked.kind === "refused") return checked;
  if (isSigned()) return ok(brand<VerifiedIntent>(signed));
  return refusal("SIGNATURE_INVALID", "The signature is not valid for this chain and rollup.");
}

/** What is signed in a STARK rollup: the words of `intentHashOf`, under SHA-256. */
export function intentDigestOf(intent: Intent, domain: bigint): Uint8Array {
  const words = wordsOf(intent, domain).map((word) => bigEndian(word, 32));
  return sha256(concatBytes([bytesFromText("pyralog.rollup.stark.intent.v1"), ...words]));
}

/** The message that is signed. It also serves as the operation's identifier. */
export function intentHashOf(intent: Intent, domain: bigint): bigint {
  return poseidon5(wordsOf(intent, domain));
}

function wordsOf(intent: Intent, domain: bigint): bigint[] {
  const { owner, nonce, fee } = intent;
  const terms = termsOf({ kind: BigInt(kindCodes[intent.kind]), amount: amountOf(intent), fee });
  return [domain, terms, fieldFromOwner(owner), nonce, targetOf(intent)];
}

export function amountOf(action: Action): bigint {
  return action.kind === "commitment" ? 0n : action.amount;
}

/** A transfer's recipient or a commitment's root. */
export function targetOf(action: Action): bigint {
  if (action.kind === "withdrawal") return 0n;
  return action.kind === "transfer" ? fieldFromOwner(action.recipient) : action.dataRoot;
}

function checkRanges(intent: Intent): Checked<undefined> {
  const addresses = [intent.owner, ...(intent.kind === "transfer" ? [intent.recipient] : [])];
  const isAmountValid =
    intent.kind === "commitment" || (intent.amount > 0n && intent.amount < amountEnd);
  const rules: readonly (readonly [boolean, string])[] = [
    [addresses.every(({ length }) => length === ownerBytes), "An address must have 20 bytes."],
    [isAmountValid, "The amount must be above 0 and below 2^128 base units."],
    [isBelow(intent.fee, feeEnd), "The fee must be below 2^64 base units."],
    [isBelow(intent.nonce, nonceEnd), "The nonce must be below 2^64."],
    [isFieldElement(targetOf(intent)), "The data root must be a field element."],
  ];
  const broken = rules.find(([holds]) => !holds);
  return broken === undefined ? ok(undefined) : refusal("OPERATION_INVALID", broken[1]);
}
