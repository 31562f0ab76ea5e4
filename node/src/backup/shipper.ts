/**
 * Continuous backup on one member. While it leads, it ships in rounds, one at a time. Nothing that
 * a client waits for ever waits for the store, and no failure of the store stops the node.
 */
import { hexFromBytes } from "@pyralog/chain/base";
import type { Log } from "#ports";
import { headWire, rootId, type Head } from "./format.ts";
import { isPostdated, isSameCluster, loadHeads } from "./heads.ts";
import { Journal, nowMsOf } from "./journal.ts";
import { backupLimits } from "./limits.ts";
import { clusterFacts, TimelineWriter, type WriterParts } from "./timeline-writer.ts";

interface ShipperParts extends Omit<WriterParts, "failed" | "journal" | "limits" | "wake"> {
  readonly log: Log;
  readonly clusterName?: string;
  readonly limits?: Partial<WriterParts["limits"]>;
}

export interface ShipperStatus {
  /** Every write before this time can be restored; zero until this member has shipped. */
  readonly lastSuccessMs: number;
  readonly failures: number;
}

const pollMs = 100;
const warnEveryMs = 60_000;

export class Shipper {
  readonly status = { lastSuccessMs: 0, failures: 0 };
  readonly #parts: WriterParts & Pick<ShipperParts, "clusterName" | "log">;
  #writer: TimelineWriter | undefined;
  /** The Raft term in which the writer was created. */
  #term = 0;
  #round: Promise<void> | undefined;
  #dueMs = 0;
  /** The journal's count of bytes at which a round begins before its time. */
  #dueBytes = Infinity;
  #warnedMs: number | undefined;
  #cancelPoll: () => void = () => undefined;

  /** Create it before the member starts. */
  constructor(parts: ShipperParts) {
    const limits = { ...backupLimits, ...parts.limits };
    const journal = new Journal({ ...parts, bytesMax: limits.journalBytesMax });
    parts.source.state.observer = journal;
    const wake = (): void => {
      this.#dueMs = 0;
    };
    this.#parts = { ...parts, limits, journal, wake, failed: (error) => this.#failed(error) };
    this.#poll();
  }

  /** Ships the last changes, if the store takes them quickly. Call before the member stops. */
  async stop(): Promise<void> {
    const { timers, limits, store } = this.#parts;
    this.#cancelPoll();
    const { promise: late, resolve } = Promise.withResolvers<void>();
    const cancel = timers.after(limits.stopMsMax, resolve);
    await Promise.race([this.#flush().catch((error: unknown) => this.#failed(error)), late]);
    cancel();
    await this.#closeWriter();
    store.close();
  }

  async #flush(): Promise<void> {
    await this.#round;
    // Without a read barrier: a cluster that is shutting down may have no majority left.
    await this.#writer?.ship(this.#writer.head.timeMs);
  }

  get #leaderTerm(): number | undefined {
    const { group, standing } = this.#parts.source;
    const { role, hardState } = group.status;
    return role === "leader" && standing.refusal === undefined ? hardState.term : undefined;
  }

  #poll(): void {
    const { timers, clock, journal, config, limits } = this.#parts;
    this.#cancelPoll = timers.after(pollMs, () => this.#poll());
    const term = this.#leaderTerm;
    if (term !== this.#term) void this.#closeWriter();
    if (term === undefined || this.#round !== undefined) return;
    const isDue = clock.monotonicMs() >= this.#dueMs || journal.bytesAdded >= this.#dueBytes;
    if (!isDue && term === this.#term) return;
    this.#term = term;
    this.#dueMs = clock.monotonicMs() + config.intervalMs;
    this.#dueBytes = journal.bytesAdded + limits.segmentBytes;
    this.#round = this.#ship()
      .catch((error: unknown) => {
        this.#dueBytes = Infinity;
        if (this.#leaderTerm === term) this.#failed(error);
      })
      .finally(() => {
        this.#round = undefined;
      });
  }

  async #ship(): Promise<void> {
    const { source, clock, log } = this.#parts;
    const timeMs = nowMsOf(clock);
    await source.group.read();
    const writer = await this.#openWriter();
    await writer?.ship(timeMs);
    writer?.maintain();
    if (writer === undefined || writer.head.snapshots.length === 0) return;
    this.status.lastSuccessMs = writer.head.timeMs;
    if (this.#warnedMs !== undefined) log.write("info", "the backup is shipped again");
    this.#warnedMs = undefined;
  }

  /** Continues a timeline if this member can prove that it has the same history. */
  async #openWriter(): Promise<TimelineWriter | undefined> {
    const { store, journal, source, config, clock, log } = this.#parts;
    const before = this.#writer;
    const reason = before && this.#gapOf(before);
    if (before !== undefined && reason === undefined) return before;
    const { best } = await loadHeads(store);
    await this.#closeWriter();
    if (this.#leaderTerm !== this.#term) return undefined;
    const last = best.findLast(
      (head) =>
        head.about.clusterId === source.state.clusterId && !isPostdated(head, nowMsOf(clock)),
    );
    const isContinued =
      before === undefined &&
      last?.recipients === config.recipients.join(" ") &&
      journal.continues(last.position);
    const head = isContinued ? last : this.#firstHead(best);
    const facts = { url: store.url, timeline: head.timeline };
    if (before !== undefined) {
      log.write("warn", "the backup has a gap, and begins a new timeline", { ...facts, reason });
    } else
      log.write("info", `the backup ${isContinued ? "continues its" : "begins a"} timeline`, facts);
    const { clusterName = "" } = this.#parts;
    this.#writer = new TimelineWriter(this.#parts, { ...head, clusterName });
    return this.#writer;
  }

  /** Why the writer's timeline cannot go on, if so. */
  #gapOf({ head, defect }: TimelineWriter): string | undefined {
    const { journal, clock } = this.#parts;
    if (isPostdated(head, nowMsOf(clock))) return "the clock went back";
    return journal.reaches(head.position) ? defect : "more changes waited than a member keeps";
  }

  #firstHead(others: readonly Head[]): Head {
    const { source, entropy, journal, config, clock } = this.#parts;
    const head = {
      ...headWire.empty(),
      ...clusterFacts(source),
      timeline: `${source.state.clusterId.toString(16)}-${hexFromBytes(entropy.bytes(4))}`,
      segmentId: rootId,
      position: journal.position,
      recipients: config.recipients.join(" "),
    };
    const earlier = others.filter((one) => isSameCluster(one, head)).map((one) => one.steadyMs);
    return { ...head, steadyMs: earlier.length === 0 ? nowMsOf(clock) : Math.max(...earlier) };
  }

  async #closeWriter(): Promise<void> {
    const writer = this.#writer;
    this.#writer = undefined;
    await writer?.close().catch((error: unknown) => this.#failed(error));
  }

  #failed(error: unknown): void {
    const { clock, log, store } = this.#parts;
    this.status.failures++;
    if (clock.monotonicMs() < (this.#warnedMs ?? -Infinity) + warnEveryMs) return;
    this.#warnedMs = clock.monotonicMs();
    const reason = error instanceof Error ? error.message : String(error);
    log.write("warn", "the backup failed, and is tried again", { url: store.url, reason });
  }
}
