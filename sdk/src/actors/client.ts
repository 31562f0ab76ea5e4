/** Sends messages to actors, and waits for their replies. */
import { randomUUID } from "node:crypto";
import { ActorError, invalid } from "./errors.ts";
import {
  encoded,
  mailFrom,
  namesIn,
  nextOrder,
  textOfMail,
  type Layout,
  type Mail,
  type Reply,
} from "./layout.ts";
import { actorLimits } from "./limits.ts";
import { ops, writtenAt, type Store } from "./store.ts";
import type { ActorAddress, ActorReference, DeadLetter, SendOptions } from "./types.ts";
import { within } from "./within.ts";

interface Posted {
  readonly isNew: boolean;
  readonly revision: bigint;
  /** The stored reply, if the actor has handled this id. */
  readonly reply: string | undefined;
}

const timeoutMsUsual = 30_000;
/** Polling interval for replies that the watch missed. */
const pollMs = 500;
/** Calls reuse this many reply keys, since a new key costs more. The watch sees every value. */
const replyKeys = 256;

export class ActorClient {
  readonly #store: Store;
  readonly #layout: Layout;
  readonly #name = randomUUID();
  /** By the `order` of their message, which precedes the reply. */
  readonly #callers = new Map<string, (reply: string) => void>();
  readonly #closed = new AbortController();
  #calls = 0;
  #isWatching = false;

  constructor(store: Store, layout: Layout) {
    this.#store = store;
    this.#layout = layout;
  }

  /** @throws ActorError `USAGE` */
  get(type: string, id: string): ActorReference {
    const actor = { type, id };
    const stateKey = this.#layout.state(actor);
    return {
      send: async (method, { payload, id: messageId = randomUUID() } = {}) => {
        const { isNew } = await this.#post(actor, { messageId, method, payload });
        return { id: messageId, isNew };
      },
      call: (method, options = {}) => this.#call(actor, { ...options, method }),
      state: async (): Promise<unknown> => {
        const stored = (await this.#store.get(stateKey))?.value;
        return stored === undefined ? undefined : JSON.parse(stored);
      },
    };
  }

  /** @yields the messages that have failed too often */
  async *deadLetters(): AsyncGenerator<DeadLetter> {
    for await (const { entries } of this.#store.pages(this.#layout.deadLetters())) {
      for (const { key, value } of entries) {
        const [type, id = "", messageId = ""] = namesIn(key, 3) ?? [];
        const { method, payload, error = "" } = mailFrom(value);
        if (type !== undefined) yield { type, id, messageId, method, payload, error };
      }
    }
  }

  /** Moves a dead letter back into its mailbox. False if it is gone, or its id waits there. */
  async retry(letter: DeadLetter): Promise<boolean> {
    const key = this.#layout.deadLetter(letter, letter.messageId);
    const stored = await this.#store.get(key);
    if (stored === undefined) return false;
    const { method, payload } = mailFrom(stored.value);
    const mailKey = this.#layout.mail(letter, "messages") + encoded(letter.messageId);
    const { succeeded } = await this.#store.txn({
      compare: [writtenAt(key, stored.modRevision), writtenAt(mailKey, 0n)],
      success: [
        ops.delete(key),
        ops.delete(this.#layout.done(letter, letter.messageId)),
        ops.put(mailKey, {
          value: JSON.stringify({ method, payload, isRemembered: true, order: nextOrder() }),
        }),
      ],
    });
    return succeeded;
  }

  close(): void {
    this.#closed.abort();
  }

  /** etcd cannot compare a count, so a message beyond the bound is written and taken back. */
  async #post(
    actor: ActorAddress,
    message: Mail & { readonly messageId: string },
  ): Promise<Posted> {
    const { messageId, ...mail } = message;
    const mailbox = this.#layout.mail(actor, "messages");
    const [key, done] = [mailbox + encoded(messageId), this.#layout.done(actor, messageId)];
    const value = textOfMail({ order: nextOrder(), ...mail, isRemembered: true });
    const answer = await this.#store.batched({
      compare: [writtenAt(key, 0n), writtenAt(done, 0n)],
      success: [ops.put(key, { value }), ops.count(mailbox)],
    });
    const { succeeded, revision } = answer;
    if (!succeeded) return { isNew: false, revision, reply: (await this.#store.get(done))?.value };
    const isOver = answer.count(1) > actorLimits.mailboxMax;
    if (isOver && (await this.#withdraw([key, done], revision))) {
      const text = `${actor.type} ${actor.id} has ${actorLimits.mailboxMax} messages waiting`;
      throw new ActorError({ code: "MAILBOX_FULL", message: `${text}; check that a worker runs` });
    }
    return { isNew: true, revision, reply: undefined };
  }

  /** Returns false if a worker took the message first. Safe to repeat. */
  async #withdraw(traces: readonly [string, ...string[]], revision: bigint): Promise<boolean> {
    const [key] = traces;
    const answer = await this.#store.txn({
      compare: [writtenAt(key, revision)],
      success: [ops.delete(key)],
      failure: traces.map((trace) => ops.get(trace)),
    });
    return traces.every((_, at) => answer.entries(at).length === 0);
  }

  async #call(
    actor: ActorAddress,
    asked: SendOptions & { readonly method: string; readonly timeoutMs?: number | undefined },
  ): Promise<unknown> {
    const { method, payload, id: messageId = randomUUID(), timeoutMs = timeoutMsUsual } = asked;
    if (!(timeoutMs > 0)) throw invalid("timeoutMs is a number above zero");
    const replyTo = this.#layout.replies(this.#name) + String(this.#calls++ % replyKeys);
    const order = nextOrder();
    const heard = Promise.withResolvers<string>();
    const end = performance.now() + timeoutMs;
    this.#callers.set(String(order), heard.resolve);
    try {
      const posted = await this.#post(actor, { messageId, method, payload, replyTo, order });
      let { reply } = posted;
      if (reply === undefined) void this.#watchReplies(posted.revision);
      while (reply === undefined && performance.now() < end) {
        reply = await within(Math.min(pollMs, end - performance.now()), heard.promise);
        reply ??= (await this.#store.get(this.#layout.done(actor, messageId)))?.value;
      }
      return valueOf(reply, { ...actor, messageId });
    } finally {
      this.#callers.delete(String(order));
    }
  }

  async #watchReplies(after: bigint): Promise<void> {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const [prefix, { signal }] = [this.#layout.replies(this.#name), this.#closed];
    try {
      for await (const { value } of this.#store.watch(prefix, { after, signal })) {
        const space = value.indexOf(" ");
        this.#callers.get(value.slice(0, space))?.(value.slice(space + 1));
      }
    } catch {
      // Callers poll meanwhile, and the next call watches again.
      this.#isWatching = false;
    }
  }
}

function valueOf(reply: string | undefined, facts: ActorAddress & { messageId: string }): unknown {
  const { type, id, messageId } = facts;
  if (reply === undefined) {
    const message =
      `${type} ${id} has not replied, and keeps the message; check that a worker runs ` +
      `and has the methods of its waiting messages, and call again with the id ${messageId}`;
    throw new ActorError({ code: "REPLY_TIMEOUT", message, facts: { messageId } });
  }
  const { value, error }: Reply = JSON.parse(reply);
  if (error === undefined) return value;
  const message = `message ${messageId} to ${type} ${id} is a dead letter: ${error}`;
  throw new ActorError({ code: "ACTOR_FAILED", message, facts: { messageId } });
}
