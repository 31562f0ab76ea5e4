/** The rollup for programs, by the steps of `pyralog rollup`. */
import { ChainError, hexFromBytes } from "@pyralog/chain/base";
import type { Action } from "@pyralog/circuits/accounts";
import type { Rpc } from "#client";
import { contextOf, partyOf, refuseSecrets, type CallContext } from "#context";
import { cacheDirectoryOf } from "#platform";
import * as steps from "#rollup";
import { assertAmount, pyr } from "#text";
import { Account, hashFromText, publicKeyOf } from "#tx";
import type { CommitRequest } from "./commitment-types.ts";
import { commit, prove } from "./commitments.ts";
import type {
  RollupAccount,
  RollupOptions,
  RollupReceipt,
  RollupStatus,
  RollupWait,
} from "./rollup-types.ts";

export async function openRollup(
  account: Account,
  options: RollupOptions & { readonly rpc: Rpc },
): Promise<RollupAccount> {
  const contextFor = (wait = true): CallContext => rollupContext(options, wait);
  const address = Account.bytesOf(account);
  const chain = await contextFor().chain();
  const personIn = async (context: CallContext): Promise<steps.RollupPerson> => {
    const owner = { chain, key: publicKeyOf(account), secretKey: Account.keyOf(account).secretKey };
    return { ...owner, rollup: await steps.FollowedRollup.open(context) };
  };
  const send = async (
    operation: Action,
    { wait, confirm }: RollupWait = {},
  ): Promise<RollupReceipt> => {
    const context = contextFor(wait);
    return sendAs(context, { person: await personIn(context), operation, confirm });
  };
  return {
    async balance() {
      const rollup = await steps.FollowedRollup.open(contextFor());
      return (await steps.holdingsOf(rollup, address)).balance;
    },
    balances: () => balancesOf(contextFor(), address),
    maxDeposit: async () =>
      steps.maxDeposit(contextFor(), { person: await personIn(contextFor()), from: account }),
    maxPayment: async () => steps.maxOperation(contextFor(), await personIn(contextFor())),
    async deposit(amount, { wait, confirm } = {}) {
      assertPositive(amount);
      const context = contextFor(wait);
      return receiptOf(
        await steps.deposit(context, { person: await personIn(context), amount, confirm }),
      );
    },
    async pay({ to, amount }, sending) {
      assertPositive(amount);
      const party = await partyOf(contextFor(), { address: to, prefix: chain.prefix });
      await steps.refuseRollupRecipient(contextFor(), { to: party, chain });
      return send({ kind: "transfer", recipient: party.address, amount }, sending);
    },
    async withdraw(amount, sending) {
      assertPositive(amount);
      return send({ kind: "withdrawal", amount }, sending);
    },
    commit: (request, { wait } = {}) => commitAs(contextFor(wait), { personIn, request }),
    prove: (request) => prove(contextFor(), { ...request, address }),
    async operation(hash) {
      await refuseSecrets(contextFor(), { texts: [hash], place: "hash" });
      return steps.operationStatus(contextFor(), hashFromText(hash));
    },
    status: async () => statusOf(contextFor(), await steps.FollowedRollup.open(contextFor())),
    rebuild: async () => statusOf(contextFor(), await steps.FollowedRollup.rebuild(contextFor())),
    async exit({ wait } = {}) {
      const context = contextFor(wait);
      const { status, paid } = await steps.exitAll(context, await personIn(context));
      return { status: status === "final" ? status : "waiting", paid };
    },
  };
}

export async function rollupBalances(
  address: string,
  options: RollupOptions & { readonly rpc: Rpc },
): ReturnType<RollupAccount["balances"]> {
  const context = rollupContext(options, true);
  const { prefix } = await context.chain();
  return balancesOf(context, (await partyOf(context, { address, prefix })).address);
}

async function sendAs(
  context: CallContext,
  {
    person: newest,
    operation,
    confirm,
  }: Pick<steps.OperationPlan, "person" | "operation" | "confirm">,
): Promise<RollupReceipt> {
  const person =
    operation.kind === "withdrawal"
      ? await steps.holderOf(context, { person: newest, amount: operation.amount })
      : newest;
  return receiptOf(
    await steps.sendOperation(context, { person, operation, confirm, doing: [], shown: "" }),
  );
}

async function balancesOf(
  context: CallContext,
  owner: Uint8Array,
): ReturnType<RollupAccount["balances"]> {
  const newest = await steps.FollowedRollup.open(context);
  const older = await steps.olderHoldings(context, { rollup: newest, owner });
  return [await steps.holdingsOf(newest, owner), ...older].map(({ rollup, balance, queued }) => {
    return { id: Number(rollup.id), frozen: rollup.view.rollup.frozen, balance, queued };
  });
}

async function commitAs(
  context: CallContext,
  asked: {
    readonly personIn: (context: CallContext) => Promise<steps.RollupPerson>;
    readonly request: CommitRequest;
  },
): ReturnType<RollupAccount["commit"]> {
  const { personIn, request } = asked;
  const { sent, commitment } = await commit(context, { person: await personIn(context), request });
  return { ...receiptOf(sent), ...commitment };
}

function rollupContext(options: RollupOptions & { readonly rpc: Rpc }, wait: boolean): CallContext {
  const { rpc, id, sequencer, fee, timeoutSeconds } = options;
  if (fee !== undefined) assertAmount(fee);
  return contextOf(rpc, {
    cacheDirectory: cacheDirectoryOf(options.cacheDirectory),
    say: options.say,
    gasPrice: options.gasPrice,
    flags: {
      wait: wait ? "block" : "pool",
      ...(id !== undefined && { rollup: String(id) }),
      ...(sequencer !== undefined && { sequencer }),
      ...(fee !== undefined && { operationFee: `${fee}${pyr.base}` }),
      ...(timeoutSeconds !== undefined && { timeout: String(timeoutSeconds) }),
    },
  });
}

async function statusOf(
  context: CallContext,
  { view }: steps.FollowedRollup,
): Promise<RollupStatus> {
  const { id, frozen, overdue, root, batches, accounts } = view.rollup;
  const { progress: _, ...sequencer } = await steps.sequencerStatus(context, id);
  return {
    id: Number(id),
    proofSystem: view.tree.system,
    frozen,
    overdue,
    root: hexFromBytes(root).toUpperCase(),
    batches: Number(batches),
    accounts,
    queue: view.queue.length,
    sequencer,
  };
}

function receiptOf({ hash, status, fee, batch, height }: steps.Sent): RollupReceipt {
  if (status !== "final") return { hash, fee, status: "accepted" };
  return { hash, fee, status, batch: Number(batch), height: Number(height) };
}

function assertPositive(amount: bigint): void {
  assertAmount(amount);
  if (amount > 0n) return;
  throw new ChainError({ code: "AMOUNT_INVALID", message: "the amount must be above zero" });
}
