/**
 * The actors of one bucket, for as long as a worker owns it: it reads their mail, follows new mail
 * by a watch, and gives each actor one turn at a time. After any failure it reads everything again.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { etcd } from "@pyralog/chain/codec";
import { textOf } from "./errors.ts";
import { mailFrom, namesIn } from "./layout.ts";
import { actorLimits } from "./limits.ts";
import { itemOf, Mailbox, type Host, type Item } from "./mailbox.ts";
import type { Entry } from "./store.ts";
import type { ActorType } from "./types.ts";

export interface Owned {
  readonly name: string;
  readonly type: string;
  readonly definition: ActorType;
  readonly fence: etcd.Compare;
  /** Methods that messages wait for, because this worker lacks them. */
  readonly missing: Set<string>;
  /** Aborted when the worker stops owning the bucket. */
  readonly signal: AbortSignal;
}

/** The pause doubles while failures follow each other, as when the quota is exhausted. */
const [reloadMsFirst, reloadMsMax] = [200, 5000];
/** Well below the longest delay that Node's timers support. */
const sleepMsMax = 60_000;

/** Resolves after the signal, when no handler runs any more. */
export async function runBucket(host: Host, owned: Owned): Promise<void> {
  for (let [isTakeover, pauseMs] = [true, 0]; !owned.signal.aborted;) {
    const [bucket, startMs] = [new Bucket(host, owned), performance.now()];
    const failure = await bucket.run(isTakeover);
    isTakeover &&= !bucket.hasLoaded;
    host.failed(failure);
    if (bucket.hasHandled || performance.now() - startMs > reloadMsMax) pauseMs = 0;
    pauseMs = Math.min(Math.max(2 * pauseMs, reloadMsFirst), reloadMsMax);
    await sleep(pauseMs, undefined, { signal: owned.signal }).catch(() => undefined);
    if (!owned.signal.aborted) host.log(`reading ${owned.name} again: ${textOf(failure)}`);
  }
}

class Bucket {
  readonly #host: Host;
  readonly #owned: Owned;
  readonly #failed = new AbortController();
  readonly #signal: AbortSignal;
  /** By id. */
  readonly #mailboxes = new Map<string, Mailbox>();
  readonly #ready = new Set<string>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #sleeping = new Map<string, NodeJS.Timeout>();
  /** Idle actors, oldest first. */
  readonly #idle = new Set<string>();
  readonly #suspects = new WeakSet<Item>();
  hasLoaded = false;
  /** Whether a turn has ended without a failure of the store. */
  hasHandled = false;

  constructor(host: Host, owned: Owned) {
    this.#host = host;
    this.#owned = owned;
    this.#signal = AbortSignal.any([owned.signal, this.#failed.signal]);
  }

  /** Resolves with the error that ended the run. */
  async run(isTakeover: boolean): Promise<unknown> {
    const { store, layout } = this.#host;
    const prefix = layout.bucket(this.#owned.name);
    try {
      const { succeeded: isOwner } = await store.txn({ compare: [this.#owned.fence] });
      if (!isOwner) return "the bucket has another owner";
      const after = await this.#load(prefix);
      this.hasLoaded = true;
      if (isTakeover) this.#noteSuspects();
      for (const id of this.#mailboxes.keys()) this.#schedule(id);
      for await (const entry of store.watch(prefix, { after, signal: this.#signal })) {
        // Only new messages matter: this worker made all other changes itself.
        const isNew = entry.createRevision === entry.modRevision;
        const id = isNew && entry.key.split("/").at(-2) === "messages" && this.#take(entry, true);
        if (typeof id === "string") this.#schedule(id);
      }
    } catch (error) {
      this.#failed.abort(error);
    }
    await Promise.all(this.#running.values());
    for (const timer of this.#sleeping.values()) clearTimeout(timer);
    return this.#failed.signal.reason;
  }

  /** Returns the revision. */
  async #load(prefix: string): Promise<bigint> {
    const all: (Entry & { readonly order: number })[] = [];
    let revision = 0n;
    for await (const page of this.#host.store.pages(prefix)) {
      ({ revision } = page);
      for (const entry of page.entries) {
        all.push({ ...entry, order: mailFrom(entry.value).order ?? 0 });
      }
    }
    all.sort((one, other) =>
      one.createRevision === other.createRevision
        ? one.order - other.order
        : Number(one.createRevision - other.createRevision),
    );
    for (const entry of all) this.#take(entry, false);
    return revision;
  }

  /** Returns the actor's id; undefined if the key concerns none. */
  #take({ key, value, modRevision }: Entry, isWatched: boolean): string | undefined {
    const { type, definition, fence, missing } = this.#owned;
    const [id, kind, name = ""] = namesIn(key, 3) ?? [];
    if (id === undefined || (kind !== "messages" && kind !== "timers")) return undefined;
    const mailbox =
      this.#mailboxes.get(id) ?? new Mailbox(this.#host, { type, id, definition, fence, missing });
    this.#mailboxes.set(id, mailbox);
    mailbox.receive(itemOf({ key, kind, name, mail: mailFrom(value), modRevision }), isWatched);
    return id;
  }

  #noteSuspects(): void {
    for (const mailbox of this.#mailboxes.values()) {
      const item = mailbox.next();
      if (item !== undefined && item.readyAt <= Date.now()) this.#suspects.add(item);
    }
  }

  #schedule(id: string): void {
    const mailbox = this.#mailboxes.get(id);
    if (mailbox === undefined || this.#running.has(id) || this.#signal.aborted) return;
    clearTimeout(this.#sleeping.get(id));
    this.#sleeping.delete(id);
    const waitMs = (mailbox.next()?.readyAt ?? Infinity) - Date.now();
    if (waitMs <= 0) {
      this.#idle.delete(id);
      this.#ready.add(id);
      return this.#start();
    }
    this.#ready.delete(id);
    if (waitMs < Infinity) {
      const timer = setTimeout(() => this.#schedule(id), Math.min(waitMs, sleepMsMax));
      this.#sleeping.set(id, timer);
    }
    this.#rest(id);
  }

  #rest(id: string): void {
    this.#idle.add(id);
    const [oldest = id] = this.#idle;
    if (this.#idle.size <= actorLimits.idleMax) return;
    this.#idle.delete(oldest);
    const mailbox = this.#mailboxes.get(oldest);
    if (mailbox?.isEmpty === true) this.#mailboxes.delete(oldest);
    else mailbox?.forgetState();
  }

  #start(): void {
    for (const id of this.#ready) {
      if (this.#running.size >= actorLimits.turnsMax || this.#signal.aborted) return;
      this.#ready.delete(id);
      this.#running.set(id, this.#turn(id));
    }
  }

  async #turn(id: string): Promise<void> {
    const mailbox = this.#mailboxes.get(id);
    try {
      await (mailbox === undefined ? undefined : this.#handleNext(mailbox));
      this.hasHandled = true;
    } catch (error) {
      this.#failed.abort(error);
    }
    this.#running.delete(id);
    this.#schedule(id);
    this.#start();
  }

  async #handleNext(mailbox: Mailbox): Promise<void> {
    const item = mailbox.next();
    if (item === undefined) return;
    if (!this.#suspects.delete(item)) return mailbox.handle(item, false);
    await this.#host.suspects.run(item.mail, async () => {
      if (!this.#signal.aborted) await mailbox.handle(item, true);
    });
  }
}
