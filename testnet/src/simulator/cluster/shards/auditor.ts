/** Lists the accounts and then watches them, as a cache does. It resumes on any other node. */
import { textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { WatchBatch } from "@pyralog/node/cluster/mvcc";
import { violation } from "#checkers";
import { everything, isRunning, type Bank } from "./bank.ts";
import { textOf, valueOf } from "./observations.ts";

export class Auditor {
  readonly #bank: Bank;
  #view = new Map<string, etcd.KeyValue>();
  /** The view is complete up to here; zero while it must be listed. */
  #revision = 0;
  #isStopped = false;

  constructor(bank: Bank) {
    this.#bank = bank;
  }

  get text(): string {
    return textOf(this.#view);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async work(): Promise<void> {
    while (!this.#isStopped) {
      await (this.#revision === 0 ? this.#list() : this.#watch());
      await this.#bank.sleep(20);
    }
  }

  async #list(): Promise<void> {
    const snapshot = await this.#bank.read(everything);
    if (snapshot === undefined) return;
    this.#view = new Map(snapshot.view);
    this.#advance(snapshot.revision);
  }

  async #watch(): Promise<void> {
    const bank = this.#bank;
    const node = bank.anyNode();
    const { key, rangeEnd } = everything;
    const start = { key, rangeEnd, prevKv: true, startRevision: BigInt(this.#revision + 1) };
    const request = { ...etcd.watchCreateRequestWire.empty(), ...start };
    let isWoken = true;
    const wake = (): void => void (isWoken = true);
    const watcher = await bank.at((at) => at.replicator.sharding.reads.watch(request, wake), node);
    if (node === undefined || watcher === undefined) return;
    const isOpen = (): boolean => !this.#isStopped && this.#revision > 0 && !watcher.error;
    for (; isOpen() && isRunning(node); await bank.sleep(10)) {
      // A watch that is never woken again must leave the view behind.
      if (!isWoken) continue;
      isWoken = false;
      const batch = watcher.take();
      isWoken ||= batch !== undefined;
      if (batch !== undefined) this.#take(batch);
      else if (bank.prng.chance(1, 8)) this.#advance(watcher.progress());
      if (!bank.isOver && bank.prng.chance(1, 200)) break;
    }
    if (isRunning(node)) watcher.cancel();
  }

  #take(batch: WatchBatch): void {
    const { seen } = this.#bank;
    if (batch.kind === "compacted") {
      this.#revision = 0;
      return;
    }
    const revisions = Map.groupBy(batch.events, ({ kv }) => Number(kv?.modRevision));
    for (const [revision, events] of revisions) {
      for (const { kv = etcd.keyValueWire.empty(), prevKv } of events) {
        const key = textFromBytes(kv.key);
        const before = this.#view.get(key);
        const isNext = revision > this.#revision && kv.version === (before?.version ?? 0n) + 1n;
        if (!isNext || valueOf(prevKv ?? before) !== valueOf(before)) {
          seen.failure ??= violation("WATCH", { key, revision, after: this.#revision });
        }
        this.#view.set(key, kv);
        seen.count("events");
      }
      this.#advance(revision);
    }
  }

  #advance(revision: number): void {
    if (revision <= this.#revision) return;
    this.#revision = revision;
    this.#bank.seen.saw(this.#view, { revision, by: "a watcher" });
  }
}
