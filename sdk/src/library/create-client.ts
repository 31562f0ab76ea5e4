/** The library's client: as `pyralog tx send`, but without stored keys, settings or output. */
import type { Action } from "#actions";
import { fetchBalances, sendMessage, type Rpc } from "#client";
import { contextOf, partyOf, type CallContext, type Prover } from "#context";
import { assertAmount, pyr } from "#text";
import { assertAccount, findByHash, receiptOf, refuseLostRecipient, transact, senderOf } from "#tx";
import { createAcrossMessage, sendAcross, waitAcross } from "./across.ts";
import type { Client, Payment, Receipt } from "./types.ts";

/** @param prover replaces the real one, which is loaded with the first proof */
export async function createClient(rpc: Rpc, prover?: Prover): Promise<Client> {
  const { chainId } = await contextOf(rpc).chain();
  return {
    chainId,
    async balance(address) {
      const context = contextOf(rpc);
      const { prefix } = await context.chain();
      const party = await partyOf(context, { address, prefix });
      const coins = await fetchBalances(rpc, context.spelled(party.address, prefix).address);
      return coins.find(({ denom }) => denom === pyr.base)?.amount ?? 0n;
    },
    pay: (payment) => pay(rpc, payment),
    async maxPayment(payment) {
      const [context, { maxAmount }] = [contextOf(rpc, payment), await import("./holder.ts")];
      const actionOf = (amount: bigint): Promise<Action> =>
        payAction(context, { ...payment, amount });
      return maxAmount(context, { from: payment.from, actionOf });
    },
    history: async (address, options) =>
      (await import("./holder.ts")).fetchHistory(rpc, { ...options, address }),
    historyCsv: async (address) => (await import("./holder.ts")).fetchHistoryCsv(rpc, address),
    staking: async () => (await import("./holder.ts")).openStaking(rpc),
    governance: async () => (await import("./holder.ts")).openGovernance(rpc),
    bounties: async () => (await import("./bounties.ts")).openBounties(rpc),
    privateContracts: async () =>
      (await import("./private-contracts.ts")).openPrivateContracts(rpc),
    storage: async () => (await import("./storage.ts")).openStorage(rpc),
    finality: async (options) => (await import("#finality")).fetchFinality(rpc, options),
    contracts: async () => (await import("#contracts")).openContracts(rpc),
    rollupBalances: async (address, options) =>
      (await import("./rollup.ts")).rollupBalances(address, { ...options, rpc }),
    wait: async (hash) => receiptOf(await findByHash(contextOf(rpc), hash)),
    across: (request) => createAcrossMessage(contextOf(rpc), request),
    sendAcross: (request) => sendAcross(contextOf(rpc, request), request),
    waitAcross: (hash) => waitAcross(contextOf(rpc), hash),
    anchors: async () => (await import("#anchors")).openAnchors(() => Promise.resolve(rpc)),
    grants: async () => (await import("#grants")).openGrants(rpc),
    async rollup(account, options) {
      assertAccount(account);
      const { openRollup } = await import("./rollup.ts");
      return openRollup(account, { ...options, rpc });
    },
    verifyRecord: async (proof) => (await import("./commitments.ts")).verify(contextOf(rpc), proof),
    verifyTotal: async (content, options) =>
      (await import("#totals")).verifyTotal(contextOf(rpc), { ...options, content }),
    totalCommitments: async (address) =>
      (await import("#totals")).listTotalCommitments(contextOf(rpc), address),
    async shielded(account, options) {
      assertAccount(account);
      // Imported lazily: the note hash takes longer to load than a whole public payment takes.
      const { openShielded } = await import("./shielded.ts");
      return openShielded(account, { ...options, rpc, prover });
    },
    viewShielded: async (key, options) =>
      (await import("./shielded.ts")).openView(key, { ...options, rpc }),
    verifyReceipt: async (text) => (await import("#shield")).verifyReceipt(contextOf(rpc), text),
  };
}

async function pay(rpc: Rpc, payment: Payment): Promise<Receipt> {
  const context = contextOf(rpc, payment);
  return receiptOf(await transact(context, { ...payment, ...(await payAction(context, payment)) }));
}

async function payAction(context: CallContext, payment: Payment): Promise<Action> {
  const { from, to, amount } = payment;
  assertAmount(amount);
  assertAccount(from);
  const chain = await context.chain();
  const party = await partyOf(context, { address: to, prefix: chain.prefix });
  await refuseLostRecipient(context, { to: party, chain });
  const spent = [{ denom: pyr.base, amount }];
  const message = sendMessage({
    from: await senderOf(context, payment),
    to: context.spelled(party.address, chain.prefix).address,
    amount: spent,
  });
  const ethereum = { to: party.address, data: new Uint8Array(0), value: amount };
  return { messages: [message], spent, ethereum };
}
