/**
 * Compares a cluster's logs with their anchors at an interval. Every member does, so each can say
 * why a log is not anchored; only the leader sends. The chain holds all state that must last, so a
 * new leader needs no handover.
 */
import { hexFromBytes, ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { verifyConsistency } from "@pyralog/chain/merkle";
import { anchorLimits, isDeclaredLost, type anchorWires } from "@pyralog/chain/modules";
import type { HistoryCall } from "#cluster/history";
import { ClusterError } from "#cluster/mvcc";
import type { Log, Timers } from "#ports";
import type { AnchorChain } from "./anchor-sender.ts";
import { missing, rewritten, rolledBack, type Problem } from "./problems.ts";

export interface AnchorerParts {
  readonly chain: AnchorChain;
  readonly history: {
    call(call: HistoryCall): Promise<etcd.HistoryResponse>;
    /** What `List` says of anchoring. */
    anchoring: readonly etcd.HistoryAnchoring[];
  };
  /** The root anchors the logs of all shards. */
  readonly role: () => "leader" | "follower" | "other-shard";
  /** False if the cluster is known to have no log, which saves a read barrier. */
  readonly mayHaveLogs: () => boolean;
  readonly intervalMs: number;
  readonly timers: Pick<Timers, "after">;
  readonly log: Log;
}

/** One log in a round, by its id in hex. */
type Standings = Map<string, etcd.HistoryAnchoring>;
type Anchored = ReadonlyMap<string, anchorWires.AnchoredLog>;

/** How soon a round that could not run is tried again, and a declared break is noticed. */
const tickMsMax = 2_000;
const tickMsMin = 100;
/** Until a funded or newly named agent is noticed. */
const retryMs = 6_000;

export class Anchorer {
  readonly #parts: AnchorerParts;
  #standings: Standings = new Map();
  /** Whether the last round found every log fully anchored. */
  #isSettled = true;
  #dueInMs = 0;
  #cancel: (() => void) | undefined;
  #isClosed = false;

  constructor(parts: AnchorerParts) {
    this.#parts = parts;
  }

  start(): void {
    const { timers, intervalMs, log } = this.#parts;
    if (this.#isClosed) return;
    const tickMs = Math.max(tickMsMin, Math.min(tickMsMax, intervalMs));
    this.#cancel = timers.after(tickMs, () => {
      this.#dueInMs -= tickMs;
      void this.#tick()
        .catch((err: unknown) => {
          this.#dueInMs = intervalMs;
          // The cluster reports its own outages.
          log.write(err instanceof ClusterError ? "debug" : "warn", "no anchors this time", {
            err,
          });
        })
        .then(() => this.start());
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  async #tick(): Promise<void> {
    if (this.#dueInMs > 0 && !(await this.#refresh())) return;
    if (!(await this.round())) return;
    const { intervalMs } = this.#parts;
    const isAgentsFault = [...this.#standings.values()].some(
      ({ problem }) => problem === "no-funds" || problem === "no-agent",
    );
    this.#dueInMs = isAgentsFault ? Math.min(intervalMs, retryMs) : intervalMs;
  }

  /** Follows the anchors between two rounds. Returns true if a stuck log has a new one. */
  async #refresh(): Promise<boolean> {
    const isStuck = [...this.#standings.values()].some(({ problem }) => problem !== "");
    const found = this.#isSettled && !isStuck ? undefined : await this.#parts.chain.logs();
    if (found?.kind !== "ok") return false;
    const standings = new Map(this.#standings);
    for (const [id, { last }] of byId(found.value)) {
      const known = standings.get(id);
      if (known === undefined || known.number === last.number) continue;
      if (known.problem !== "") return true;
      standings.set(id, { ...known, number: last.number, size: last.size });
    }
    this.#publish(standings);
    return false;
  }

  /** Returns false if the chain is not ready. @throws ClusterError */
  async round(): Promise<boolean> {
    const { chain, role } = this.#parts;
    if (role() === "other-shard") {
      this.#publish(new Map());
      return true;
    }
    // The anchors are read first, so an honest log is at least as long as its anchor.
    const found = await chain.logs();
    if (found !== undefined) this.#publish(await this.#anchor(found));
    return found !== undefined;
  }

  async #anchor(found: Result<readonly anchorWires.AnchoredLog[], Problem>): Promise<Standings> {
    const { chain, history, role, mayHaveLogs } = this.#parts;
    const anchored = byId(found.kind === "ok" ? found.value : []);
    const hasLogs = anchored.size > 0 || mayHaveLogs();
    const { logs } = hasLogs ? await history.call({}) : etcd.historyResponseWire.empty();
    const standings: Standings = new Map();
    const note = (id: Uint8Array, problem?: Problem): void => {
      const { number = 0, size = 0 } = anchored.get(hexFromBytes(id))?.last ?? {};
      const standing = { ...etcd.historyAnchoringWire.empty(), id, number, size, ...problem };
      standings.set(hexFromBytes(id), standing);
    };
    const heads: anchorWires.ProvedHead[] = [];
    for (const log of logs) {
      const last = anchored.get(hexFromBytes(log.id))?.last;
      const head = found.kind === "ok" ? await this.#prove(log, last) : found;
      if (head.kind === "refused") note(log.id, head.error);
      else if (head.value === undefined) note(log.id);
      else heads.push(head.value);
    }
    for (const { id } of await this.#lacking(anchored, logs)) note(id, missing);
    for (const batch of batchesOf(heads, anchored)) {
      const problem = await chain.send({ heads: batch, isTrial: role() !== "leader" });
      for (const { id } of batch) note(id, problem);
    }
    this.#isSettled = logs.every(({ id, size }) => standings.get(hexFromBytes(id))?.size === size);
    return standings;
  }

  /** The head to anchor; undefined if the log has not grown. */
  async #prove(
    { id, prefix, ...listed }: etcd.HistoryLog,
    last: anchorWires.Anchor | undefined,
  ): Promise<Result<anchorWires.ProvedHead | undefined, Problem>> {
    const { size, root } = listed;
    if (last === undefined) return ok({ id, size, root, path: [] });
    if (size < last.size) return refused(rolledBack);
    const consistency = { key: prefix, from: last.size, size };
    const isSame = size === last.size;
    const path = isSame
      ? []
      : ((await this.#parts.history.call({ consistency })).proof?.path ?? []);
    if (!verifyConsistency({ from: last, to: listed, path })) return refused(rewritten);
    return ok(isSame ? undefined : { id, size, root, path });
  }

  /** Lists twice, because the shards answer at different moments, and a log may move between. */
  async #lacking(
    anchored: Anchored,
    logs: readonly etcd.HistoryLog[],
  ): Promise<readonly anchorWires.AnchoredLog[]> {
    const lacking = new Map([...anchored].filter(([, log]) => !isDeclaredLost(log)));
    for (const { id } of logs) lacking.delete(hexFromBytes(id));
    if (lacking.size === 0) return [];
    const again = await this.#parts.history.call({});
    for (const id of [...again.logs.map((log) => log.id), ...again.hidden]) {
      lacking.delete(hexFromBytes(id));
    }
    return again.unreachable.length > 0 ? [] : [...lacking.values()];
  }

  #publish(standings: Standings): void {
    const { history, log } = this.#parts;
    for (const [id, { problem, reason, remedy }] of standings) {
      if (problem === (this.#standings.get(id)?.problem ?? "")) continue;
      if (problem === "") log.write("info", "a history can be anchored again", { id });
      else log.write("error", "a history cannot be anchored", { id, problem, reason, remedy });
    }
    this.#standings = standings;
    history.anchoring = [...standings.values()];
  }
}

function byId(logs: readonly anchorWires.AnchoredLog[]): Anchored {
  return new Map(logs.map((log) => [hexFromBytes(log.id), log]));
}

/** A log beyond the chain's limit goes alone, since one refused head fails its whole message. */
function batchesOf(
  heads: readonly anchorWires.ProvedHead[],
  anchored: Anchored,
): readonly (readonly anchorWires.ProvedHead[])[] {
  const { logsMax, headsPerMessageMax: most } = anchorLimits;
  const beyond = heads
    .filter(({ id }) => !anchored.has(hexFromBytes(id)))
    .slice(logsMax - anchored.size);
  const within = heads.filter((head) => !beyond.includes(head));
  const length = Math.ceil(within.length / most);
  const batches = Array.from({ length }, (_, at) => within.slice(at * most, (at + 1) * most));
  return [...batches, ...beyond.map((head) => [head])];
}
