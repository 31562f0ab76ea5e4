/** Stateless checks. Batch data is decoded later, once its gas is paid. */
import type { MessageValue } from "@pyralog/chain/codec";
import { amountFromText, type Addresses } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { amountEnd, pathLength, type Account } from "#accounts";
import { fieldFromBytes } from "#notes";
import type { depositWire, exitWire, forceExitWire, submitBatchesWire } from "#rollup-wires";
import { refusal } from "./refusals.ts";

export interface QueueRequest {
  readonly owner: Address;
  readonly rollupId: bigint;
  readonly feeMax: bigint;
}

export interface Deposit extends QueueRequest {
  readonly amount: bigint;
  readonly keyHash: Uint8Array;
}

export interface SubmittedBatch {
  readonly data: Uint8Array;
  readonly newRoot: bigint;
  readonly dataHash: bigint;
  readonly proof: Uint8Array;
}

export interface Submission {
  readonly submitter: Address;
  readonly rollupId: bigint;
  readonly feeReceiver: Address;
  readonly firstBatch: bigint;
  readonly oldRoot: bigint;
  readonly batches: readonly SubmittedBatch[];
}

export interface Exit {
  readonly sender: Address;
  readonly rollupId: bigint;
  readonly account: Account & { readonly owner: Address };
  readonly path: readonly bigint[];
}

const batchesMax = 16;
const proofBytes = 256;

export function parseQueueRequest(
  { owner, rollupId, feeMax }: MessageValue<typeof forceExitWire>,
  addresses: Addresses,
): QueueRequest {
  return { owner: addresses.require(owner, "owner"), rollupId, feeMax: amount(feeMax, "fee_max") };
}

export function parseDeposit(
  message: MessageValue<typeof depositWire>,
  addresses: Addresses,
): Deposit {
  const { keyHash } = message;
  field(keyHash, "key_hash");
  const request = parseQueueRequest(message, addresses);
  return { ...request, amount: amount(message.amount, "amount"), keyHash };
}

export function parseSubmission(
  message: MessageValue<typeof submitBatchesWire>,
  addresses: Addresses,
): Submission {
  if (message.batches.length === 0 || message.batches.length > batchesMax) {
    throw refusal("MESSAGE_INVALID", `a message has 1 to ${batchesMax} batches`);
  }
  if (message.batches.some(({ proof }) => proof.length !== proofBytes)) {
    throw refusal("MESSAGE_INVALID", `a proof has ${proofBytes} bytes`);
  }
  return {
    submitter: addresses.require(message.submitter, "submitter"),
    rollupId: message.rollupId,
    feeReceiver: addresses.require(message.feeReceiver, "fee receiver"),
    firstBatch: message.firstBatch,
    oldRoot: field(message.oldRoot, "old_root"),
    batches: message.batches.map(({ data, newRoot, dataHash, proof }) => ({
      data,
      newRoot: field(newRoot, "new_root"),
      dataHash: field(dataHash, "data_hash"),
      proof,
    })),
  };
}

export function parseExit(message: MessageValue<typeof exitWire>, addresses: Addresses): Exit {
  if (message.path.length !== pathLength) {
    throw refusal("MESSAGE_INVALID", `a path has ${pathLength} elements`);
  }
  return {
    sender: addresses.require(message.sender, "sender"),
    rollupId: message.rollupId,
    account: {
      owner: addresses.require(message.owner, "owner"),
      keyHash: field(message.keyHash, "key_hash"),
      balance: amount(message.balance, "balance"),
      nonce: message.nonce,
      dataRoot: field(message.dataRoot, "data_root"),
    },
    path: message.path.map((sibling) => field(sibling, "a path's element")),
  };
}

function field(bytes: Uint8Array, name: string): bigint {
  const value = fieldFromBytes(bytes);
  if (value !== undefined) return value;
  throw refusal("MESSAGE_INVALID", `${name} must be 32 bytes below the field's order`);
}

function amount(text: string, name: string): bigint {
  const value = amountFromText(text);
  if (value !== undefined && value < amountEnd) return value;
  throw refusal("MESSAGE_INVALID", `${name} must be a whole number below 2^128`);
}
