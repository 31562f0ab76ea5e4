import { amountFromText } from "@pyralog/chain/execution";
import * as wires from "@pyralog/circuits/rollup-wires";
import { sentence, type Sentence, type Speaker } from "./sentence.ts";

/** A rollup holds only the chain's native coin. */
function coins(text: string, speaker: Speaker): string {
  const amount = amountFromText(text);
  return amount === undefined ? "an invalid amount" : speaker.amount({ denom: "apyr", amount });
}

const systems: ReadonlyMap<string, string> = new Map([
  ["", ""],
  ["groth16", ", proved by Groth16"],
  ["stark", ", proved by STARKs"],
  ["auto", ", proved by the system that suits this size"],
]);

const actions: ReadonlyMap<number, string> = new Map([
  [wires.balanceActions.registerKey, "registers a signing key in"],
  [wires.balanceActions.forceExit, "forces the whole balance out of"],
  [wires.balanceActions.freeze, "freezes"],
  [wires.balanceActions.exit, "takes the whole balance out of"],
]);

export const rollupSentences: readonly Sentence[] = [
  sentence(
    wires.depositWire,
    ({ amount, rollupId, feeMax }, speaker) =>
      `deposits ${coins(amount, speaker)} into rollup ${rollupId} and registers a signing key, ` +
      `for a queue fee of at most ${coins(feeMax, speaker)}`,
  ),
  sentence(
    wires.forceExitWire,
    ({ rollupId, feeMax }, speaker) =>
      `forces the withdrawal of the whole balance from rollup ${rollupId}, ` +
      `for a queue fee of at most ${coins(feeMax, speaker)}`,
  ),
  sentence(
    wires.submitBatchesWire,
    ({ rollupId, firstBatch, batches, feeReceiver }) =>
      `submits ${batches.length} proved ${batches.length === 1 ? "batch" : "batches"} to rollup ` +
      `${rollupId} from number ${firstBatch}, whose fees go to ${feeReceiver}`,
  ),
  sentence(
    wires.freezeWire,
    ({ rollupId }) => `freezes rollup ${rollupId} for good, because its queue is overdue`,
  ),
  sentence(
    wires.exitWire,
    ({ rollupId, owner, balance }, speaker) =>
      `takes ${coins(balance, speaker)} out of the frozen rollup ${rollupId} for ${owner}`,
  ),
  sentence(
    wires.claimExitWire,
    ({ exit: { rollupId, owner, balance } }, speaker) =>
      `takes ${coins(balance, speaker)} out of rollup ${rollupId} for ${owner}, whose exit is due`,
  ),
  sentence(
    wires.forceContractExitWire,
    ({ rollupId, owner, feeMax }, speaker) =>
      `forces the whole balance of the contract ${owner} out of rollup ${rollupId}, ` +
      `for a queue fee of at most ${coins(feeMax, speaker)}`,
  ),
  sentence(
    wires.payFromBalanceWire,
    ({ action, claim: { exit } }) =>
      `${actions.get(action) ?? "does something unknown in"} rollup ${exit.rollupId}, ` +
      "and pays the fees from the rollup balance",
  ),
  sentence(
    wires.openRollupWire,
    ({ batchSize, proofSystem }) =>
      `opens a new rollup with batches of ${batchSize === 0 ? "the default 128" : batchSize} ` +
      `operations${systems.get(proofSystem) ?? ", and an unknown proof system"}`,
  ),
  sentence(
    wires.updateParamsWire,
    ({ params }, speaker) =>
      `changes the parameters of rollups: a deadline of ${params.deadlineSeconds} s, ` +
      `inclusion after ${params.inclusionSeconds} s, a queue of ${params.queueMax}, ` +
      `a queue fee of ${coins(params.queueFee, speaker)}, and ${params.proofGas} gas a proof`,
  ),
];
