/** `pyralog data across`: previews each cluster's part, signs, sends, and waits for the outcome. */
import { randomBytes } from "node:crypto";
import {
  anyFromSubmission,
  awaitOutcome,
  createSubmission,
  feesOf,
  idIn,
  txnFromSteps,
  type Asked,
  type Reader,
  type Submission,
  type Transaction,
} from "@pyralog/sdk/across";
import type { Chain, Coin, FoundTx } from "@pyralog/sdk/client";
import { CommandError, usage } from "@pyralog/sdk/context";
import { loadCrypto } from "@pyralog/sdk/keys";
import { amountsFromText, bothFromAmount } from "@pyralog/sdk/text";
import { partyText, refuseLostRecipient } from "@pyralog/sdk/tx";
import type { Context, Party } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { answerFromFound } from "../tx/tx-answer.ts";
import { withReads } from "./outcome.ts";
import type { Prepared } from "./pay-shielded.ts";
import { planFrom, type Plan, type Typed } from "./plan.ts";
import { wordsOfStep } from "./steps.ts";

interface Payment {
  readonly to: Party;
  readonly amount: readonly Coin[];
}

export async function sendAcross(
  context: Context,
  typed: Typed & { readonly within: string },
): Promise<void> {
  const plan = planFrom(typed);
  const heights = heightsFrom(typed.within);
  const isReading = plan.parts.some(({ steps }) => steps.some(({ kind }) => kind === "get"));
  const { wait = "block" } = context.options;
  if (isReading && wait !== "block")
    throw usage("what is read comes with the outcome: leave --wait out");
  const actor = await actorOf(context);
  const { chain } = actor;
  const payments = await paymentsOf(context, { plan, chain });
  const asked = ({ crypto, secretKey }: Reader): Asked => ({
    chain,
    sender: actor.bytes,
    parts: plan.parts.map(({ cluster, steps }) => ({ cluster, txn: txnFromSteps(steps) })),
    payments: payments.map(({ to, amount }) => ({
      to: context.spelled(to.address, chain.prefix).address,
      amount,
    })),
    heights,
    replyKey: isReading ? crypto.x25519PublicKey(secretKey) : new Uint8Array(0),
    crypto,
  });
  const [shielded] = plan.shielded;
  const prepared = shielded
    ? await (
        await import("./pay-shielded.ts")
      ).preparePurchase(context, { ...typed, ...shielded, asked })
    : await prepareOpenly(context, asked);
  const { submission, reader } = prepared;
  const fees = await feesOf(context, submission);
  const paid = shielded ? "the public payments, that a private one is made" : "all payments";
  const found = await act(context, {
    actor,
    messages: [prepared.message],
    finish: prepared.finish,
    spent: [...payments.flatMap(({ amount }) => amount), ...fees],
    doing: wordsOfPlan(context, { plan, payments, fees, prepared, chain, heights }),
    shown: `who takes part, how much data each gets, ${paid}, the answers`,
    isAnsweredLater: true,
  });
  if (found !== undefined) await conclude(context, { found, submission, heights, reader });
}

async function prepareOpenly(
  context: Context,
  asked: (reader: Reader) => Asked,
): Promise<Prepared> {
  const [{ chainId }, crypto] = [await context.chain(), await loadCrypto()];
  const reader = { crypto, chainId, secretKey: new Uint8Array(randomBytes(32)) };
  const submission = await createSubmission(context, asked(reader));
  return { submission, reader, message: anyFromSubmission(submission), words: [] };
}

function heightsFrom(text: string): bigint {
  if (/^[1-9]\d{0,8}$/.test(text)) return BigInt(text);
  throw usage(`--within ${text.slice(0, 40)} cannot be; write how many blocks, such as 100`);
}

async function paymentsOf(
  context: Context,
  { plan, chain }: { readonly plan: Plan; readonly chain: Chain },
): Promise<readonly Payment[]> {
  const payments = plan.payments.map(({ to, amount }) => ({
    to: context.party(to, chain.prefix),
    amount: amountsFromText(amount, chain.denominations),
  }));
  for (const { to } of payments) await refuseLostRecipient(context, { to, chain });
  return payments;
}

function wordsOfPlan(
  context: Context,
  told: {
    readonly plan: Plan;
    readonly payments: readonly Payment[];
    readonly fees: readonly Coin[];
    readonly prepared: Prepared;
    readonly chain: Chain;
    readonly heights: bigint;
  },
): readonly string[] {
  const { plan, payments, fees, prepared, chain, heights } = told;
  const { prefix, denominations } = chain;
  const both = (coins: readonly Coin[]): string =>
    coins.map((coin) => bothFromAmount(coin, denominations)).join(" and ");
  const { message, clusters } = prepared.submission;
  const when = prepared.finish ? `within ${heights} blocks` : `by height ${message.deadline}`;
  return [
    `asks for all of this ${when}, or for none of it:`,
    ...plan.parts.flatMap(({ steps }, index) => [
      `  at ${clusters[index]?.name ?? ""}, ${clusters[index]?.operator ?? ""}`,
      ...steps.map((step) => `    ${wordsOfStep(step)}`),
    ]),
    ...payments.map(
      ({ to, amount }) => `  pays ${both(amount)} to ${partyText(context, { party: to, prefix })}`,
    ),
    ...prepared.words,
    ...(fees.length === 0
      ? []
      : [
          `leaves ${both(fees)} for the answers, and pays at most that for them:`,
          "  each cluster's agent is refunded its fee from it, and the rest comes back",
        ]),
  ];
}

async function conclude(
  context: Context,
  sent: {
    readonly found: FoundTx;
    readonly submission: Submission;
    readonly heights: bigint;
    readonly reader: Reader;
  },
): Promise<void> {
  const { found, submission, heights, reader } = sent;
  const { clusters } = submission;
  const names = new Map(clusters.map(({ operator, name }) => [operator, name]));
  const id = idIn(found);
  context.output.say(`Transaction ${id} waits for ${[...names.values()].join(", ")}.`);
  const decided = await awaitOutcome(context, { id, heights, names });
  const { json, text } = withReads(context, { found: decided, names, reader });
  context.output.answer({ json: { ...answerFromFound(found), ...json }, text });
  if (json["outcome"] === "committed") return;
  for (const line of adviceOn(decided)) context.output.say(line);
  throw new CommandError({
    code: "TX_ABORTED",
    message: "not every cluster agreed: nothing was changed anywhere, and nobody was paid",
    facts: { id },
  });
}

const remedies: ReadonlyMap<string, string> = new Map([
  [
    "price",
    "Some keys have a price. Ask their operator for it and for the payee, and pay with " +
      "--pay-shielded ADDRESS AMOUNT; --paid-at names that cluster if it is not the first.",
  ],
  ["delivery", "Read keys that have a price in a transaction with that one cluster."],
]);

function adviceOn({ clusters, hasShieldedPayment }: Transaction): readonly string[] {
  const advice = new Set(clusters.flatMap(({ reason }) => remedies.get(reason) ?? []));
  if (!hasShieldedPayment) return [...advice];
  const link =
    "Your notes are free again, but whatever spends them next is linked to this account.";
  return [...advice, link];
}
