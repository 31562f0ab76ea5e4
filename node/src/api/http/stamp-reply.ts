/** A stamp's refusal as a JSON-RPC error, with the next challenge in the field `stamp`. */
import { stampStatus } from "@pyralog/chain/stamps";
import type { HttpReply } from "./http-reply.ts";
import type { StampRefusal } from "./stamp-guard.ts";

/** @param id as JSON */
export function stampRefusalToText({ message, stamp }: StampRefusal, id = "null"): string {
  const error = JSON.stringify({ code: -32_001, message: "Stamp required", data: message });
  return `{"jsonrpc":"2.0","id":${id},"error":${error},"stamp":${JSON.stringify(stamp)}}`;
}

export function stampReply(refusal: StampRefusal): HttpReply {
  const headers = { "Cache-Control": "no-store" };
  const body = stampRefusalToText(refusal);
  return { status: stampStatus, type: "application/json", headers, body };
}
