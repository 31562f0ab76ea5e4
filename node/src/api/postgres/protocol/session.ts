/**
 * One connection of PostgreSQL's frontend/backend protocol 3.0, as a pure machine. The protocol is
 * sequential, so each step gives one effect, and the next input is that effect's outcome.
 */
import { PostgresError } from "../postgres-error.ts";
import { Channel } from "./channel.ts";
import { Conversation } from "./conversation.ts";
import type { Effect, Input, Steps } from "./effects.ts";
import { Executor } from "./executor.ts";
import { errorResponse } from "./replies.ts";
import { startUp } from "./startup.ts";

export class PostgresSession {
  readonly #steps: Steps;
  #executor: Executor | undefined;

  constructor(options: { readonly hasTls: boolean }) {
    this.#steps = this.#run(options.hasTls);
  }

  /** The memory of the results that the client has yet to take. */
  get unsentBytes(): number {
    let bytes = 0;
    for (const { rows } of this.#executor?.portals.values() ?? []) bytes += rows?.bytes ?? 0;
    return bytes;
  }

  /** The first input is `done`. */
  step(input: Input): Effect {
    const next = input.kind === "failed" ? this.#steps.throw(input.error) : this.#steps.next(input);
    return next.done === true ? { kind: "close" } : next.value;
  }

  *#run(hasTls: boolean): Steps {
    const channel = new Channel();
    try {
      const started = yield* startUp(channel, hasTls);
      if (started === undefined) return;
      this.#executor = new Executor(channel, started);
      yield* new Conversation(channel, this.#executor).run();
    } catch (error) {
      if (!(error instanceof PostgresError)) throw error;
      channel.send(errorResponse(error.with({ isFatal: true })));
    }
    this.#executor = undefined;
    yield* channel.flush();
  }
}
