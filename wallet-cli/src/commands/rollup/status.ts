/** `pyralog rollup status [HASH]`: the rollup and its sequencer, or one operation. */
import { hexFromBytes } from "@pyralog/chain/base";
import { systemOf } from "@pyralog/circuits/accounts";
import type { Rollup } from "@pyralog/circuits/rollup-wires";
import type { Chain } from "@pyralog/sdk/client";
import { CommandError } from "@pyralog/sdk/context";
import {
  FollowedRollup,
  holdingsOf,
  olderHoldings,
  olderText,
  operationStatus,
  SequencerClient,
  sequencerStatus,
  textOf,
  unlessMissing,
} from "@pyralog/sdk/rollup";
import type { Result } from "@pyralog/sdk/text";
import { hashFromText } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { olderJson } from "./holdings.ts";

export async function showRollupStatus(context: Context, hash?: string): Promise<void> {
  if (hash !== undefined) return showOperation(context, hashFromText(hash));
  const [chain, rollup] = [await context.chain(), await FollowedRollup.open(context)];
  const { progress, operationFee, ...sequencer } = await sequencerStatus(context, rollup.id);
  const ofRollup = describeRollup(rollup.view.rollup, chain);
  const ofAccount = await describeAccount(context, rollup);
  const serving = `${sequencer.poolSize} operations pending, fee ${textOf(operationFee, chain)}`;
  const isAvailable = sequencer.activity !== "unavailable";
  context.output.answer({
    json: {
      ...ofRollup.json,
      sequencer: { ...sequencer, operationFee: String(operationFee) },
      account: ofAccount?.json ?? null,
    },
    text: [
      ofRollup.text,
      `sequencer  ${isAvailable ? `${sequencer.url}: ${serving}` : sequencer.problem}`,
      ...(progress === "" ? [] : [`           ${progress}`]),
      ...(ofAccount === undefined ? [] : [ofAccount.text]),
    ].join("\n"),
  });
}

async function showOperation(context: Context, hash: string): Promise<void> {
  const found = await operationStatus(context, hash);
  const text = (): string => {
    if (found.status === "final") return `final in batch ${found.batch}, height ${found.height}`;
    if (found.status === "dropped") return `dropped by the sequencer: ${found.reason}`;
    if (found.status !== "unknown") return `${found.status} by the sequencer, not final`;
    return "unknown: no batch holds this operation (for a deposit, use `pyralog tx show`)";
  };
  context.output.answer({ json: { hash, ...found }, text: `${hash}  ${text()}` });
}

function describeRollup(rollup: Rollup, chain: Chain): Result {
  const { id, frozen, overdue, batchSize, accounts, batches, secondsLeft, balances } = rollup;
  const queue = Number(rollup.queueTail - rollup.queueHead);
  const root = hexFromBytes(rollup.root).toUpperCase();
  const left = overdue ? "overdue: anybody can freeze the rollup" : `deadline in ${secondsLeft} s`;
  return {
    json: {
      rollup: Number(id),
      frozen,
      overdue,
      root,
      batches: Number(batches),
      batchSize,
      proofSystem: systemOf(rollup),
      accounts,
      totalBalance: balances,
      queue,
      secondsLeft: Number(secondsLeft),
    },
    text: [
      `rollup     ${id}, ${frozen ? "frozen: only exits are possible" : "open"}`,
      `batches    ${batches}, of up to ${batchSize} operations`,
      `proofs     ${systemOf(rollup) === "stark" ? "STARK" : "Groth16"}`,
      `root       ${root}`,
      `accounts   ${accounts}, holding ${textOf(BigInt(balances), chain)}`,
      `queue      ${queue} entries${queue === 0 || frozen ? "" : `, ${left}`}`,
    ].join("\n"),
  };
}

/** Describes the account of the key that `--from` or the settings name. */
async function describeAccount(
  context: Context,
  rollup: FollowedRollup,
): Promise<Result | undefined> {
  const who = context.options.from ?? context.settings.from;
  if (who === undefined) return undefined;
  const chain = await context.chain();
  const { address } = context.party(who, chain.prefix);
  const { balance, queued, isExitQueued } = await holdingsOf(rollup, address);
  const older = await olderHoldings(context, { rollup, owner: address });
  const sequencer = new SequencerClient(context, rollup.id);
  const claim = rollup.view.rollup.frozen
    ? undefined
    : await unlessMissing(sequencer.account(address));
  const pending = claim instanceof CommandError ? undefined : claim?.balance;
  const isChanging = pending !== undefined && pending !== balance;
  return {
    json: {
      balance: String(balance),
      queued: String(queued),
      exitQueued: isExitQueued,
      pendingBalance: pending === undefined ? null : String(pending),
      older: older.map(olderJson),
    },
    text: [
      `final      ${textOf(balance, chain)}`,
      ...(queued > 0n ? [`queued     ${textOf(queued, chain)} of deposits`] : []),
      ...(isExitQueued ? ["queued     a forced exit"] : []),
      ...(isChanging ? [`pending    ${textOf(pending, chain)}, by the sequencer's word`] : []),
      ...older.map((one) => `older      ${olderText(one, chain)}`),
    ].join("\n"),
  };
}
