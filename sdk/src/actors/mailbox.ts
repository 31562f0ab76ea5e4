/**
 * One actor on the worker that owns it. Each message ends in one transaction that holds only if
 * the worker still owns the bucket, and neither the state nor the message has changed.
 */
import { randomUUID } from "node:crypto";
import type { etcd } from "@pyralog/chain/codec";
import { isMisfit } from "#data";
import { textOf } from "./errors.ts";
import { encoded, mailFrom, notAMessage, type Layout, type Mail, type MailKind } from "./layout.ts";
import { actorLimits } from "./limits.ts";
import { ops, writtenAt, type Answer, type Entry, type Store } from "./store.ts";
import { interrupted, type Suspects } from "./suspects.ts";
import { runTurn, type Effects } from "./turn.ts";
import type { ActorAddress, ActorType } from "./types.ts";

export interface Host {
  readonly store: Store;
  readonly layout: Layout;
  readonly attempts: number;
  readonly timeoutMs: number;
  readonly methodWaitMs: number;
  /** The lease under which handled ids and replies are kept. */
  readonly retention: () => Promise<bigint>;
  /** Mailboxes that were full when this worker last wrote to them. */
  readonly full: Set<string>;
  readonly suspects: Suspects;
  /** Whether a worker with this method can take a bucket over. */
  readonly isOffered: (type: string, method: string) => boolean;
  /** Called with the error that forces a reload of the bucket. */
  readonly failed: (error: unknown) => void;
  readonly log: (line: string) => void;
}

export interface Item {
  readonly key: string;
  readonly kind: MailKind;
  readonly name: string;
  readonly mail: Mail;
  readonly modRevision: bigint;
  /** When the message arrived or is due, in milliseconds since the epoch. */
  readonly readyAt: number;
  /** When it began to wait for room in another mailbox. */
  readonly blockedAt?: number;
  /** When it began to wait for a worker that has its method. */
  readonly unknownAt?: number;
  /** Its sender may have withdrawn it, since the mailbox was long or it has waited long. */
  readonly mayBeWithdrawn?: boolean;
}

interface Home {
  readonly definition: ActorType;
  readonly fence: etcd.Compare;
  readonly missing: Set<string>;
}

const [retryMsFirst, retryMsMax] = [100, 30_000];
/** A turn that waits this long for room in a mailbox counts as one failed attempt. */
const [blockedPauseMs, blockedMsMax] = [500, 60_000];

/** A message that waits for its method is retried with a doubling delay, within these bounds. */
const [unknownPauseMsMin, unknownPauseMsMax] = [1000, 10_000];

export function itemOf({ key, kind, name, mail, modRevision }: Omit<Item, "readyAt">): Item {
  return { key, kind, name, mail, modRevision, readyAt: mail.dueAt ?? Date.now() };
}

export class Mailbox {
  readonly #host: Host;
  readonly #home: Home & ActorAddress;
  readonly #actor: ActorAddress;
  /** By key. Messages are in the order in which they were written. */
  readonly #items = { messages: new Map<string, Item>(), timers: new Map<string, Item>() };
  readonly #loadedAt = Date.now();
  #state: { readonly text: string | undefined; readonly revision: bigint } | undefined;

  constructor(host: Host, home: Home & ActorAddress) {
    this.#host = host;
    this.#home = home;
    this.#actor = { type: home.type, id: home.id };
  }

  get isEmpty(): boolean {
    return this.#items.messages.size + this.#items.timers.size === 0;
  }

  /** Deletions are not watched, to save one event per message. @throws on a flooded mailbox */
  receive(item: Item, isWatched: boolean): void {
    const { messages } = this.#items;
    messages.delete(item.key);
    this.#add({ ...item, mayBeWithdrawn: messages.size > actorLimits.mailboxMax / 2 });
    if (isWatched && messages.size > 8 * actorLimits.mailboxMax)
      throw new Error("a mailbox is flooded");
  }

  #add(item: Item): void {
    this.#items[item.kind].set(item.key, item);
  }

  /** Keeps the item if a newer message has arrived under the same id. */
  #remove({ kind, key, modRevision, mail }: Item): void {
    this.#home.missing.delete(mail.method);
    if (this.#items[kind].get(key)?.modRevision === modRevision) this.#items[kind].delete(key);
  }

  /** Frees the memory of an idle actor. */
  forgetState(): void {
    this.#state = undefined;
  }

  /** A message that has failed holds up those behind it. Timers take their turn by time. */
  next(): Item | undefined {
    let first = this.#items.messages.values().next().value;
    for (const timer of this.#items.timers.values()) {
      if (first === undefined || timer.readyAt < first.readyAt) first = timer;
    }
    return first;
  }

  /**
   * With `isSuspect` the attempt is recorded first: the message may have crashed the last worker.
   * @throws if the transaction's outcome is unknown, or the worker's view is out of date
   */
  async handle(given: Item, isSuspect: boolean): Promise<void> {
    if (await this.#isWithdrawn(given)) return this.#remove(given);
    const attempts = given.mail.attempts ?? 0;
    if (attempts >= this.#host.attempts) return this.#bury(given, given.mail.error ?? "");
    const { definition } = this.#home;
    const { method } = given.mail;
    if (method !== notAMessage && !Object.hasOwn(definition.on, method)) {
      return this.#awaitMethod(given);
    }
    const marked = { ...given.mail, attempts: attempts + 1, error: interrupted };
    const item = isSuspect ? await this.#rewrite(given, marked) : given;
    const { store, layout, timeoutMs } = this.#host;
    this.#state ??= stateFrom(await store.get(layout.state(this.#actor)));
    const turn = { definition, actor: this.#actor, state: this.#state.text, mail: item.mail };
    const outcome = await runTurn({ ...turn, messageId: idOf(item), timeoutMs }).then(
      (effects) => ({ effects }),
      (cause: unknown) => ({ failure: textOf(cause) }),
    );
    if ("failure" in outcome) return this.#fail(item, { attempts, error: outcome.failure });
    return this.#conclude(item, { attempts, effects: outcome.effects });
  }

  /** A worker of another release may have the method. Later messages wait behind this one. */
  async #awaitMethod(item: Item): Promise<void> {
    const { methodWaitMs, isOffered, log } = this.#host;
    const { unknownAt = Math.max(item.readyAt, this.#loadedAt), mail, key } = item;
    const lack = `${this.#actor.type} has no method ${mail.method}`;
    const waitedMs = Date.now() - unknownAt;
    const isOver = waitedMs >= methodWaitMs && !isOffered(this.#actor.type, mail.method);
    if (isOver) return this.#bury(item, lack);
    if (item.unknownAt === undefined) {
      const wait = `waits up to ${methodWaitMs / 1000} s for a worker that has it`;
      log(`${lack} here: ${this.#actor.id} ${wait}; to drop the message, delete ${key}`);
    }
    this.#home.missing.add(mail.method);
    const pauseMs = Math.min(Math.max(waitedMs, unknownPauseMsMin), unknownPauseMsMax);
    const readyAt = Date.now() + pauseMs;
    return this.#add({ ...item, unknownAt, readyAt, mayBeWithdrawn: true });
  }

  async #isWithdrawn({ mayBeWithdrawn, key, modRevision }: Item): Promise<boolean> {
    return (
      mayBeWithdrawn === true && (await this.#host.store.get(key))?.modRevision !== modRevision
    );
  }

  async #conclude(
    item: Item,
    turn: { readonly attempts: number; readonly effects: Effects },
  ): Promise<void> {
    const { attempts, effects } = turn;
    if (this.#timersAfter(item, effects) > actorLimits.timersMax) {
      return this.#fail(item, {
        attempts,
        error: `an actor has ${actorLimits.timersMax} timers at most`,
      });
    }
    const full = await this.#fullTarget(item, effects);
    if (full === undefined) {
      return this.#finish(item, effects).catch((error: unknown) => {
        // A strict table would refuse the same turn for ever, and hold up the whole bucket.
        if (!isMisfit(error)) throw error;
        return this.#fail(item, { attempts, error: textOf(error) });
      });
    }
    const { blockedAt = Date.now() } = item;
    // Two actors that wait for each other's mailbox would wait for ever.
    if (Date.now() - blockedAt > blockedMsMax) {
      return this.#fail(item, {
        attempts,
        error: `the mailbox of ${full.type} ${full.id} is full`,
      });
    }
    return this.#add({ ...item, blockedAt, readyAt: Date.now() + blockedPauseMs });
  }

  #timersAfter(item: Item, { timers }: Effects): number {
    const names = new Set(Array.from(this.#items.timers.values(), ({ name }) => name));
    if (item.kind === "timers") names.delete(item.name);
    for (const [name, value] of timers) names[value === undefined ? "delete" : "add"](name);
    return names.size;
  }

  async #fullTarget(item: Item, { sent }: Effects): Promise<ActorAddress | undefined> {
    const { store, layout, full } = this.#host;
    for (const to of sent) {
      const mailbox = layout.mail(to, "messages");
      if (!full.has(mailbox)) continue;
      const waiting = (await store.txn({ success: [ops.count(mailbox)] })).count(0);
      if (waiting - Number(item.key.startsWith(mailbox)) >= actorLimits.mailboxMax) return to;
      full.delete(mailbox);
    }
    return undefined;
  }

  async #fail(
    item: Item,
    failed: { readonly attempts: number; readonly error: string },
  ): Promise<void> {
    const [attempts, { error }] = [failed.attempts + 1, failed];
    const { type, id } = this.#actor;
    this.#host.log(`${type} ${id}: ${item.mail.method} failed (attempt ${attempts}): ${error}`);
    if (attempts >= this.#host.attempts) return this.#bury(item, error);
    const dueAt = Date.now() + Math.min(retryMsFirst * 4 ** failed.attempts, retryMsMax);
    await this.#rewrite(item, { ...item.mail, attempts, error, dueAt });
    return undefined;
  }

  async #rewrite(item: Item, mail: Mail): Promise<Item> {
    const answer = await this.#commit(item, [ops.put(item.key, { value: JSON.stringify(mail) })]);
    const rewritten = itemOf({ ...item, mail, modRevision: answer.revision });
    this.#add(rewritten);
    return rewritten;
  }

  async #bury(item: Item, error: string): Promise<void> {
    const { method, payload } = item.mail;
    const key = this.#host.layout.deadLetter(this.#actor, idOf(item));
    const letter = ops.put(key, { value: JSON.stringify({ method, payload, error }) });
    const replies = await this.#replies(item, JSON.stringify({ error }));
    await this.#commit(item, [ops.delete(item.key), letter, ...replies]);
    this.#remove(item);
    this.#host.log(`${this.#actor.type} ${this.#actor.id}: ${method} is the dead letter ${key}`);
  }

  async #finish(item: Item, { state, reply, sent, timers }: Effects): Promise<void> {
    const { layout, full } = this.#host;
    const timersPrefix = layout.mail(this.#actor, "timers");
    const writes = new Map<string, string | undefined>([[item.key, undefined]]);
    const isChanged = state !== this.#state?.text;
    if (isChanged) writes.set(layout.state(this.#actor), state);
    for (const [name, value] of timers) writes.set(timersPrefix + encoded(name), value);
    for (const to of sent) writes.set(layout.mail(to, "messages") + randomUUID(), to.value);
    const targets = [...new Set(sent.map((to) => layout.mail(to, "messages")))];
    const answer = await this.#commit(item, [
      ...Array.from(writes, ([key, value]) =>
        value === undefined ? ops.delete(key) : ops.put(key, { value }),
      ),
      ...(await this.#replies(item, reply)),
      ...targets.map((mailbox) => ops.count(mailbox)),
    ]);
    const { revision } = answer;
    this.#remove(item);
    if (isChanged) this.#state = { text: state, revision: state === undefined ? 0n : revision };
    for (const [name, value] of timers) {
      const timer = { key: timersPrefix + encoded(name), kind: "timers", name } as const;
      if (value === undefined) this.#items.timers.delete(timer.key);
      else this.#add(itemOf({ ...timer, mail: mailFrom(value), modRevision: revision }));
    }
    for (const [at, mailbox] of targets.entries()) {
      if (answer.count(at - targets.length) >= actorLimits.mailboxMax) full.add(mailbox);
    }
  }

  async #replies(item: Item, value: string): Promise<readonly etcd.RequestOp[]> {
    const { layout, retention } = this.#host;
    const { isRemembered, replyTo, order = 0 } = item.mail;
    if (isRemembered !== true) return [];
    const lease = await retention();
    const done = ops.put(layout.done(this.#actor, idOf(item)), { value, lease });
    // A sender must not make the worker write anywhere else.
    if (replyTo?.startsWith(`${layout.prefix}replies/`) !== true) return [done];
    return [done, ops.put(replyTo, { value: `${order} ${value}`, lease })];
  }

  async #commit(item: Item, success: readonly etcd.RequestOp[]): Promise<Answer> {
    const { store, layout } = this.#host;
    const stateKey = layout.state(this.#actor);
    const state = this.#state === undefined ? [] : [writtenAt(stateKey, this.#state.revision)];
    const compare = [this.#home.fence, writtenAt(item.key, item.modRevision), ...state];
    const answer = await store.batched({ compare, success });
    if (answer.succeeded) return answer;
    throw new Error(`a turn of ${this.#actor.type} ${this.#actor.id} was fenced off`);
  }
}

function stateFrom(entry: Entry | undefined): { text: string | undefined; revision: bigint } {
  return { text: entry?.value, revision: entry?.modRevision ?? 0n };
}

function idOf({ kind, name, mail }: Item): string {
  return kind === "timers" && typeof mail.timerId === "string" ? mail.timerId : name;
}
