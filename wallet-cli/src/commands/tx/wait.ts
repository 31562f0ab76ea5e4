import type { Context } from "../context.ts";
import { timeoutMsFrom } from "@pyralog/sdk/context";
import { awaitTx } from "./await-tx.ts";
import { hashFromText } from "@pyralog/sdk/tx";

export async function waitTx(
  context: Context,
  options: { readonly hash: string; readonly timeout: string },
): Promise<void> {
  const hash = hashFromText(options.hash);
  const timeoutMs = /^0+s?$/.test(options.timeout) ? 0 : timeoutMsFrom(options.timeout);
  await context.chain();
  await awaitTx(context, { hash, timeoutMs, hasAnswered: false });
}
