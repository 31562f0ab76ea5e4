/** A leader's duties: ends parts whose coordinator is gone, and forgets finished commits. */
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, endless, keysOfRange } from "#cluster/mvcc";
import {
  commitCommandWire,
  commitLimits,
  type CommitCommand,
  type Commits,
  type Prepared,
} from "#cluster/shards";
import type { ShardLinks } from "../shard-links.ts";
import { ask, attempted, call } from "./ask.ts";
import { progressWire } from "./messages.ts";

export class Recovery {
  readonly #links: ShardLinks;
  /** Deciders and slots with a call in flight. */
  readonly #busy = new Set<string | number>();
  /** The shard's revision at the last look. Parts at or below it are old at the next. */
  #looked = { revision: 0, atMs: 0 };
  #old: readonly Prepared[] = [];

  constructor(links: ShardLinks) {
    this.#links = links;
  }

  /** The parts that have waited for their decision for more than a second or two. */
  get inDoubt(): readonly Prepared[] {
    return this.#old.filter(({ reservation }) => this.#commits.prepared.get(reservation));
  }

  /** For the operator: the parts in doubt, and those that were aborted for it. */
  list(): readonly etcd.PartInDoubt[] {
    const { lostPartsMax, listedRangesMax, lostListedMs } = commitLimits;
    const sinceMs = this.#links.parts.wallMs - lostListedMs;
    const lost = this.#commits.prepared.lost().filter(({ lostAtMs }) => lostAtMs > sinceMs);
    return [...this.inDoubt.slice(0, lostPartsMax), ...lost].map((part) => ({
      decider: part.prepare.decider,
      revision: part.reservation,
      keys: part.writes
        .filter(({ from }) => from < endless)
        .slice(0, part.lostAtMs > 0 ? undefined : listedRangesMax)
        .map(keysOfRange),
      isAborted: part.lostAtMs > 0,
      crossClusterId: part.crossClusterId,
    }));
  }

  get #commits(): Commits {
    return this.#links.parts.member.machine.shards.commits;
  }

  tick(): void {
    const { parts } = this.#links;
    const { monotonicMs: atMs } = parts;
    if (atMs - this.#looked.atMs < commitLimits.inquiryMs) return;
    const { prepared, decisions } = this.#commits;
    this.#old = [...prepared.all()].filter((one) => one.reservation <= this.#looked.revision);
    this.#looked = { revision: parts.member.machine.revision, atMs };
    if (!parts.isLeader) return;
    for (const [decider, old] of Map.groupBy(this.#old, ({ prepare }) => prepare.decider)) {
      this.#once(decider, () => this.#recover(decider, old));
    }
    for (const slot of decisions.slots) this.#once(slot, () => this.#settleLater(slot));
  }

  /** Answers a decider. @throws ClusterError */
  async progressOf(decider: string): Promise<Uint8Array> {
    await this.#links.parts.member.readBarrier();
    return progressWire.encode(this.#commits.progressOf(decider));
  }

  /** @throws ClusterError if a participant still needs a decision of this shard */
  async drain(): Promise<void> {
    const { parts, shards } = this.#links;
    await parts.member.readBarrier();
    for (const slot of this.#commits.decisions.slots) {
      const name = shards.state.map.shards.find((one) => one.slot === slot)?.name;
      const below = (await attempted(this.#finishedBelow(slot))) ?? 0;
      if (below >= this.#commits.decisions.above(slot)) continue;
      const detail = `${name} has yet to learn what ${shards.self?.name} has committed`;
      throw new ClusterError("SHARD_BUSY", `${detail}; start it, and try again`);
    }
  }

  #once(name: string | number, work: () => Promise<void>): void {
    if (this.#busy.has(name)) return;
    this.#busy.add(name);
    this.#links.parts.spawn(work().finally(() => this.#busy.delete(name)));
  }

  /** A prepare is accepted only for a decider in the map, so one that is absent was removed. */
  async #recover(decider: string, old: readonly Prepared[]): Promise<void> {
    const links = this.#links;
    const inquiries = old
      .slice(0, commitLimits.inquiriesMax)
      .map(({ prepare, reservation }) => ({ id: prepare.id, reservation }));
    const { finishes } =
      links.shards.get(decider) === undefined
        ? { finishes: inquiries.map((one) => ({ ...one, decision: undefined, isLost: true })) }
        : await ask(links, { shard: decider, command: { inquiries } });
    const lost = finishes.filter(
      (one) => one.isLost && this.#commits.prepared.get(one.reservation) !== undefined,
    );
    await this.#command({ finishes });
    if (lost.length === 0) return;
    links.parts.given.log.write("warn", "aborted transactions whose decision is lost", {
      count: lost.length,
      decider: links.shards.get(decider)?.name ?? decider,
      remedy: "other shards may have their writes; pyralog shard list shows the keys",
    });
  }

  async #settleLater(slot: number): Promise<void> {
    const below = await this.#finishedBelow(slot);
    await this.#links.parts.sleep(commitLimits.decisionKeptMs);
    await this.#command({ settled: [below] });
  }

  async #finishedBelow(slot: number): Promise<number> {
    const { self, map } = this.#links.shards.state;
    const shard = map.shards.find((one) => one.slot === slot);
    if (shard === undefined) return this.#commits.decisions.above(slot);
    return progressWire.decode(await call(this.#links, { shard: shard.id, progressOf: self }))
      .below;
  }

  async #command(command: Partial<CommitCommand>): Promise<void> {
    const encoded = commitCommandWire.encode({ ...commitCommandWire.empty(), ...command });
    await this.#links.command("commit", encoded);
  }
}
