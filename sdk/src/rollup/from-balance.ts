/** An account's leaf and path in a message, and the steps whose fees that balance pays. */
import { ChainError, defined, emptyBytes } from "@pyralog/chain/base";
import type { MessageValue } from "@pyralog/chain/codec";
import { bytesFromField } from "@pyralog/circuits/notes";
import {
  balanceActions,
  fromBalanceGasMax,
  payFromBalanceWire,
  type claimExitWire,
} from "@pyralog/circuits/rollup-wires";
import { anyOf } from "#actions";
import { ClientError, simulateTx } from "#client";
import { CommandError, refuseSecrets, type CallContext } from "#context";
import { feeOf, gasFromText, previewOf, priceOf, withReserve, refuseGranters } from "#tx";
import { ownerOf, type DraftedMessage } from "./chain-message.ts";
import { FollowedRollup } from "./followed-rollup.ts";
import type { RollupPerson } from "./person.ts";

export interface BalanceStep {
  readonly person: RollupPerson;
  readonly action: keyof typeof balanceActions;
  readonly doing: readonly string[];
  readonly keyHash?: Uint8Array;
  readonly queueFee?: bigint;
  /** The queue index of the forced exit being claimed. */
  readonly queueIndex?: bigint;
}

/** The owner's leaf and Merkle path under the newest root, with the person as sender. */
export async function claimOf(
  context: CallContext,
  of: { readonly person: RollupPerson; readonly owner: Uint8Array; readonly queueIndex: bigint },
): Promise<MessageValue<typeof claimExitWire>> {
  const { person, owner, queueIndex } = of;
  const { rollup: followed, chain } = person;
  const { view } = followed.isRootRight()
    ? followed
    : await FollowedRollup.rebuild(context, followed.id);
  const index = defined(view.tree.indexOf(owner), "the owner has an account");
  const { keyHash, balance, nonce, dataRoot } = defined(view.tree.at(index), "the index is in use");
  const exit = {
    sender: ownerOf(context, person),
    owner: context.spelled(owner, chain.prefix).address,
    rollupId: followed.id,
    keyHash: bytesFromField(keyHash),
    balance: String(balance),
    nonce,
    dataRoot: bytesFromField(dataRoot),
    path: view.tree.pathOf(index).map(bytesFromField),
  };
  return { exit, batches: view.rollup.batches, queueIndex };
}

/**
 * For a step that the person's public account cannot pay for.
 * @throws `lack` if it is another error, or if the rollup balance cannot pay either
 */
export async function draftFromBalance(
  context: CallContext,
  { lack, ...step }: BalanceStep & { readonly lack: unknown },
): Promise<DraftedMessage> {
  const { person, action } = step;
  const { chain, key: from, rollup } = person;
  const code = lack instanceof ChainError ? lack.code : "";
  const leaf = rollup.view.tree.find(from.address);
  const canPay = leaf !== undefined && (action !== "registerKey" || leaf.keyHash === 0n);
  if (!canPay || (code !== "ACCOUNT_UNKNOWN" && code !== "FUNDS_INSUFFICIENT")) throw lack;
  const drafted = await priced(context, step).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
    // Before the upgrade `recovery`, the chain does not know the message.
    if (error.message.includes(payFromBalanceWire.name)) throw lack;
    if (!error.message.includes("balance does not cover")) throw error;
    const message = `${from.name} cannot pay the fees, from rollup ${rollup.id} or otherwise`;
    throw new CommandError({ code: "FUNDS_INSUFFICIENT", message });
  });
  const doing = [...step.doing, "with all fees taken from the rollup balance"];
  const preview = previewOf(context, { chain, from, drafted, doing, shown: "all of this" });
  const txFee = drafted.draft.fee[0]?.amount ?? 0n;
  return { person, drafted, preview, owed: { txFee, queueFee: step.queueFee ?? 0n } };
}

async function priced(context: CallContext, step: BalanceStep): Promise<DraftedMessage["drafted"]> {
  const { person, keyHash = emptyBytes, queueFee = 0n, queueIndex = 0n } = step;
  const { chain, key } = person;
  const { memo = "", gas = "auto" } = context.options;
  await refuseSecrets(context, { texts: [memo], place: "memo" });
  const claim = await claimOf(context, { person, owner: key.address, queueIndex });
  const value = { action: balanceActions[step.action], claim, keyHash, feeMax: String(queueFee) };
  const messages = [anyOf(payFromBalanceWire, value)];
  const price = priceOf(context, chain);
  const draftOf = (gasLimit: bigint) => {
    refuseGranters(context);
    const fee = feeOf(context, { chain, price, gasLimit });
    return { messages, memo, fee, gasLimit, sequence: 0n, publicKey: key.publicKey };
  };
  const gasSimulated = await simulateTx(context.rpc, draftOf(1n));
  const wanted = withReserve(gasSimulated);
  const usual = wanted < fromBalanceGasMax ? wanted : fromBalanceGasMax;
  const draft = draftOf(gas === "auto" ? usual : gasFromText(gas));
  // Simulate again with the real fee, which the balance must cover.
  await simulateTx(context.rpc, draft);
  return { draft, accountNumber: 0n, gasSimulated };
}
