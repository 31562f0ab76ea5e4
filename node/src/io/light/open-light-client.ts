/** Drives the light client over HTTP and the system clock. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  LightClient,
  type LightBlock,
  type LightOptions,
  type LightWork,
} from "@pyralog/chain/light";
import { createTime, type Height } from "@pyralog/chain/types";
import { systemClock } from "../system.ts";
import { callRpc } from "./call-rpc.ts";

export function openLightClient(options: Omit<LightOptions, "now">): {
  /** @throws LightError with a message for the user */
  readonly verify: (height: Height | "latest") => Promise<LightBlock>;
} {
  const client = new LightClient({ ...options, now: () => createTime(systemClock.now()) });
  return { verify: (height) => runLight(client.verify(height)) };
}

export async function runLight<Value>(work: LightWork<Value>): Promise<Value> {
  let turn = work.next();
  while (turn.done !== true) {
    const request = turn.value;
    if (request.kind === "wait") await sleep(request.ms);
    turn = work.next(request.kind === "call" ? await callRpc(request.server, request) : undefined);
  }
  return turn.value;
}
