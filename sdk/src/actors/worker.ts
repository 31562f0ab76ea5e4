/**
 * A worker registers the types that it hosts under a lease. It claims each bucket that the roster
 * assigns to it, once the last owner has let go or expired.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { runBucket } from "./bucket.ts";
import { invalid, textOf } from "./errors.ts";
import { bucketName, encoded, type Layout } from "./layout.ts";
import { actorLimits } from "./limits.ts";
import type { Host } from "./mailbox.ts";
import { registrationOf, Roster } from "./roster.ts";
import { ops, writtenAt, type Entry, type Store } from "./store.ts";
import { Suspects } from "./suspects.ts";
import type { ActorType, WorkerOptions } from "./types.ts";
import { within } from "./within.ts";

interface Holding {
  readonly revision: bigint;
  readonly ended: AbortController;
  readonly running: Promise<void>;
  readonly missing: ReadonlySet<string>;
}

interface Assigned {
  readonly name: string;
  readonly type: string;
  readonly definition: ActorType;
  readonly isOwn: boolean;
}

interface Parts {
  readonly store: Store;
  readonly layout: Layout;
  readonly types: Readonly<Record<string, unknown>>;
  readonly options: WorkerOptions;
}

const tickMs = 500;
/** A retention lease takes new keys for this long, up to this many, to keep its expiry cheap. */
const [retentionWindowSeconds, retentionUsesMax] = [60, 2000];

export class ActorWorker {
  readonly #host: Host;
  readonly #types: ReadonlyMap<string, ActorType>;
  readonly #leaseSeconds: number;
  readonly #retentionSeconds: number;
  readonly #name = randomUUID();
  readonly #held = new Map<string, Holding>();
  /** By type, as of the last tick. */
  readonly #rosters = new Map<string, Roster>();
  readonly #stopped = new AbortController();
  readonly #ended = Promise.withResolvers<void>();
  #stopping: Promise<void> | undefined;
  #lease = 0n;
  #retention: { lease: Promise<bigint>; untilMs: number; uses: number } | undefined;
  #ticking: Promise<void> = Promise.resolve();

  /** @throws ActorError `USAGE` */
  constructor({ store, layout, types, options }: Parts) {
    this.#types = typesIn(types);
    const whole = (name: Exclude<keyof WorkerOptions, "log">, usual: number): number => {
      const value = options[name] ?? usual;
      if (Number.isInteger(value) && value >= 1 && value < 2 ** 31) return value;
      throw invalid(`${name} is a whole number, 1 or more`);
    };
    this.#leaseSeconds = whole("leaseSeconds", 10);
    this.#retentionSeconds = whole("retentionSeconds", 3600);
    const attempts = whole("attempts", 5);
    this.#host = {
      store,
      layout,
      attempts,
      suspects: new Suspects(attempts),
      methodWaitMs: 1000 * whole("methodWaitSeconds", 900),
      timeoutMs: whole("timeoutMs", 30_000),
      log: options.log ?? (() => undefined),
      full: new Set(),
      isOffered: (type, method) => this.#rosters.get(type)?.offers(method) === true,
      retention: () => this.#retentionLease(),
      failed: (error) => this.#failed(error),
    };
  }

  get types(): readonly string[] {
    return [...this.#types.keys()];
  }

  /** Resolves after `stop`. Rejects if it stops because its shard was removed, or is too old. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** Resolves once it is registered. Later failures are logged, and it goes on; but see `ended`. */
  async start(): Promise<void> {
    const first = this.#tick();
    this.#ticking = first.then(
      () => this.#keepTicking(),
      () => undefined,
    );
    try {
      await first;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Lets running handlers end, and hands its buckets over at once. */
  stop(): Promise<void> {
    return (this.#stopping ??= this.#drain().then(this.#ended.resolve));
  }

  async #drain(): Promise<void> {
    this.#stopped.abort();
    await this.#ticking;
    const held = [...this.#held.values()];
    for (const { ended } of held) ended.abort();
    const drained = Promise.all(held.map(({ running }) => running));
    // A handler may take longer than the lease.
    while ((await within(tickMs, drained)) === undefined) await this.#tick().catch(() => undefined);
    // If revoking fails, the lease expires by itself.
    if (this.#lease !== 0n) await this.#host.store.revoke(this.#lease).catch(() => undefined);
  }

  #failed(cause: unknown): void {
    const text = textOf(cause);
    // The retention lease was revoked, or lost in a restore.
    if (text.includes("requested lease not found")) this.#retention = undefined;
    // No retry helps: the shards are not upgraded yet, or this node's shard was removed.
    if (!/etcdserver: shard: the (?:request spans|cluster is not)/.test(text)) return;
    if (this.#stopping !== undefined) return;
    this.#host.log(`stopping: ${text}`);
    this.#stopping = this.#drain().then(() => this.#ended.reject(cause));
    // Avoid an unhandled rejection if the program does not await `ended`.
    this.ended.catch(() => undefined);
  }

  async #keepTicking(): Promise<void> {
    const { signal } = this.#stopped;
    for (let said = ""; ;) {
      await sleep(tickMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      try {
        await this.#tick();
        said = "";
      } catch (error) {
        this.#failed(error);
        const failure = textOf(error);
        if (failure !== said && !signal.aborted)
          this.#host.log(`cannot renew the lease: ${failure}`);
        said = failure;
      }
    }
  }

  /** A worker that is stopping leaves the roster, and keeps only buckets with running handlers. */
  async #tick(): Promise<void> {
    const { store, layout } = this.#host;
    const prefixes = [layout.workers(), layout.owners(), layout.wanted()];
    const lists = { success: prefixes.map((prefix) => ops.list(prefix)) };
    const isStopping = this.#stopped.signal.aborted;
    if (isStopping) await store.txn({ success: [ops.delete(layout.workers() + this.#name)] });
    let answer = await store.txn(lists);
    const isListed = answer.entries(0).some(({ key }) => key.endsWith(this.#name));
    if (isStopping) await store.renew(this.#lease);
    else if (!isListed || !(await store.renew(this.#lease))) {
      await this.#register();
      answer = await store.txn(lists);
    }
    const owners = new Map(answer.entries(1).map((entry) => [entry.key, entry]));
    const wanted = new Map(answer.entries(2).map(({ key, value }) => [key, value]));
    const changes = [...this.#types].flatMap(([type, definition]) => {
      const roster = new Roster(answer.entries(0), type);
      this.#rosters.set(type, roster);
      return Array.from({ length: actorLimits.buckets }, (_, number) => {
        const name = bucketName(type, number);
        const winner = roster.winnerOf(name, wanted.get(layout.wanted() + name));
        const isOwn = winner?.endsWith(this.#name) === true;
        const bucket = { name, type, definition, isOwn };
        return this.#settle(bucket, owners.get(layout.owners() + name));
      });
    });
    for (const result of await Promise.allSettled(changes)) {
      if (result.status === "rejected") throw result.reason;
    }
  }

  async #register(): Promise<void> {
    const { store, layout, log } = this.#host;
    if (this.#lease !== 0n) log("the lease has expired; registering again");
    this.#retention = undefined;
    const lease = await store.grant(this.#leaseSeconds);
    const value = registrationOf(this.#types);
    await store.txn({ success: [ops.put(layout.workers() + this.#name, { value, lease })] });
    this.#lease = lease;
  }

  /** Never waits for a handler: the lease has to be renewed meanwhile. */
  async #settle(bucket: Assigned, owner: Entry | undefined): Promise<void> {
    const { store, layout } = this.#host;
    const { name, isOwn } = bucket;
    const key = layout.owners() + name;
    const held = this.#held.get(name);
    if (held !== undefined) {
      if (!isOwn || owner?.modRevision !== held.revision) held.ended.abort();
      else await this.#passOn(bucket, held);
    } else if (owner?.value === this.#name) {
      await store.txn({ compare: [writtenAt(key, owner.modRevision)], success: [ops.delete(key)] });
    } else if (owner === undefined && isOwn) {
      const claim = ops.put(key, { value: this.#name, lease: this.#lease });
      const { succeeded, revision } = await store.txn({
        compare: [writtenAt(key, 0n)],
        success: [claim],
      });
      if (!succeeded) return;
      const ended = new AbortController();
      const missing = new Set<string>();
      const owned = { ...bucket, missing, fence: writtenAt(key, revision), signal: ended.signal };
      const running = runBucket(this.#host, owned).then(() => void this.#held.delete(name));
      this.#held.set(name, { revision, ended, running, missing });
    }
  }

  /** Requests a new owner that has the method which a message waits for. */
  async #passOn({ name, type }: Assigned, { missing }: Holding): Promise<void> {
    const { store, layout, isOffered } = this.#host;
    const value = [...missing].find((method) => isOffered(type, method));
    if (value === undefined) return;
    await store.txn({ success: [ops.put(layout.wanted() + name, { value, lease: this.#lease })] });
  }

  #retentionLease(): Promise<bigint> {
    const now = performance.now();
    let current = this.#retention;
    if (current === undefined || now > current.untilMs || current.uses++ > retentionUsesMax) {
      const windowSeconds = Math.min(retentionWindowSeconds, this.#retentionSeconds);
      const lease = this.#host.store.grant(this.#retentionSeconds + windowSeconds);
      lease.catch(() => (this.#retention = undefined));
      current = { lease, untilMs: now + 1000 * windowSeconds, uses: 0 };
      this.#retention = current;
    }
    return current.lease;
  }
}

function typesIn(given: Readonly<Record<string, unknown>>): ReadonlyMap<string, ActorType> {
  const types = new Map<string, ActorType>();
  for (const [name, definition] of Object.entries(given)) {
    if (!isType(definition)) {
      throw invalid(
        `${name} is no actor type; write { initial: STATE, on: { METHOD(actor, payload) {…} } }`,
      );
    }
    encoded(name);
    types.set(name, definition);
  }
  if (types.size > 0) return types;
  throw invalid("there is no actor type; export one such as `export const counter = { on: {…} }`");
}

function isType(value: unknown): value is ActorType {
  const on: unknown = typeof value === "object" && value !== null ? Reflect.get(value, "on") : null;
  return (
    typeof on === "object" &&
    on !== null &&
    Object.values(on).every((one) => typeof one === "function")
  );
}
