/** A chain that is not `dev`, whose rollup 1 is a STARK rollup from genesis. */
import { defined, emptyBytes } from "@pyralog/chain/base";
import type { JsonObject } from "@pyralog/chain/types";
import {
  AccountTree,
  buildStarkBatch,
  domainOf,
  starkKeysFromSecret,
  type Request,
  type StarkBatch,
} from "#accounts";
import { bytesFromField } from "#notes";
import { depositWire } from "#rollup-wires";
import { carol, chainId, type Person } from "@pyralog/testnet/kit";
import { valueOf } from "../accounts/a-rollup.ts";
import { anyOf, outcome } from "../proof-keys/a-registry.ts";
import { RolledChain, type Submission } from "../rollup/a-rollup.ts";
import { aStarkDeposit, type StarkUser } from "./a-stark-rollup.ts";

export const starkDomain = domainOf({ chainId, rollupId: 1n });

export function aStarkChain(rollup: JsonObject = { proof_system: "stark" }): RolledChain {
  const sections = { rollup: { params: { queue_fee: "100" }, rollups: [rollup] } };
  const rolled = new RolledChain({ sections, genesis: { dev: false } });
  rolled.tree = AccountTree.empty("stark");
  return rolled;
}

export function userOf({ bytes }: Person): StarkUser {
  return { owner: bytes, keys: starkKeysFromSecret(bytes) };
}

/** Queues the deposit, and returns it as a batch takes it. */
export function queueDeposit(rolled: RolledChain, [person, amount]: [Person, bigint]): Request {
  const user = userOf(person);
  const keyHash = bytesFromField(user.keys.keyHash);
  const message = anyOf(depositWire, { ...rolled.depositing(person, amount), keyHash });
  const result = outcome(rolled.deliver(person, message));
  return defined(result === "ok" ? aStarkDeposit(user, amount) : undefined, result);
}

export function nextBatch(rolled: RolledChain, requests: readonly Request[]): StarkBatch {
  const { batches: number, batchSize: size } = rolled.status;
  const order = { domain: starkDomain, number, beneficiary: carol.bytes, requests, size };
  return valueOf(buildStarkBatch(rolled.tree, order));
}

export function submissionOf(batch: StarkBatch, proof: Uint8Array): Submission {
  const { number: firstBatch, oldRoot, newRoot, data } = batch;
  return {
    submitter: carol.address,
    feeReceiver: carol.address,
    rollupId: 1n,
    firstBatch,
    oldRoot: bytesFromField(oldRoot),
    batches: [{ data, newRoot: bytesFromField(newRoot), dataHash: emptyBytes, proof }],
  };
}
