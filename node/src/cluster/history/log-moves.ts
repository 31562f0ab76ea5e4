/** The logs' part in a shard move. The target appends the source's entries, in order. */
import { hexFromBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, type KeyRange } from "#cluster/mvcc";
import { describeRange } from "#cluster/replicas";
import { historyLimits } from "./limits.ts";
import type { Log } from "./log.ts";
import type { Logs } from "./logs.ts";
import type { LogPiece, LogPosition, StoredEntry } from "./messages.ts";
import { homeFrom } from "./table-names.ts";

interface Read {
  readonly pieces: readonly LogPiece[];
  readonly next: readonly LogPosition[];
  readonly isCaughtUp: boolean;
}

/** Several pages, since a log has at least as many entries as the range has versions. */
const [entriesMax, bytesMax] = [8 * historyLimits.pageEntriesMax, 2 * historyLimits.pageBytesMax];

export class LogMoves {
  readonly #logs: Logs;

  constructor(logs: Logs) {
    this.#logs = logs;
  }

  /** The logged prefixes, with what each counts toward the quota. */
  get prefixes(): readonly { readonly range: KeyRange; readonly bytes: number }[] {
    return this.#logs.all.map(({ range, stored }) => ({ range, bytes: stored.bytes }));
  }

  /** On the source: refuses a range with only a part of a logged prefix. */
  checkWhole(range: KeyRange): ClusterError | undefined {
    const cut = this.#logs
      .overlapping(range)
      .find((log) => log.range.from < range.from || range.to < log.range.to);
    return cut && new ClusterError("HISTORY_SPLIT", `move all of ${describeRange(cut.range)}`);
  }

  /** On the source. A log waits for its erasures, and refuses new ones while it moves. */
  read(range: KeyRange, from: readonly LogPosition[]): Read {
    const [pieces, next]: [LogPiece[], LogPosition[]] = [[], []];
    const room = { entries: entriesMax, bytes: bytesMax };
    for (const log of this.#logs.overlapping(range)) {
      const { prefix, state, stored } = log;
      const start = from.find((one) => one.prefix === prefix)?.size ?? 0;
      const isErasing = state.erasures.length > 0;
      const entries = isErasing ? [] : entriesOf(log, { start, room });
      if (!isErasing) pieces.push({ state: { ...state }, entries });
      const size = start + entries.length;
      const isBehind = isErasing || size < stored.size;
      next.push({ prefix, size, behindAt: isBehind ? (entries.at(-1)?.reach ?? 1) : 0 });
    }
    return { pieces, next, isCaughtUp: next.every(({ behindAt }) => behindAt === 0) };
  }

  /** On the target, for the move of that number. */
  receive(pieces: readonly LogPiece[], move: number): void {
    for (const { state, entries } of pieces) {
      if (entries.length === 0 && !this.#logs.holding(latin1FromBytes(state.prefix))) continue;
      const home = homeFrom(`${hexFromBytes(state.nonce)} move ${move}`);
      const known = this.#logs.holding(latin1FromBytes(state.prefix));
      const log = known ?? this.#logs.add({ state, home, isArriving: true });
      const { timeMs, importing } = state;
      log.state = { ...log.state, secret: state.secret.slice(), timeMs, importing };
      for (const entry of entries) {
        const { key, revision } = etcd.historyEntryWire.decode(entry.leaf);
        log.stored.append(entry, { key: latin1FromBytes(key), revision });
      }
    }
  }

  /** On the target. Without the last batch, records may have arrived before their entries. */
  serve(range: KeyRange, { isWhole }: { readonly isWhole: boolean }): void {
    for (const log of this.#logs.overlapping(range)) {
      log.isArriving = false;
      if (!isWhole) log.state.importing = { key: log.prefix };
    }
  }

  drop(range: KeyRange): void {
    for (const log of this.#logs.overlapping(range)) this.#logs.drop(log);
  }
}

function entriesOf(
  { stored }: Log,
  { start, room }: { start: number; room: { entries: number; bytes: number } },
): readonly StoredEntry[] {
  const entries: StoredEntry[] = [];
  for (let index = start; index < stored.size && room.entries > 0 && room.bytes > 0; index++) {
    const entry = { ...stored.storedAt(index), opening: stored.openingAt(index), isLarge: false };
    entries.push(entry);
    room.entries--;
    room.bytes -= entry.leaf.length + entry.opening.length;
  }
  return entries;
}
