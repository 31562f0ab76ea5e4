/** A batch of a STARK rollup: building it, and its claim as the public inputs of an owed proof. */
import { bigEndian, concatBytes, fromBigEndian, ok } from "@pyralog/chain/base";
import type { AccountTree } from "./account-tree.ts";
import type { Checked } from "./accounts-error.ts";
import { encodeBatch } from "./batch-data.ts";
import type { BatchOrder } from "./batch.ts";
import { ownerBytes } from "./limits.ts";
import type { Operation } from "./operation.ts";
import { starkInputOf, type StarkBatchClaim, type StarkInput } from "./stark-proof.ts";
import { encodeSignature } from "./stark-signature.ts";
import { applyRequest } from "./transition.ts";

export interface StarkBatch extends StarkBatchClaim {
  /** The state after the batch. */
  readonly tree: AccountTree;
  readonly operations: readonly Operation[];
  readonly stark: StarkInput;
}

const wordBytes = 32;

/** Refuses the whole batch if `applyRequest` refuses one of its requests. */
export function buildStarkBatch(start: AccountTree, order: BatchOrder): Checked<StarkBatch> {
  const { requests, domain, number, beneficiary } = order;
  const operations: Operation[] = [];
  let tree = start;
  for (const request of requests) {
    const applied = applyRequest(tree, request);
    if (applied.kind === "refused") return applied;
    operations.push(applied.value.operation);
    tree = applied.value.tree;
  }
  const roots = { oldRoot: start.root, newRoot: tree.root };
  const claim = { ...roots, domain, number, beneficiary, data: encodeBatch(operations) };
  const signatures = requests.flatMap((one) => ("signature" in one ? [encodeSignature(one)] : []));
  return ok({ ...claim, tree, operations, stark: starkInputOf(start, { claim, signatures }) });
}

/** Domain, both roots, number, beneficiary and the data's length; then the data in words. */
export function inputsFromClaim(claim: StarkBatchClaim): readonly bigint[] {
  const { domain, oldRoot, newRoot, number, beneficiary, data } = claim;
  const padded = new Uint8Array(wordsFor(data.length) * wordBytes);
  padded.set(data);
  const words = Array.from({ length: wordsFor(data.length) }, (_, at) =>
    fromBigEndian(padded.subarray(at * wordBytes, (at + 1) * wordBytes)),
  );
  const header = [domain, oldRoot, newRoot, number, fromBigEndian(beneficiary)];
  return [...header, BigInt(data.length), ...words];
}

/** Returns undefined unless `inputsFromClaim` gives exactly these inputs. */
export function claimFromInputs(inputs: readonly bigint[]): StarkBatchClaim | undefined {
  const at = (index: number): bigint => inputs[index] ?? 0n;
  const [domain, oldRoot, newRoot, number] = [at(0), at(1), at(2), at(3)];
  const [address, length, words] = [at(4), at(5), inputs.slice(6)];
  if (inputs.some((input) => input >> 256n !== 0n)) return undefined;
  if (number >> 64n !== 0n || address >> 160n !== 0n) return undefined;
  if (length === 0n || (length + 31n) / 32n !== BigInt(words.length)) return undefined;
  const padded = concatBytes(words.map((word) => bigEndian(word, wordBytes)));
  if (padded.subarray(Number(length)).some((byte) => byte !== 0)) return undefined;
  const [beneficiary, data] = [bigEndian(address, ownerBytes), padded.subarray(0, Number(length))];
  return { domain, oldRoot, newRoot, number, beneficiary, data };
}

function wordsFor(bytes: number): number {
  return (bytes + wordBytes - 1) >> 5;
}
