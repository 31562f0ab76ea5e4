/**
 * A leader's work for cross-cluster transactions on the keys of other shards. The root has them
 * checked and locked before it votes, and written once the chain has committed. Every shard asks
 * the root which of its locks have ended.
 */
import { bytesFromLatin1, emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { nobody } from "#cluster/auth";
import { heldRanges, stage, type PreparedPart } from "#cluster/machine";
import { ClusterError, isSingle, keysOfRange, touchedKeys } from "#cluster/mvcc";
import { leasesOf } from "#cluster/replicas";
import {
  chainPartWire,
  KeyLocks,
  partKind,
  type ChainVote,
  type CommitCommand,
} from "#cluster/shards";
import type { ShardLinks } from "../shard-links.ts";
import { ask, call } from "./ask.ts";
import type { Coordinator } from "./coordinator.ts";
import { endedWire } from "./messages.ts";
import { commitTxn } from "./commit-txn.ts";

/** The `PartRefusal` for each refusal by a shard. Any other means that one is unavailable. */
const reasons: Readonly<Record<string, string>> = {
  PERMISSION_DENIED: "permission",
  KEY_NOT_FOUND: "missing",
  LEASE_NOT_FOUND: "missing",
  REVISION_COMPACTED: "reads",
  REVISION_FUTURE: "reads",
  SHARD_RESPONSE_LOST: "reads",
  REPLICA_SPANS_HOMES: "replica",
  KEY_LOCKED: "held",
  SPACE_EXCEEDED: "space",
  TABLE_MISFIT: "table",
  CORRUPT: "space",
  HISTORY_DELETION_LARGE: "space",
  HISTORY_LEASE_FULL: "space",
  OPERATIONS_TOO_MANY: "malformed",
};

const noOperation = etcd.requestOpWire.empty();

/** The leases of all shards, which are built on transactions. */
export interface Leases {
  lend<Value>(request: { txn: etcd.TxnRequest }, write: () => Promise<Value>): Promise<Value>;
  timeToLive(request: etcd.LeaseTimeToLiveRequest): Promise<{ readonly keys: readonly string[] }>;
}

export class ChainDriver {
  readonly #links: ShardLinks;
  readonly #coordinator: Coordinator;
  readonly #leases: () => Leases;
  /** Commits by their ids, and the other work by name. */
  readonly #busy = new Set<bigint | string>();

  constructor(
    links: ShardLinks,
    { coordinator, leases }: { coordinator: Coordinator; leases: () => Leases },
  ) {
    this.#leases = leases;
    this.#links = links;
    this.#coordinator = coordinator;
  }

  tick(): void {
    const { parts, shards } = this.#links;
    const { across, shards: state } = parts.member.machine;
    if (!parts.isLeader || parts.isClosed) return;
    if (!state.commits.holds.isEmpty) this.#once("drop", () => this.#drop());
    if (!shards.isRoot) return;
    const waiting = across.waiting().toSorted((one, other) => Number(one.part.id - other.part.id));
    const earlier = new KeyLocks();
    const isFree = ({ txn }: etcd.ChainPart): boolean =>
      ![...touchedKeys({ txn })].some((range) => earlier.touches(range));
    for (const { part, heldAt } of waiting.filter((one) => one.stage === stage.committing)) {
      if (isFree(part)) this.#once(part.id, () => this.#apply(part, heldAt));
      earlier.hold(part.id, part.txn === undefined ? [] : heldRanges(part.txn));
    }
    // The chain may have this cluster's vote already, and the shards may have written the part.
    if (across.isBehind) return;
    const next = waiting.find((one) => one.stage === stage.voting && isFree(one.part));
    if (next !== undefined) this.#once("vote", () => this.#vote(next));
  }

  /** On the root: those of the transactions that are over. @throws ClusterError */
  async ended(ids: readonly bigint[]): Promise<Uint8Array> {
    const { member } = this.#links.parts;
    await member.readBarrier();
    const { across } = member.machine;
    // A restored root has yet to meet the transactions after its backup.
    if (across.isBehind) throw new ClusterError("CHAIN_BEHIND");
    // A vote to commit from before a restore may reach the chain ahead of a vote to abort.
    const open = across.waiting().filter((one) => one.isYes || !one.isAnswered);
    const known = new Set(open.map(({ part }) => part.id));
    return endedWire.encode({ ids: ids.filter((id) => !known.has(id)) });
  }

  #once(name: bigint | string, work: () => Promise<void>): void {
    if (this.#busy.has(name)) return;
    this.#busy.add(name);
    const done = work().finally(() => this.#busy.delete(name));
    this.#links.parts.spawn(name === "drop" ? done : done.then(() => this.tick()));
  }

  async #vote({ part: { id, account, txn } }: PreparedPart): Promise<void> {
    if (txn === undefined) return;
    const vote = await this.#evaluate({ id, account }, txn).catch(
      (error: unknown): Omit<ChainVote, "id"> => {
        if (!(error instanceof ClusterError)) throw error;
        return { refusal: reasons[error.code] ?? "shard", keysHeld: 0, reads: undefined };
      },
    );
    await this.#command({ chainVote: { id, ...vote } });
  }

  async #evaluate(
    { id, account }: Pick<etcd.ChainPart, "id" | "account">,
    txn: etcd.TxnRequest,
  ): Promise<Omit<ChainVote, "id">> {
    await this.#checkLeases(account, txn);
    const held = heldRanges(txn);
    const counts = held.flatMap((range) => {
      const requestRange = {
        ...etcd.rangeRequestWire.empty(),
        ...keysOfRange(range),
        countOnly: true,
      };
      return isSingle(range) ? [] : [{ ...noOperation, requestRange }];
    });
    const { succeeded, responses } = await this.#leases().lend({ txn }, () =>
      this.#commit(partKind.hold, { id, txn: { ...txn, success: [...txn.success, ...counts] } }),
    );
    if (!succeeded) return { refusal: "compare", keysHeld: 0, reads: undefined };
    const keysHeld = responses
      .slice(txn.success.length)
      .reduce((sum, one) => sum + Math.max(1, Number(one.responseRange?.count)) - 1, held.length);
    const own = responses.slice(0, txn.success.length).map(withoutEffects);
    return { refusal: "", keysHeld, reads: { header: undefined, succeeded, responses: own } };
  }

  /** A key may be put on a lease only by an account that may write all its keys. */
  async #checkLeases(account: Uint8Array, txn: etcd.TxnRequest): Promise<void> {
    for (const id of leasesOf({ txn })) {
      const { keys } = await this.#leases().timeToLive({ id, keys: true });
      const access = this.#links.parts.member.machine.across.grants.accessOf(account);
      for (const key of keys) {
        const error = access.write(nobody, { key: bytesFromLatin1(key), rangeEnd: emptyBytes });
        if (error !== undefined) throw error;
      }
    }
  }

  async #apply({ id, txn }: etcd.ChainPart, heldAt: number): Promise<void> {
    const success = (txn?.success ?? []).filter(({ requestRange }) => requestRange === undefined);
    if (success.length > 0) {
      await this.#commit(partKind.apply, {
        id,
        heldAt,
        txn: { compare: [], success, failure: [] },
      });
    }
    await this.#command({ chainApplied: [id] });
  }

  async #drop(): Promise<void> {
    const links = this.#links;
    const { ids } = links.parts.member.machine.shards.commits.holds;
    const root = links.shards.state.map.shards[0]?.id ?? "";
    const ended = endedWire.decode(await call(links, { shard: root, endedOf: ids }));
    if (ended.ids.length > 0) await this.#command({ chainEnded: ended.ids });
  }

  async #commit(
    kind: number,
    {
      id,
      txn,
      heldAt = 0,
    }: { readonly id: bigint; readonly txn: etcd.TxnRequest; readonly heldAt?: number },
  ): Promise<etcd.TxnResponse> {
    const partOf = (body: Uint8Array) => ({
      kind,
      body: chainPartWire.encode({ id, heldAt, txn: body }),
      user: "",
    });
    const given = { links: this.#links, coordinator: this.#coordinator };
    // The root's log orders a hold before the vote, whichever leader asks for it.
    const decider = kind === partKind.hold ? this.#links.shards.state.self : undefined;
    return (await commitTxn(given, { txn, partOf, decider })).response;
  }

  async #command(command: Partial<CommitCommand>): Promise<void> {
    await ask(this.#links, { shard: this.#links.shards.state.self, command });
  }
}

/** As on one shard: the responses of writes are empty, and none has a header. */
function withoutEffects({ responseRange, responsePut }: etcd.ResponseOp): etcd.ResponseOp {
  const empty = etcd.responseOpWire.empty();
  if (responseRange !== undefined) {
    return { ...empty, responseRange: { ...responseRange, header: undefined } };
  }
  return responsePut === undefined
    ? { ...empty, responseDeleteRange: etcd.deleteRangeResponseWire.empty() }
    : { ...empty, responsePut: etcd.putResponseWire.empty() };
}
