/** What a submission must prove, and what it changes. */
import type { OwedProof } from "@pyralog/chain/abci";
import { defined, hexFromBytes } from "@pyralog/chain/base";
import { createOwedProof, type Context } from "@pyralog/chain/execution";
import { domainOf, inputsFromClaim, publicInputsOf } from "#accounts";
import { bytesFromField } from "#notes";
import { findKey } from "#proof-keys";
import { starkKeyId } from "#stark";
import { checkBatches, type CheckedBatch } from "./check-batches.ts";
import { payOut, type RollupServices } from "./escrow.ts";
import type { Submission } from "./messages.ts";
import { readParams, starkOperationGas } from "./params.ts";
import { removeHead, restartDeadline } from "./queue.ts";
import { balanceChangeOf, writeBatch, writeRollup, type Rollup } from "./records.ts";
import { refusal } from "./refusals.ts";

interface Submitted {
  readonly submission: Submission;
  readonly services: RollupServices;
}

/** The fee receiver is part of each statement, so whoever copies a batch cannot take its fees. */
export function proofsOwed(context: Context, submitted: Submitted): readonly OwedProof[] {
  const { store, block, gas } = context;
  const { batches, firstBatch, oldRoot, feeReceiver: beneficiary } = submitted.submission;
  gas.consume(batches.length * Number(readParams(store).proofGas), "rollup proofs");
  const { rollup, batches: checked } = checkBatches(context, submitted);
  const domain = domainOf({ chainId: block.chain.chainId, rollupId: rollup.id });
  const claims = batches.map((batch, at) => ({
    ...batch,
    domain,
    beneficiary,
    number: firstBatch + BigInt(at),
    oldRoot: batches[at - 1]?.newRoot ?? oldRoot,
  }));
  if (submitted.submission.system === "stark") {
    for (const operation of checked.flatMap(({ operations }) => operations)) {
      gas.consume(starkOperationGas["fee" in operation ? "signed" : "unsigned"], "STARK operation");
    }
    return claims.map(({ proof, ...claim }) =>
      createOwedProof({ key: starkKeyId, inputs: inputsFromClaim(claim), proof }),
    );
  }
  const { id: key, key: registered, revoked } = defined(findKey(store, rollup.keyId), "keys stay");
  if (revoked) throw refusal("ROLLUP_FROZEN", "its key is revoked");
  return claims.map(({ proof, ...claim }) => {
    const inputs = publicInputsOf(claim);
    if (inputs.kind === "refused") throw refusal("BATCH_INVALID", inputs.error.message);
    const keyFile = registered.verificationKey;
    return createOwedProof({ key, keyFile, inputs: inputs.value, proof });
  });
}

/** Checks again: an earlier message of the transaction may have changed the rollup. */
export function settle(context: Context, submitted: Submitted): void {
  const { submission, services } = submitted;
  const { rollup: before, batches } = checkBatches(context, submitted);
  let rollup = before;
  for (const batch of batches) rollup = applyBatch(context, { rollup, batch, services });
  const operations = batches.flatMap((batch) => batch.operations);
  const fees = [
    ...operations.map((operation) => ("fee" in operation ? operation.fee : 0n)),
    ...batches.flatMap(({ entries }) => entries.map(({ fee }) => BigInt(fee))),
  ];
  const amount = fees.reduce((sum, fee) => sum + fee, 0n);
  rollup = payOut(context, { services, rollup, address: submission.feeReceiver, amount });
  const hasProgressed = rollup.queueHead > before.queueHead;
  writeRollup(context.store, hasProgressed ? restartDeadline(context, rollup) : rollup);
}

function applyBatch(
  context: Context,
  step: {
    readonly rollup: Rollup;
    readonly batch: CheckedBatch;
    readonly services: RollupServices;
  },
): Rollup {
  const { store, block, events } = context;
  const { data, newRoot, operations, entries, payouts } = step.batch;
  let { rollup } = step;
  const { id, batches: number } = rollup;
  const root = bytesFromField(newRoot);
  const batch = { number, height: block.height, time: block.time, data, root };
  writeBatch(store, { id, batch, operations });
  const told = { rollup_id: id.toString(), number: number.toString() };
  events.emit("rollup_batch", { ...told, root: hexFromBytes(root) });
  for (const entry of entries) rollup = removeHead(context, { rollup, entry });
  for (const { owner: address, amount } of payouts) {
    rollup = payOut(context, { services: step.services, rollup, address, amount });
    const owner = block.addresses.text(address);
    events.emit("rollup_withdrawal", { ...told, owner, amount: amount.toString() });
  }
  const opened = operations.filter((each) => "to" in each && each.opens !== undefined);
  const balances = operations.reduce((sum, each) => sum + balanceChangeOf(each), rollup.balances);
  const accounts = rollup.accounts + opened.length;
  return { ...rollup, root, batches: number + 1n, accounts, balances };
}
