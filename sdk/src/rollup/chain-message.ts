/** Sends a rollup message in separate steps, so that one confirmation can cover several. */
import type { Any } from "@pyralog/chain/codec";
import { coinOf } from "#actions";
import { ClientError, waitForSigned, waitForTx, type FoundTx } from "#client";
import { CommandError, type CallContext } from "#context";
import { loadCrypto } from "#keys";
import { draftTx, notFinal, previewOf, sendSigned, type DraftedTx } from "#tx";
import type { RollupPerson } from "./person.ts";

export interface DraftedMessage {
  readonly person: RollupPerson;
  readonly drafted: DraftedTx;
  readonly preview: readonly string[];
  /** If the rollup balance pays. The transaction then belongs to no account. */
  readonly owed?: { readonly txFee: bigint; readonly queueFee: bigint };
}

const blockTimeoutMs = 60_000;

export function ownerOf(context: CallContext, { key, chain }: RollupPerson): string {
  return context.spelled(key.address, chain.prefix).address;
}

/** Simulates the message. `spent` leaves the public account besides the transaction's fee. */
export async function draftMessage(
  context: CallContext,
  plan: {
    readonly person: RollupPerson;
    readonly message: Any;
    readonly spent: bigint;
    readonly doing: readonly string[];
  },
): Promise<DraftedMessage> {
  const { person, message, doing } = plan;
  const { chain, key: from } = person;
  const spent = [coinOf(plan.spent, chain)];
  const drafted = await draftTx(context, { from, chain, messages: [message], spent });
  const preview = previewOf(context, { chain, from, drafted, doing, shown: "all of this" });
  return { person, drafted, preview };
}

/** Shows the preview and asks for confirmation. Returns false on a dry run. */
export async function agree(context: CallContext, preview: readonly string[]): Promise<boolean> {
  for (const line of preview) context.output.say(line);
  if (context.options.dryRun === true) return false;
  await context.prompter.confirm("Sign and send it?");
  return true;
}

/** Resolves once the node has the transaction; `included` then waits for its block. */
export async function sendMessage(
  context: CallContext,
  { person, drafted, owed }: DraftedMessage,
): Promise<{ readonly hash: string; included(): Promise<FoundTx> }> {
  const { draft, accountNumber } = drafted;
  const { secretKey, chain } = person;
  const signer = { secretKey, chainId: chain.chainId, accountNumber, crypto: await loadCrypto() };
  const { hash, sequence, outcome } = await sendSigned(context, { draft, signer });
  if (outcome instanceof ClientError) {
    const message = `the node did not take the transaction: ${outcome.message}`;
    throw new CommandError({ code: "TX_FAILED", message, facts: { hash, ...outcome.facts } });
  }
  const signed = { hash, sequence, address: ownerOf(context, person), timeoutMs: blockTimeoutMs };
  const included = async (): Promise<FoundTx> => {
    const found = await (owed === undefined
      ? waitForSigned(context.rpc, signed)
      : waitForTx(context.rpc, { ...signed, hasAnswered: true }));
    if (typeof found !== "object") throw notFinal(hash, `no block holds ${hash}`);
    const { code: appCode, codespace, height, log } = found;
    if (appCode === 0) return found;
    const message = `the transaction failed in block ${height}: ${log}; its fee is paid`;
    throw new CommandError({ code: "TX_FAILED", message, facts: { hash, appCode, codespace } });
  };
  // The node may have accepted it without responding; only a block can confirm that.
  if (outcome === "unknown") await included();
  return { hash, included };
}
