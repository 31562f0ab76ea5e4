/** Previews, confirms, signs and sends a drafted transaction, then waits for it. */
import type { Interface } from "ethers";
import type { Any } from "@pyralog/chain/codec";
import { ClientError, signTx, type Chain, type FoundTx } from "@pyralog/sdk/client";
import { loadCrypto } from "@pyralog/sdk/keys";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { answerPending, awaitSigned } from "./await-tx.ts";
import { notFinal, sendWithRetry, type DraftedTx, type Priced, type Sign } from "@pyralog/sdk/tx";

interface Shown {
  readonly from: string;
  readonly chain: Chain;
  readonly preview: readonly string[];
  /** The caller prints the result itself after the transaction is in a block. */
  readonly isAnsweredLater?: boolean;
}

export interface Submission extends Shown {
  readonly drafted: DraftedTx;
  /** Makes the messages after the confirmation, if those of the draft only stand in for them. */
  readonly finish?: (() => Promise<readonly Any[]>) | undefined;
}

/** A transaction in a non-Cosmos format. */
export interface FormedSubmission extends Shown {
  readonly drafted: Priced & { readonly draft: { readonly sequence: bigint } };
  readonly signWith: (secretKey: Uint8Array) => Promise<Sign>;
  readonly spoken?: Interface | undefined;
}

type Wait = "none" | "pool" | "block";

const blockTimeoutMs = 60_000;

/** Returns the transaction's result, or undefined if no block was awaited. */
export function submitTx(context: Context, submission: Submission): Promise<FoundTx | undefined> {
  const { chain, drafted } = submission;
  const { accountNumber, draft } = drafted;
  return submitFormed(context, {
    ...submission,
    async signWith(secretKey) {
      const messages = (await submission.finish?.()) ?? draft.messages;
      const crypto = await loadCrypto();
      const signer = { secretKey, chainId: chain.chainId, accountNumber, crypto };
      return ({ sequence, entropy }) =>
        signTx({ ...draft, messages, sequence }, { ...signer, entropy });
    },
  });
}

export async function submitFormed(
  context: Context,
  submission: FormedSubmission,
): Promise<FoundTx | undefined> {
  const { output, prompter } = context;
  const { from, chain, drafted, preview, isAnsweredLater = false, spoken } = submission;
  const wait = waitFrom(context.options.wait);
  for (const line of preview) output.say(line);
  if (context.options.dryRun === true) {
    answerDryRun(context, drafted);
    return undefined;
  }
  await prompter.confirm("Sign and send it?");
  const { secretKey } = await context.unlock(from);
  const sign = await submission.signWith(secretKey);
  const sent = await sendWithRetry(context, { sequence: drafted.draft.sequence, sign });
  const { hash, outcome, sequence } = sent;
  if (outcome instanceof ClientError) throw refused(context, { hash, error: outcome });
  if (wait === "block") {
    const { address } = context.spelled(context.keystore.show(from).address, chain.prefix);
    const timeoutMs = blockTimeoutMs;
    const signed = { hash, address, sequence, timeoutMs };
    return awaitSigned(context, { ...signed, isAnsweredLater, spoken });
  }
  answerPending(context, hash);
  if (outcome === "unknown") {
    throw notFinal(hash, "the node did not answer, and may have it all the same");
  }
  return undefined;
}

function refused(
  { output }: Context,
  { hash, error }: { readonly hash: string; readonly error: ClientError },
): CommandError {
  const { appCode, codespace } = error.facts;
  const code = Number(appCode);
  const log = error.message;
  const json = { hash, height: null, code, codespace: String(codespace), gasUsed: null, log };
  output.answer({ json, text: hash });
  return new CommandError({
    code: "TX_FAILED",
    message: `the node did not take the transaction: ${log}; ${remedyOf(code)}`,
    facts: { hash, ...error.facts },
    cause: error,
  });
}

/** Advice by Cosmos SDK error code. */
const remedies: ReadonlyMap<number, string> = new Map([
  [5, "pay something in, or send less"],
  [11, "give it more gas with --gas N"],
  [13, "pay what is required with --fees"],
  [20, "the pool is full: try again in a while"],
  [32, "another transaction of this account came first: send it again"],
]);

function remedyOf(code: number): string {
  return remedies.get(code) ?? "nothing was paid";
}

function answerDryRun(context: Context, drafted: Priced): void {
  const { draft, gasSimulated } = drafted;
  const { gasLimit, fee } = draft;
  context.output.answer({
    json: {
      hash: null,
      height: null,
      code: 0,
      codespace: "",
      gasUsed: gasSimulated === undefined ? null : Number(gasSimulated),
      log: "",
      dryRun: true,
      gasLimit: Number(gasLimit),
      fee: fee.map(({ denom, amount }) => ({ denom, amount: amount.toString() })),
    },
    text: "Nothing was signed or sent.",
  });
}

function waitFrom(text: string | undefined): Wait {
  if (text === undefined || text === "block") return "block";
  if (text === "none" || text === "pool") return text;
  throw usage(`--wait ${text} cannot be; write none, pool or block`);
}
