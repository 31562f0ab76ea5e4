/**
 * A STARK with what its verifier needs besides the operations. The bytes are the header of each
 * existing account in the order of first use, then for a batch the key and signature of each signed
 * operation, then the STARK. The operations determine both counts.
 */
import {
  assert,
  bigEndian,
  bytesFromText,
  concatBytes,
  defined,
  fromBigEndian,
  ok,
  refused,
  type Result,
} from "@pyralog/chain/base";
import { sha256, type Crypto } from "@pyralog/chain/crypto";
import {
  encodeStatement,
  encodeWitness,
  limbsOf,
  starkFaultOf,
  starkProofBytesMax,
  type StarkFault,
  type UpdateWitness,
} from "#stark";
import type { AccountTree } from "./account-tree.ts";
import { decodeBatch } from "./batch-data.ts";
import { intentDigestOf } from "./intent.ts";
import { starkBatchSizeMax } from "./limits.ts";
import type { Operation } from "./operation.ts";
import { decodeHeader, encodeHeader, headerBytes, type AccountHeader } from "./stark-leaf.ts";
import { publicKeyBytes, signatureBytes, starkKeyHashOf } from "./stark-signature.ts";
import { deriveUpdates, type Derived } from "./stark-statement.ts";
import { credited, debited } from "./transition.ts";

interface StarkClaim {
  readonly domain: bigint;
  readonly oldRoot: bigint;
  readonly newRoot: bigint;
  /** The number of the first batch. */
  readonly number: bigint;
  /** The operations of one batch, or of several in a row. */
  readonly data: Uint8Array;
}

export interface StarkBatchClaim extends StarkClaim {
  readonly beneficiary: Uint8Array;
}

/** A state transition over `batches` batches. It has no signatures: the chain checked those. */
export interface TransitionClaim extends StarkClaim {
  readonly batches: bigint;
}

/** The prover's input. The whole proof is `prefix` followed by the STARK. */
export interface StarkInput {
  readonly statement: Uint8Array;
  readonly witness: Uint8Array;
  readonly prefix: Uint8Array;
}

export type ClaimFault = StarkFault | "SIGNATURE_INVALID";

type Claim = StarkBatchClaim | TransitionClaim;

export const starkBatchProofBytesMax =
  starkProofBytesMax + starkBatchSizeMax * (2 * headerBytes + signatureBytes);

/** The operations must be valid in `start`. Hashes the path of every update. */
export function starkInputOf(
  start: AccountTree,
  order: { readonly claim: Claim; readonly signatures: readonly Uint8Array[] },
): StarkInput {
  const { claim, signatures } = order;
  const operations = decodeBatch(claim.data);
  assert(operations.kind === "ok", "the prover's operations decode");
  const headers: Uint8Array[] = [];
  const derived = deriveUpdates(operations.value, (index) => {
    const account = defined(start.at(index), "an account that is not opened exists");
    headers.push(encodeHeader(account));
    return account;
  });
  assert(derived.kind === "ok", "valid operations have a statement");
  return {
    statement: statementOf(claim, derived.value),
    witness: encodeWitness(witnessOf(start, operations.value)),
    prefix: concatBytes([...headers, ...signatures]),
  };
}

/** Checks each signature against the key and nonce in the signer's leaf, and then the STARK. */
export function batchFaultOf(
  claim: StarkBatchClaim & { readonly proof: Uint8Array },
  crypto: Pick<Crypto, "verifySecp256k1Digest">,
): ClaimFault | undefined {
  const read = readProof(claim);
  if (read === undefined) return "STATEMENT_INVALID";
  const { derived, rest } = read;
  const isSigned = derived.signed.every(({ intent, keyHash }, at) => {
    const bytes = rest.subarray(at * signatureBytes, (at + 1) * signatureBytes);
    const publicKey = bytes.subarray(0, publicKeyBytes);
    if (bytes.length !== signatureBytes || starkKeyHashOf(publicKey) !== keyHash) return false;
    const digest = intentDigestOf(intent, claim.domain);
    const signature = bytes.subarray(publicKeyBytes);
    return crypto.verifySecp256k1Digest({ publicKey, digest, signature });
  });
  if (!isSigned) return "SIGNATURE_INVALID";
  const stark = rest.subarray(derived.signed.length * signatureBytes);
  return starkFaultOf(statementOf(claim, derived), stark);
}

/** Returns the proved updates. */
export function verifyTransition(
  claim: TransitionClaim & { readonly proof: Uint8Array },
): Result<Derived["updates"], ClaimFault> {
  const read = readProof(claim);
  if (read === undefined) return refused("STATEMENT_INVALID");
  const fault = starkFaultOf(statementOf(claim, read.derived), read.rest);
  return fault === undefined ? ok(read.derived.updates) : refused(fault);
}

function readProof(claim: { readonly data: Uint8Array; readonly proof: Uint8Array }) {
  const operations = decodeBatch(claim.data);
  if (operations.kind === "refused") return undefined;
  let rest = claim.proof;
  const derived = deriveUpdates(operations.value, (): AccountHeader | undefined => {
    if (rest.length < headerBytes) return undefined;
    const header = decodeHeader(rest);
    rest = rest.subarray(headerBytes);
    return header;
  });
  return derived.kind === "ok" ? { derived: derived.value, rest } : undefined;
}

/** The context covers what the updates do not: kinds, the split into amount and fee, and place. */
function statementOf(claim: Claim, { updates }: Derived): Uint8Array {
  const { domain, number, oldRoot, newRoot, data } = claim;
  const purpose =
    "beneficiary" in claim
      ? [bytesFromText("pyralog.rollup.stark.batch.v1"), sha256(claim.beneficiary)]
      : [bytesFromText("pyralog.rollup.stark.transition.v1"), bigEndian(claim.batches, 8)];
  const parts = [...purpose, bigEndian(domain, 32), bigEndian(number, 8), data];
  const context = fromBigEndian(sha256(concatBytes(parts)));
  return encodeStatement({ context, oldRoot, newRoot, updates });
}

function witnessOf(start: AccountTree, operations: readonly Operation[]): UpdateWitness[] {
  const witness: UpdateWitness[] = [];
  let tree = start;
  const step = (index: number, after: AccountTree): void => {
    const limbsIn = (one: AccountTree) => limbsOf(one.at(index)?.balance ?? 0n);
    witness.push({ oldLimbs: limbsIn(tree), newLimbs: limbsIn(after), path: tree.pathOf(index) });
    tree = after;
  };
  for (const operation of operations) {
    if ("from" in operation) step(operation.from, debited(tree, operation));
    if ("to" in operation) step(operation.to, credited(tree, operation));
  }
  return witness;
}
