/** Progress of a transaction on a chain that is mined. */
import { setTimeout as sleep } from "node:timers/promises";
import { fetchConfirmations, type Confirmations } from "@pyralog/sdk/client";
import type { Context } from "../context.ts";

const pollMs = 500;

export function confirmationsText({ count, final }: Confirmations): string {
  if (final !== undefined) return `${count} of ${final} confirmations`;
  return `${count} ${count === 1 ? "confirmation" : "confirmations"}, awaiting the validators`;
}

/** Prints each change in confirmations while `wait` runs. A quick wait makes no extra query. */
export async function withConfirmations<Value>(
  { rpc, output }: Context,
  { hash, wait }: { readonly hash: string; readonly wait: Promise<Value> },
): Promise<{ readonly value: Value; readonly seen: Confirmations | undefined }> {
  const ended = wait.then(() => true);
  let seen: Confirmations | undefined;
  while (!(await Promise.race([ended, sleep(pollMs, false, { ref: false })]))) {
    const now = await Promise.race([fetchConfirmations(rpc, hash), ended]);
    if (typeof now === "boolean" || (now === undefined && seen === undefined)) break;
    if (now !== undefined && now.count > 0 && now.count !== seen?.count) {
      output.say(confirmationsText(now));
    }
    seen = now ?? seen;
  }
  return { value: await wait, seen: seen?.count === 0 ? undefined : seen };
}
