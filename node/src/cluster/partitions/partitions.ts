/**
 * Which keys go through the log of which Raft group. The first group keeps what concerns the whole
 * cluster, and its log puts the entries of all groups into one order: so a cluster has one history,
 * whatever its partitions. A group has the same members as long as it lives. Where keys are split
 * off, or members change, a new group takes over with its first entry; until then the old one goes
 * on. All members know the same, since only the log of the first group changes it.
 */
import {
  bytesFromLatin1,
  defined,
  latin1FromBytes,
  ok,
  refused,
  type Result,
} from "@pyralog/chain/base";
import {
  bytes,
  embedded,
  message,
  raftConfStateWire,
  repeated,
  safeUint64,
  uint32,
  type etcd,
  type MessageValue,
} from "@pyralog/chain/codec";
import type { ConfState, EntryId } from "#cluster/raft";
import { ClusterError, endless, touchedKeys } from "#cluster/mvcc";

export interface Partition {
  readonly number: number;
  /** The first key, one character a byte. */
  readonly key: string;
  /** Through whose log its writes go. */
  readonly group: number;
  /** The group that takes over as soon as it has an entry; zero for none. */
  readonly next: number;
}

export interface PartitionGroup {
  readonly number: number;
  /** The last entry that is applied. */
  readonly place: EntryId;
  readonly confState: ConfState;
}

export const partitionTableWire = message("pyralog.cluster.v1.PartitionTable", {
  partitions: repeated(
    1,
    message("pyralog.cluster.v1.PartitionRow", {
      number: uint32(1),
      key: bytes(2),
      group: uint32(3),
      next: uint32(4),
    }),
  ),
  groups: repeated(
    2,
    message("pyralog.cluster.v1.PartitionGroup", {
      number: uint32(1),
      index: safeUint64(2),
      term: safeUint64(3),
      confState: embedded(4, raftConfStateWire),
    }),
  ),
  groupLast: uint32(3),
});
type PartitionTable = MessageValue<typeof partitionTableWire>;

/** Each has a heartbeat of its own. */
export const partitionsMax = 32;
/** All members of a group begin at the same entry, as if one of them had been first. */
const firstPlace: EntryId = { index: 1, term: 1 };
const whole: Partition = { number: 0, key: "", group: 0, next: 0 };

export class Partitions {
  /** In the order of their keys. */
  #partitions: readonly Partition[] = [whole];
  /** All but the first, which is never replaced. */
  readonly #groups = new Map<number, PartitionGroup>();
  /** No number is used again: logs may still hold entries under it. */
  #groupLast = 0;

  constructor(table?: PartitionTable) {
    if (table === undefined) return;
    this.#partitions = table.partitions.map((row) => ({ ...row, key: latin1FromBytes(row.key) }));
    this.#groupLast = table.groupLast;
    for (const { number, confState, ...place } of table.groups) {
      this.#groups.set(number, { number, place, confState });
    }
  }

  /** As it is saved; nothing while there is one partition. */
  get table(): PartitionTable | undefined {
    if (this.isWhole) return undefined;
    return {
      partitions: this.#partitions.map((row) => ({ ...row, key: bytesFromLatin1(row.key) })),
      groups: this.groups().map(({ place, ...group }) => ({ ...group, ...place })),
      groupLast: this.#groupLast,
    };
  }

  /** Whether all keys go through the first group. */
  get isWhole(): boolean {
    return this.#partitions.length === 1;
  }

  /** Whether some group has not taken over yet. */
  get isStarting(): boolean {
    return this.#partitions.some(({ next }) => next > 0);
  }

  list(): readonly Partition[] {
    return this.#partitions;
  }

  groups(): readonly PartitionGroup[] {
    return [...this.#groups.values()];
  }

  /** Nothing for one that does not count any more, or not yet. */
  group(number: number): PartitionGroup | undefined {
    return this.#groups.get(number);
  }

  /** Whether other groups have taken the place of this one, so that nobody needs its log. */
  isOver(group: number): boolean {
    return group > 0 && group <= this.#groupLast && !this.#groups.has(group);
  }

  /** The partition whose keys come next. */
  after(partition: Partition): Partition | undefined {
    return this.#partitions[this.#partitions.indexOf(partition) + 1];
  }

  /**
   * The group whose log takes the request. Keys of several partitions are not written at once:
   * nobody shall come to rely on it while all partitions happen to have the same members.
   */
  groupFor(request: Partial<etcd.InternalRaftRequest>): Result<number, ClusterError> {
    let found: Partition | undefined;
    for (const { from, to } of touchedKeys(request)) {
      const partition = this.#holderOf(from);
      const isInside = to <= (this.after(partition)?.key ?? endless);
      if (!isInside || (found !== undefined && found !== partition)) {
        return refused(new ClusterError("PARTITIONS_SEVERAL"));
      }
      found = partition;
    }
    return ok(found?.group ?? whole.group);
  }

  /** The keys from this one on, up to the next partition, get one of their own. */
  split(key: Uint8Array, confState: ConfState): ClusterError | undefined {
    const from = latin1FromBytes(key);
    if (from === "") return new ClusterError("KEY_EMPTY");
    const holder = this.#holderOf(from);
    if (holder.key === from) return new ClusterError("PARTITION_EXISTS");
    const number = this.#partitions.length;
    if (number >= partitionsMax) return new ClusterError("PARTITIONS_TOO_MANY");
    const added = { number, key: from, group: holder.group, next: this.#begin(confState) };
    const at = this.#partitions.indexOf(holder) + 1;
    this.#partitions = this.#partitions.toSpliced(at, 0, added);
    return undefined;
  }

  /** The cluster has other members now, and so will its groups. */
  renew(confState: ConfState): void {
    this.#partitions = this.#partitions.map((partition) =>
      partition.number === whole.number
        ? partition
        : { ...partition, next: this.#begin(confState) },
    );
    this.#forgetUnused();
  }

  /** Entries of the group are applied up to this one. Whether it has taken over by that. */
  applied(group: number, place: EntryId): boolean {
    const known = defined(this.#groups.get(group), "entries of a group that counts are applied");
    this.#groups.set(group, { ...known, place });
    if (!this.#partitions.some(({ next }) => next === group)) return false;
    this.#partitions = this.#partitions.map((partition) =>
      partition.next === group ? { ...partition, group, next: 0 } : partition,
    );
    this.#forgetUnused();
    return true;
  }

  #holderOf(key: string): Partition {
    const found = this.#partitions.findLast((partition) => partition.key <= key);
    return defined(found, "the first partition begins with the first key");
  }

  #begin(confState: ConfState): number {
    const number = ++this.#groupLast;
    this.#groups.set(number, { number, place: firstPlace, confState });
    return number;
  }

  #forgetUnused(): void {
    const used = new Set(this.#partitions.flatMap(({ group, next }) => [group, next]));
    for (const number of this.#groups.keys()) if (!used.has(number)) this.#groups.delete(number);
  }
}
