/** The logs that a cluster has, which follow its writes, and their place in its table. */
import { emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { rangeUnder, type CommittedValues, type KeyRange, type Written } from "#cluster/mvcc";
import { isOverlapping, type Host } from "#cluster/replicas";
import { PrefixMap } from "#cluster/tables";
import { Log, type LogContext } from "./log.ts";
import { LogTable } from "./log-table.ts";
import { savedLogWire, type SavedLog } from "./messages.ts";
import { logFolder, noteOfLog } from "./saved-logs.ts";
import { removeBlock } from "./stored-log.ts";

type Parts = Pick<Host, "store" | "map" | "keyspace"> & { readonly committed: CommittedValues };

/** In the map, since members differ in it: by a dropped log's home, its next block. */
const droppedFolder = "h";
/** What removing a block counts for. */
const blockWork = 16;

export class Logs {
  readonly context: LogContext;
  readonly #parts: Parts;
  #all: readonly Log[] = [];
  #byPrefix = new PrefixMap<Log>([]);
  #hasDropped = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    const stamp = etcd.internalRaftRequestWire.empty();
    const { versions } = parts.keyspace;
    this.context = { table: new LogTable(parts.committed), versions, stamp };
  }

  /** By prefix. */
  get all(): readonly Log[] {
    return this.#all;
  }

  get isClean(): boolean {
    return !this.#hasDropped;
  }

  loaded(): void {
    const { store, map } = this.#parts;
    const saved = store.scan(logFolder).map(([, encoded]) => savedLogWire.decode(encoded));
    this.#keep(saved.map((one) => new Log(this.context, one)));
    this.#hasDropped = map.first(rangeUnder(droppedFolder)) !== undefined;
  }

  holding(key: string): Log | undefined {
    return this.#byPrefix.holding(key)[0];
  }

  overlapping(range: KeyRange): readonly Log[] {
    return this.#all.filter((log) => isOverlapping(log.range, range));
  }

  add(given: Pick<SavedLog, "state" | "home" | "isArriving">): Log {
    // A copy, which keeps no Raft entry alive.
    const encoded = savedLogWire.encode({ ...savedLogWire.empty(), ...given }).slice();
    const log = new Log(this.context, savedLogWire.decode(encoded));
    this.#keep([...this.#all, log]);
    return log;
  }

  /** `clean` then removes its table entries. */
  drop(log: Log): void {
    const { store, map } = this.#parts;
    log.stored.flush();
    store.delete(noteOfLog(log.stored.home));
    map.set(droppedFolder + log.stored.home, "0");
    this.#hasDropped = true;
    this.#keep(this.#all.filter((one) => one !== log));
  }

  /** Removes about `max` entries of dropped logs. Returns false when done. */
  clean(max: number): boolean {
    const { map } = this.#parts;
    const [mark, next] = (this.#hasDropped && map.first(rangeUnder(droppedFolder))) || [];
    this.#hasDropped = mark !== undefined;
    if (mark === undefined) return false;
    const home = mark.slice(droppedFolder.length);
    let block = Number(next);
    for (let left = max; left > 0; left -= blockWork) {
      if (removeBlock(this.context.table, { home, block: block++ })) continue;
      map.delete(mark);
      return true;
    }
    map.set(mark, String(block));
    return true;
  }

  /** Call before the notes are taken. A log's note changes with each write, so it is made late. */
  takeWrites(): ReturnType<LogTable["takeWrites"]> {
    for (const log of this.#all) {
      log.stored.flush();
      this.#parts.store.set(noteOfLog(log.stored.home), savedLogWire.encode(log.saved).slice());
    }
    return this.context.table.takeWrites();
  }

  #keep(logs: readonly Log[]): void {
    this.#all = logs.toSorted((one, other) => (one.prefix < other.prefix ? -1 : 1));
    this.#byPrefix = new PrefixMap(this.#all);
    this.context.versions.recorder = logs.length === 0 ? undefined : this.#record;
  }

  readonly #record = (key: string, written: Written): void => {
    const log = this.holding(key);
    if (log === undefined || log.isArriving) return;
    log.keepReplaced(key, written);
    const { main: revision, version, value: span } = written;
    const value = version === 0 ? emptyBytes : span.bytes.subarray(span.start, span.end);
    const { author } = this.context.versions;
    log.append({ kind: version === 0 ? "delete" : "put", key, revision, value, author });
  };
}
