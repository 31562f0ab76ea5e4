import type { Interface } from "ethers";
import { waitForSigned, waitForTx, type Confirmations, type FoundTx } from "@pyralog/sdk/client";
import { CommandError } from "@pyralog/sdk/context";
import { notFinal } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { confirmationsText, withConfirmations } from "./confirmations.ts";
import { inOwnTerms } from "./ethereum-tx.ts";
import { answerFromFound, lineFromFound } from "./tx-answer.ts";

/** Prints the result for a transaction that is not in a block yet. */
export function answerPending({ output }: Context, hash: string): void {
  output.answer({ json: pendingJson(hash), text: hash });
}

/** Prints the result for a transaction in a mined block that is not final. */
export function answerMined(
  { output }: Context,
  { hash, seen }: { readonly hash: string; readonly seen: Confirmations },
): void {
  const depth = { confirmations: seen.count, confirmationsFinal: seen.final ?? null };
  const text = `${hash} is mined and not final: ${confirmationsText(seen)}`;
  output.answer({ json: { ...pendingJson(hash), ...depth }, text });
}

function pendingJson(hash: string): Record<string, string | number | null> {
  return { hash, height: null, code: 0, codespace: "", gasUsed: null, log: "" };
}

/** Waits for the block and prints the result. @throws CommandError `NOT_FINAL`, `TX_FAILED` */
export async function awaitTx(
  context: Context,
  options: Parameters<typeof waitForTx>[1],
): Promise<void> {
  const wait = waitForTx(context.rpc, options);
  const { value: found, seen } = await withConfirmations(context, { ...options, wait });
  await answerAwaited(context, { ...options, found, seen });
}

/** As `awaitTx`, for a transaction that this process signed. Returns its result. */
export async function awaitSigned(
  context: Context,
  signed: Parameters<typeof waitForSigned>[1] &
    Pick<Awaited, "isAnsweredLater" | "spoken" | "count">,
): Promise<FoundTx> {
  const wait = waitForSigned(context.rpc, signed);
  const { value: found, seen } = await withConfirmations(context, { ...signed, wait });
  // Keep waiting while confirmations grow: finality may take longer than one timeout.
  if (found === undefined && seen?.final !== undefined && seen.count > (signed.count ?? 0)) {
    return awaitSigned(context, { ...signed, count: seen.count });
  }
  if (found !== "replaced") return answerAwaited(context, { ...signed, found, seen });
  const { hash } = signed;
  answerPending(context, hash);
  throw notFinal(hash, "another transaction of this account took the place of this one");
}

interface Awaited {
  readonly found: FoundTx | undefined;
  readonly seen: Confirmations | undefined;
  /** Confirmations at the end of an earlier wait. */
  readonly count?: number;
  readonly hash: string;
  readonly timeoutMs: number;
  /** On success the caller prints the result itself. */
  readonly isAnsweredLater?: boolean;
  readonly spoken?: Interface | undefined;
}

async function answerAwaited(context: Context, awaited: Awaited): Promise<FoundTx> {
  const { output } = context;
  const { hash, timeoutMs, spoken, seen } = awaited;
  if (awaited.found === undefined && seen !== undefined) {
    answerMined(context, { hash, seen });
    throw notFinal(hash, `the transaction is mined and not final: ${confirmationsText(seen)}`);
  }
  if (awaited.found === undefined) {
    answerPending(context, hash);
    throw notFinal(hash, `no block holds ${hash} after ${timeoutMs / 1000} s`);
  }
  const found = await inOwnTerms(awaited.found, spoken);
  if (found.code === 0 && awaited.isAnsweredLater === true) return found;
  output.answer({ json: answerFromFound(found), text: lineFromFound(found) });
  if (found.code === 0) return found;
  const { code, codespace, log } = found;
  throw new CommandError({
    code: "TX_FAILED",
    message: `the transaction failed in block ${found.height}: ${log}; its fee is paid`,
    facts: { hash, appCode: code, codespace },
  });
}
