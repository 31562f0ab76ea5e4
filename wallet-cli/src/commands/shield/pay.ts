/** Pays out of the shielded pool, selecting and merging notes automatically. */
import {
  mergeAll,
  planFor,
  sendPlanned,
  stepsOf,
  syncScan,
  type Payment,
  type Plan,
  type ShieldedPerson,
} from "@pyralog/sdk/shield";
import { bothFromAmount } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { answerPending } from "../tx/await-tx.ts";
import { answerFromFound, lineFromFound } from "../tx/tx-answer.ts";

/** Estimated time for one proof and its block. */
const stepSeconds = 12;

export async function pay(
  context: Context,
  { person, payment }: { readonly person: ShieldedPerson; readonly payment: Payment },
): Promise<void> {
  const synced = await syncScan(context, person.reader);
  const plan = planFor(context, { person, payment, synced });
  for (const line of previewOf(plan, person)) context.output.say(line);
  if (context.options.dryRun === true) return answerDryRun(context, plan);
  await context.prompter.confirm("Prove and send it?");
  const ready = await mergeAll(context, { plan, person, synced });
  const { hash, found } = await sendPlanned(context, { plan, person, ready });
  if (found === undefined) answerPending(context, hash);
  else context.output.answer({ json: answerFromFound(found), text: lineFromFound(found) });
}

function previewOf(plan: Plan, { chain, name }: ShieldedPerson): readonly string[] {
  const steps = stepsOf(plan.chosen);
  const amount = plan.fee * BigInt(steps);
  const fee = bothFromAmount({ denom: plan.denom, amount }, chain.denominations);
  const merges = `${steps - 1} ${steps === 2 ? "step" : "steps"}`;
  return [
    `On ${chain.chainId}${chain.dev ? " (a development chain)" : ""}:`,
    `  ${name}`,
    ...plan.doing.map((line) => `  ${line}`),
    ...(steps === 1 ? [] : [`  after merging ${plan.chosen.length} notes in ${merges}`]),
    `Total fee: ${fee}, out of the pool. It takes about ${steps * stepSeconds} s.`,
    `Public for ever: ${plan.shown}.`,
  ];
}

function answerDryRun(context: Context, { chosen, fee, denom }: Plan): void {
  const steps = stepsOf(chosen);
  const total = (fee * BigInt(steps)).toString();
  context.output.answer({
    json: {
      hash: null,
      height: null,
      code: 0,
      codespace: "",
      gasUsed: null,
      log: "",
      dryRun: true,
      steps,
      fee: [{ denom, amount: total }],
    },
    text: "Nothing was proved or sent.",
  });
}
