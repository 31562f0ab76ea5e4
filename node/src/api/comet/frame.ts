/** One message of a WebSocket client: a request, and space or another value behind it. */
import type { Dispatcher } from "./dispatcher.ts";
import { firstJsonValue } from "./go-json.ts";
import { parseError, requestFromJson } from "./request.ts";
import { errorToText, type Client } from "#api/http";

export async function replyToFrame(
  dispatcher: Dispatcher,
  { text, client }: { readonly text: string; readonly client: Client },
): Promise<string | undefined> {
  const first = firstJsonValue(text);
  if ("fault" in first) return errorToText(undefined, parseError(first.fault));
  const request = requestFromJson(first.raw);
  if (request.kind === "refused") return errorToText(undefined, request.error);
  return (await dispatcher.reply(request.value, { remote: client.remote, client }))?.text;
}
