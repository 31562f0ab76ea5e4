/**
 * Sits between the services and the cluster: identifies the caller, applies the request timeout,
 * and builds response headers. Refusals are thrown, since they always end the call.
 */
import type { Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType, checkRequestBytes, ClusterError, type Outcome } from "#cluster/mvcc";
import { nobody, type Identity } from "#cluster/auth";
import type { ClusterBackend } from "#cluster/machine";
import type { Replicator, ShardLeases } from "#federation/replication";
import type { Caller } from "#api/grpc";
import { inTime } from "./request-timeout.ts";
import { etcdLimits as limits } from "./limits.ts";
import { TokenRenewals } from "./token-renewals.ts";
import { WatchQuota } from "./watch-quota.ts";

export interface ClusterHandlerOptions {
  readonly backend: ClusterBackend;
  readonly replicator?: Replicator | undefined;
  readonly nowSecond: () => number;
}

/** A client's request, in the form of a log entry. */
type Request = Partial<etcd.InternalRaftRequest>;

type Credentials = Pick<Caller, "header" | "commonName">;

export class ClusterHandler {
  readonly backend: ClusterBackend;
  readonly replicator: Replicator | undefined;
  readonly nowSecond: () => number;
  readonly watchQuota: WatchQuota = new WatchQuota();
  readonly #tokens: TokenRenewals;

  constructor({ backend, replicator, nowSecond }: ClusterHandlerOptions) {
    this.replicator = replicator;
    this.backend = backend;
    this.nowSecond = nowSecond;
    this.#tokens = new TokenRenewals(backend, (used) => replicator?.sharding.users.report(used));
  }

  identityOf(caller: Credentials): Identity {
    const { auth } = this.backend.machine;
    if (!auth.isEnabled) return nobody;
    const token = tokenOf(caller);
    if (token === undefined) {
      const { commonName } = caller;
      return commonName === undefined
        ? nobody
        : { username: commonName, authRevision: auth.revision };
    }
    const username = this.#tokens.use(token, this.nowSecond());
    if (username === undefined) throw new ClusterError("AUTH_TOKEN_INVALID");
    return { username, authRevision: auth.revision };
  }

  /** Renews the caller's token. Returns false if it sent a token that is not valid here. */
  renewToken(caller: Credentials): boolean {
    const token = this.backend.machine.auth.isEnabled ? tokenOf(caller) : undefined;
    if (token === undefined) return true;
    return this.#tokens.use(token, this.nowSecond()) !== undefined;
  }

  /** Whether authentication is on and this member cannot identify the caller. */
  isAnonymous(caller: Credentials): boolean {
    if (!this.backend.machine.auth.isEnabled) return false;
    return !this.renewToken(caller) || this.identityOf(caller).username === "";
  }

  /** Learns of a token that another member, or another shard, has issued or renewed. */
  async catchUp(caller: Credentials): Promise<void> {
    await this.readBarrier();
    const token = this.renewToken(caller) ? undefined : tokenOf(caller);
    if (token !== undefined) await this.replicator?.sharding.users.learn(token);
  }

  /** Takes the revision that a known user has seen at other shards. @throws ClusterError */
  acceptFloor(caller: Credentials): Promise<void> | undefined {
    const text = caller.header(etcd.revisionFloorHeader);
    if (text === undefined) return undefined;
    const revision = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN;
    if (!Number.isSafeInteger(revision)) throw new ClusterError("REVISION_FLOOR_INVALID");
    return this.isAnonymous(caller) ? undefined : this.replicator?.sharding.floors.accept(revision);
  }

  /** Set in a cluster of unified shards, where a lease may be any shard's. */
  get shardLeases(): ShardLeases | undefined {
    const { isUnified } = this.backend.machine.replicas.routes.shards;
    return isUnified ? this.replicator?.sharding.leases : undefined;
  }

  /** As `assertKnown`, but catches up first, in case of a new token or disabled auth. */
  async requireUser(caller: Caller): Promise<void> {
    if (this.isAnonymous(caller) && this.backend.status().leader !== 0n) await this.catchUp(caller);
    this.assertKnown(caller);
  }

  /** Requires any authenticated user, if authentication is on. */
  assertKnown(caller: Caller): void {
    const { isEnabled } = this.backend.machine.auth;
    if (isEnabled && this.identityOf(caller).username === "") throw new ClusterError("USER_EMPTY");
  }

  assertAdministrator(caller: Caller): void {
    refuse(this.backend.machine.auth.access.administer(this.identityOf(caller)));
  }

  /** Checks a read that is served here without the log. */
  assertAllowed(request: Request, caller: Caller): void {
    this.assertPermitted(request, caller);
    refuse(this.backend.machine.replicas.routes.checkLocal(request, "read"));
  }

  /** Checks only the user's permissions, not which cluster owns the keys. */
  assertPermitted(request: Request, caller: Caller): void {
    const { auth, leases } = this.backend.machine;
    if (!auth.isEnabled) return;
    const asked = { ...etcd.internalRaftRequestWire.empty(), ...request };
    const identified = { ...asked, header: { id: 0n, ...this.identityOf(caller) } };
    refuse(auth.check(identified, leases));
  }

  /** Reads keys of a remote prefix at their home. Undefined if they are served here. */
  async readRemote(
    request: Pick<Request, "range" | "txn">,
    caller: Caller,
  ): Promise<Uint8Array | undefined> {
    this.assertPermitted(request, caller);
    return this.replicator?.read(request, (revision) => this.header(revision));
  }

  /** Proposes to this cluster's log, or forwards to the keys' home. */
  async propose(request: Request, caller: Caller): Promise<Outcome> {
    refuse(checkRequestBytes(caller.requestBytes + limits.requestFrameBytes));
    if (this.isAnonymous(caller)) {
      // Check first, so that a request that would be refused stays out of the log.
      await this.catchUp(caller);
      this.assertPermitted(request, caller);
    }
    const header = { id: 0n, ...this.identityOf(caller) };
    const answer = await inTime((this.replicator ?? this.backend).propose({ header, ...request }));
    if (answer.kind === "ok") this.replicator?.sharding.floors.earn();
    return valueOf(answer);
  }

  /** Proposes the server's own request, such as issuing a token to a user who is signing in. */
  async proposeAsNobody(request: Request): Promise<Outcome> {
    return valueOf(await inTime(this.backend.propose(request)));
  }

  readBarrier(read?: Parameters<ClusterBackend["readBarrier"]>[0]): Promise<void> {
    return inTime(this.backend.readBarrier(read));
  }

  /** The cluster's alarms, and this member's own if its table is damaged. */
  alarms(): readonly etcd.AlarmMember[] {
    const raised = this.backend.machine.alarms.raised();
    if (this.backend.damage?.isFound !== true) return raised;
    return [...raised, { memberId: this.backend.header().memberId, alarm: alarmType.corrupt }];
  }

  /** A response header, with the current revision unless another is given. */
  header(revision?: number): etcd.ResponseHeader {
    const { clusterId, memberId, raftTerm } = this.backend.header();
    const shown =
      revision ?? Math.max(this.backend.machine.revision, this.replicator?.revisionFloor ?? 0);
    return { clusterId, memberId, revision: BigInt(shown), raftTerm };
  }
}

function tokenOf(caller: Credentials): string | undefined {
  return (caller.header("token") ?? caller.header("authorization"))?.replace(/^Bearer /, "");
}

export function refuse(error: ClusterError | undefined): void {
  if (error !== undefined) throw error;
}

export function valueOf<Value>(result: Result<Value, ClusterError>): Value {
  if (result.kind === "refused") throw result.error;
  return result.value;
}
