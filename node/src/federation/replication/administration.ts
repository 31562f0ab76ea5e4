/** What an operator asks of replication. The caller has checked that it is an administrator. */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dominates, msFromTime } from "#cluster/crdt";
import { ClusterError } from "#cluster/mvcc";
import {
  describePrefix,
  isActiveActive,
  isHome,
  isNewerPlacement,
  linkOf,
  placementWire,
  replicaLimits,
  statusOf,
  type Replica,
} from "#cluster/replicas";
import { LinkError, type ClusterName, type ClusterNetwork } from "#ports";
import type { Calls } from "./calls.ts";
import { mismatchOf } from "./handshake.ts";
import { linkLimits } from "./limits.ts";
import { aboutWire, type About } from "./messages.ts";
import { hasCode, isExpected, type Parts } from "./parts.ts";

type Promoted = Pick<etcd.ReplicaPromoteResponse, "oldHomeName" | "mayBeLost">;

const invalid = (detail: string): ClusterError => new ClusterError("REPLICA_INVALID", detail);
const locked = ["KEY_HELD", "CHAIN_BEHIND"];

export class Administration {
  readonly #parts: Parts;
  readonly #calls: Calls;

  constructor(parts: Parts, calls: Calls) {
    this.#parts = parts;
    this.#calls = calls;
  }

  /** Of all prefixes, or of the given one if it is replicated. */
  list(prefix: Uint8Array): readonly etcd.ReplicaStatus[] {
    const { replicas, wallMs: nowMs } = this.#parts;
    const key = latin1FromBytes(prefix);
    return replicas.routes.all
      .filter((replica) => key === "" || replica.key === key)
      .map((replica) => statusOf(replicas, { replica, nowMs }));
  }

  async add(request: etcd.ReplicaAddRequest): Promise<void> {
    checkAddRequest(request);
    await this.#parts.member.readBarrier();
    const known = this.#parts.replicas.routes.get(request.prefix);
    const { self } = await this.#network();
    const home = request.home === "" ? undefined : await this.#resolve(request.home, known);
    const named = await Promise.all(request.peers.map((peer) => this.#resolve(peer, known)));
    const others = [...named, home ?? self].filter(({ id }) => id !== self.id);
    const peers = [...new Map(others.map((peer) => [peer.id, peer])).values()];
    if (peers.length === 0 && (known === undefined || request.replacesPeers)) {
      throw invalid("name at least one other cluster with --with");
    }
    const heard = known === undefined ? await this.#describe(request, { peers, home }) : [];
    const placements = heard.map(({ placement }) => placement).filter(({ epoch }) => epoch > 0);
    const learned = placements.find(
      (one) => !placements.some((other) => isNewerPlacement(other, one)),
    );
    if (home !== undefined && learned !== undefined && learned.home.id !== home.id) {
      throw new ClusterError("REPLICA_CONFLICT", `its home is ${learned.home.name}`);
    }
    const hasPeerCopy = heard.some(
      ({ mode, isTracked, seen }) =>
        (isTracked || mode !== etcd.replicaMode.remote) && seen.length > 0,
    );
    const configure = { request, self, peers, home, learned, hasPeerCopy };
    await this.#retried(locked, () => this.#parts.command({ prefix: request.prefix, configure }));
  }

  async remove({ prefix, peers: named }: etcd.ReplicaRemoveRequest): Promise<void> {
    await this.#parts.member.readBarrier();
    const replica = this.#replica(prefix);
    const peers = named.map((peer) => {
      const link = knownAs(replica, peer);
      if (link === undefined) throw invalid(`${peer} is no peer of ${describePrefix(replica)}`);
      return link.id;
    });
    await this.#parts.command({ prefix, remove: { peers } });
  }

  async promote(request: etcd.ReplicaPromoteRequest): Promise<Promoted> {
    const { prefix, isForced, dropsOldCopy } = request;
    await this.#parts.member.readBarrier();
    const replica = this.#replica(prefix);
    if (isActiveActive(replica)) throw invalid("an active-active prefix has no home");
    const oldHomeName = isHome(replica) ? "" : replica.placement.home.name;
    if (replica.isServing) return { oldHomeName, mayBeLost: "" };
    if (isForced) {
      const mayBeLost = lossOf(replica);
      await this.#parts.command({ prefix, force: { dropsOldCopy } });
      return { oldHomeName, mayBeLost };
    }
    if (!isHome(replica)) await this.#askForRelease(request);
    await this.#until(prefix, ({ isServing }) => isServing);
    return { oldHomeName, mayBeLost: "" };
  }

  /** Copies first, so that writes pause only for what the old home accepted last. */
  async #askForRelease({ prefix, dropsOldCopy }: etcd.ReplicaPromoteRequest): Promise<void> {
    const { home } = this.#replica(prefix).placement;
    const ask = async (call: Parameters<Calls["call"]>[0]["call"]): Promise<About> => {
      const timeoutMs = linkLimits.forwardMsMax;
      return aboutWire.decode(await this.#calls.call({ cluster: home.id, call, timeoutMs }));
    };
    const attempt = { isOver: false };
    try {
      const { seen } = await ask({ describe: prefix });
      const hasCopied = (replica: Replica): boolean =>
        (linkOf(replica, home.id)?.cursor ?? 0) > 0 && dominates(replica.seen, seen);
      await this.#parts.command({ prefix, prepare: { isPreparing: true } });
      this.#parts.spawn(this.#keepPreparing(prefix, attempt));
      await this.#until(prefix, (one) => isHome(one) || hasCopied(one));
      const retried = [...locked, "STREAM_CLOSED", "NO_LEADER", "TIMEOUT", "TIMEOUT_LEADER_FAILED"];
      const { placement } = await this.#retried(retried, () =>
        ask({ release: { prefix, dropsOldCopy } }),
      );
      await this.#parts.command({ prefix, peer: home.id, adopt: placement });
    } catch (error) {
      this.#parts.spawn(this.#parts.command({ prefix, prepare: { isPreparing: false } }));
      if (!(error instanceof LinkError)) throw error;
      const detail = `${home.name}; promote with --force if it is gone, which may lose writes`;
      throw new ClusterError("REPLICA_UNREACHABLE", detail);
    } finally {
      attempt.isOver = true;
    }
  }

  /** Shows the leader that the member that runs the promotion is alive. */
  async #keepPreparing(prefix: Uint8Array, attempt: { readonly isOver: boolean }): Promise<void> {
    const parts = this.#parts;
    for (;;) {
      await parts.sleep(linkLimits.prepareRenewMs);
      if (attempt.isOver || parts.isClosed) return;
      parts.spawn(parts.command({ prefix, prepare: { isPreparing: true } }));
    }
  }

  /** Waits for as long as batches of the prefix keep being applied. */
  async #until(prefix: Uint8Array, isReached: (replica: Replica) => boolean): Promise<void> {
    let progress = { atMs: this.#parts.monotonicMs, logged: 0 };
    for (
      let replica = this.#replica(prefix);
      !isReached(replica);
      replica = this.#replica(prefix)
    ) {
      const { monotonicMs: atMs, isClosed } = this.#parts;
      if (isClosed) throw new ClusterError("STOPPED");
      if (replica.logged !== progress.logged) progress = { atMs, logged: replica.logged };
      if (atMs - progress.atMs > linkLimits.adminMsMax) {
        const detail = "the copy makes no progress; see replica status, and promote again";
        throw new ClusterError("REPLICA_UNREACHABLE", detail);
      }
      await this.#parts.changed(replica.key);
    }
  }

  async #retried<Value>(codes: readonly string[], attempt: () => Promise<Value>): Promise<Value> {
    const endMs = this.#parts.monotonicMs + linkLimits.adminMsMax;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!hasCode(error, codes) || this.#parts.monotonicMs >= endMs) throw error;
      }
      await this.#parts.sleep(linkLimits.tickMs);
    }
  }

  /** The sides of the peers that share the prefix with this cluster already. */
  async #describe(
    { prefix, mode, type }: etcd.ReplicaAddRequest,
    asked: { readonly peers: readonly ClusterName[]; readonly home: ClusterName | undefined },
  ): Promise<readonly About[]> {
    const silent: string[] = [];
    const answers = asked.peers.map(async ({ id: cluster, name }) => {
      try {
        const [call, timeoutMs] = [{ describe: prefix }, linkLimits.describeMsMax];
        return [aboutWire.decode(await this.#calls.call({ cluster, call, timeoutMs }))];
      } catch (error) {
        if (!isExpected(error)) throw error;
        if (error.code !== "REPLICA_NOT_SHARED") silent.push(name);
        return [];
      }
    });
    const heard = (await Promise.all(answers)).flat();
    for (const about of heard) {
      const error = mismatchOf({ mode, type, placement: placementWire.empty() }, about);
      if (error !== undefined) throw error;
    }
    const isHomeOpen = !isActiveActive({ mode }) && asked.home === undefined && heard.length === 0;
    if (!isHomeOpen || silent.length === 0) return heard;
    const detail = `${silent.join(", ")}, which may be the home already; use --home-cluster`;
    throw new ClusterError("REPLICA_UNREACHABLE", detail);
  }

  /** A name that is stored is never resolved again: another cluster may have taken it. */
  async #resolve(text: string, replica: Replica | undefined): Promise<ClusterName> {
    const network = await this.#network();
    const { self } = network;
    const known = [self.id, self.name].includes(text) ? self : replica && knownAs(replica, text);
    try {
      const { id, name } = known ?? (await network.resolve(text));
      return { id, name };
    } catch (error) {
      throw error instanceof LinkError ? invalid(error.message) : error;
    }
  }

  async #network(): Promise<ClusterNetwork> {
    const network = await this.#parts.within(linkLimits.forwardMsMax, this.#parts.given.network);
    if (network === undefined) throw new ClusterError("REPLICATION_OFF");
    return network;
  }

  #replica(prefix: Uint8Array): Replica {
    const replica = this.#parts.replicas.routes.get(prefix);
    if (replica === undefined) throw new ClusterError("REPLICA_NOT_FOUND");
    return replica;
  }
}

function knownAs({ links }: Replica, text: string): ClusterName | undefined {
  const found = links.filter(({ id, name }) => id === text || name === text);
  if (found.length > 1) throw invalid(`several peers are named ${text}; use the id`);
  return found[0];
}

function checkAddRequest(request: etcd.ReplicaAddRequest): void {
  const { prefix, peers, mode, type, home, evictAfterMs } = request;
  const { prefixBytesMax, peersMax, evictAfterMsMin } = replicaLimits;
  const modes: readonly number[] = Object.values(etcd.replicaMode);
  const types: readonly number[] = Object.values(etcd.replicaType);
  const isActive = isActiveActive(request);
  const checks: readonly (readonly [boolean, string])[] = [
    [
      prefix.length > 0 && prefix.length <= prefixBytesMax,
      `a prefix has 1 to ${prefixBytesMax} bytes`,
    ],
    [peers.length <= peersMax + 1, `a prefix has at most ${peersMax} peers`],
    [modes.includes(mode), "the mode is active-passive, active-active or remote"],
    [types.includes(type), "the type is lww, multi-value, counter or set"],
    [isActive || type === etcd.replicaType.lww, "only an active-active prefix has a type"],
    [!isActive || home === "", "an active-active prefix has no home"],
    [
      evictAfterMs === 0 || evictAfterMs >= evictAfterMsMin,
      `eviction takes at least ${evictAfterMsMin} ms`,
    ],
  ];
  for (const [holds, rule] of checks) if (!holds) throw invalid(rule);
}

function lossOf(replica: Replica): string {
  const { placement, clock } = replica;
  const { name } = placement.home;
  const source = isHome(replica) ? undefined : linkOf(replica, placement.home.id);
  const who = isHome(replica) ? "the old home" : name;
  const which =
    source?.cursor === 0
      ? `The copy is incomplete: any key of ${who} that is missing here is lost.`
      : `Writes that ${who} accepted after ${isoFromMs(msFromTime(clock))} may be lost.`;
  return `${which} When it returns it is fenced, and data conflicts lists them there.`;
}

const isoFromMs = (ms: number): string =>
  new Intl.DateTimeFormat("sv-SE", {
    timeZone: "UTC",
    dateStyle: "short",
    timeStyle: "long",
  }).format(ms);
