/** `pyralog rollup deposit AMOUNT`: into the chain's queue, and from there into a batch. */
import { answerOperation, deposit } from "@pyralog/sdk/rollup";
import type { Context } from "../context.ts";
import { positiveAmountIn } from "./coins.ts";
import { rollupPerson } from "./person.ts";

export async function depositToRollup(context: Context, text: string): Promise<void> {
  const amount = positiveAmountIn(text, await context.chain());
  answerOperation(context, await deposit(context, { person: await rollupPerson(context), amount }));
}
