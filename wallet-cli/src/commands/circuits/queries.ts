import type { Message } from "@pyralog/chain/codec";
import { queryWires, type RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import { ClientError, queryApp, type FoundTx } from "@pyralog/sdk/client";
import type { Result } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { answerFromFound, lineFromFound } from "../tx/tx-answer.ts";

/** The SDK's code for a path that no module serves. */
const unknownRequest = 6;

/** The query path is derived from the request's type name. */
export async function ask<Request, Response>(
  { rpc }: Context,
  query: {
    readonly method: { readonly request: Message<Request>; readonly response: Message<Response> };
    readonly request: Request;
  },
): Promise<Response> {
  const path = query.method.request.name.replace(/^(.+\.Query)(\w+)Request$/, "/$1/$2");
  try {
    return await queryApp(rpc, { path, ...query });
  } catch (error) {
    if (!(error instanceof ClientError) || error.facts["appCode"] !== unknownRequest) throw error;
    const message = "this chain has no registered circuits until its upgrade `proofs`";
    throw new ClientError({ code: "QUERY_REFUSED", message, cause: error });
  }
}

export async function fetchCircuit(context: Context, id: bigint): Promise<RegisteredCircuit> {
  return (await ask(context, { method: queryWires.Circuit, request: { id } })).circuit;
}

export function isId(text: string): boolean {
  return /^\d{1,18}$/.test(text);
}

/** @throws CommandError `USAGE` */
export function idFrom(text: string, what: string): bigint {
  if (isId(text)) return BigInt(text);
  throw usage(`${what} is named by its number, such as 1`);
}

/** The id that the transaction's events report under this name. */
export function idIn({ events }: FoundTx, name: string): string {
  const attributes = events.flatMap((event) => event.attributes);
  return attributes.find(({ key }) => key === name)?.value ?? "";
}

export function answerTx({ output }: Context, answer: Result & { readonly found: FoundTx }): void {
  const { found, json, text } = answer;
  output.answer({
    json: { ...answerFromFound(found), ...json },
    text: `${lineFromFound(found)}\n${text}`,
  });
}
