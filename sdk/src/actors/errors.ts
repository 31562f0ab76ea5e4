import { ChainError } from "@pyralog/chain/base";

/**
 * - `USAGE`: an invalid name, value or option.
 * - `MAILBOX_FULL`: the actor has too many messages waiting, and this one was not kept.
 * - `ACTOR_FAILED`: the message is a dead letter.
 * - `REPLY_TIMEOUT`: the message is durable, and has no reply yet.
 */
export class ActorError extends ChainError<
  "USAGE" | "MAILBOX_FULL" | "ACTOR_FAILED" | "REPLY_TIMEOUT"
> {}

export function invalid(message: string): ActorError {
  return new ActorError({ code: "USAGE", message });
}

export function textOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).slice(0, 1000);
}
