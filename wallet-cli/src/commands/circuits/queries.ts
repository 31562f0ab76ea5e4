import type { FoundTx } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { answerFromFound, lineFromFound } from "../tx/tx-answer.ts";

export function isId(text: string): boolean {
  return /^\d{1,18}$/.test(text);
}

/** @throws CommandError `USAGE` */
export function idFrom(text: string, what: string): bigint {
  if (isId(text)) return BigInt(text);
  throw usage(`${what} is named by its number, such as 1`);
}

export function answerTx({ output }: Context, answer: Result & { readonly found: FoundTx }): void {
  const { found, json, text } = answer;
  output.answer({
    json: { ...answerFromFound(found), ...json },
    text: `${lineFromFound(found)}\n${text}`,
  });
}
