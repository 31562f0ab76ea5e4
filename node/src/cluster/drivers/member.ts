/**
 * One cluster member: its Raft groups, its links to the others, and its client interface. Any
 * member answers for the whole cluster, asking the leader where necessary.
 */
import { defined, refused, type Result } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { checkProposal, ClusterError, isGrowing } from "#cluster/mvcc";
import {
  memberIdOf,
  type ClusterBackend,
  type ClusterHeader,
  type ClusterStatus,
  type KeyValueMachine,
  type MemberChange,
  type MembersChanged,
} from "#cluster/machine";
import type { PeerId } from "#ports";
import { none } from "#cluster/raft";
import { GroupTable, RaftLog } from "#cluster/stores";
import { Applier } from "./applier.ts";
import { asClusterError } from "./as-cluster-error.ts";
import { savedEntries, backup, type BackupSource } from "./backup.ts";
import type { Follower, FollowerParts } from "./follower.ts";
import { Checkpoints } from "./checkpoints.ts";
import { loadFence } from "./membership/fence.ts";
import { Group } from "./group.ts";
import { createStamp } from "./history/proposal-stamps.ts";
import { BlockedWrites, isHeld } from "./blocked-writes.ts";
import { clusterLimits } from "./limits.ts";
import { LeaderDuties } from "./leader-duties.ts";
import { Links } from "./links.ts";
import { changeMembers } from "./membership/member-changes.ts";
import { MemberLevels } from "./member-levels.ts";
import type { MemberOptions } from "./member-options.ts";
import { loadMembership } from "./membership/membership-file.ts";
import { PartitionCoordinator } from "./partition-coordinator.ts";
import { PartitionGroups } from "./partition-groups.ts";
import { firstGroup, PeerTraffic } from "./peer-traffic.ts";
import { OwnPresence, type Presence } from "./membership/presence.ts";
import type { Answer } from "./proposals.ts";
import { PeerRequests, type Asked } from "./peer-requests.ts";
import { DamageWatch } from "./upkeep/damage-watch.ts";
import { Pacing } from "./upkeep/pacing.ts";
import { SlowSyncs } from "./upkeep/slow-syncs.ts";
import { ReadAhead } from "./upkeep/read-ahead.ts";
import { Reclaimer } from "./upkeep/reclaimer.ts";
import { SavedState } from "./saved-state.ts";
import { SpaceWatch } from "./upkeep/space-watch.ts";
import { Standing, type Remembered } from "./membership/standing.ts";
import { StateExchange } from "./state-exchange.ts";

const directory = "raft";

export async function openMember(options: MemberOptions): Promise<ClusterMember> {
  const table = await GroupTable.open(options.table, options.clock);
  const membership = options.home && (await loadMembership(options.home, options.id));
  const founders = membership === undefined ? options.founders : [];
  const state = await SavedState.open({ ...options, table, founders });
  const remembered = { membership, fence: await loadFence(options.disk) };
  const raftLog = await RaftLog.open({ disk: options.disk, directory });
  if (options.commitsTail === true) raftLog.commitTail(firstGroup, state.snapshot);
  return new ClusterMember({ options, table, state, raftLog, remembered });
}

interface Opened {
  readonly options: MemberOptions;
  readonly table: GroupTable;
  readonly state: SavedState;
  readonly raftLog: RaftLog;
  readonly remembered: Remembered;
}

export class ClusterMember implements ClusterBackend {
  readonly partitions: PartitionCoordinator;
  readonly levels: MemberLevels;
  readonly standing: Standing;
  readonly pacing: Pacing;
  readonly readAhead: ReadAhead;
  readonly damage: DamageWatch;
  readonly #options: MemberOptions;
  readonly #traffic: PeerTraffic;
  readonly #state: SavedState;
  readonly #raftLog: RaftLog;
  readonly #group: Group;
  readonly #others: PartitionGroups;
  readonly #applier: Applier;
  readonly #links: Links;
  readonly #questions: PeerRequests;
  readonly #checkpoints: Checkpoints;
  readonly #exchange: StateExchange;
  readonly #duties: LeaderDuties;
  readonly #presence: OwnPresence;
  readonly #reclaimer: Reclaimer;
  readonly #space: SpaceWatch;
  readonly #held: BlockedWrites;
  #follower: Follower | undefined;
  #cancelTick: () => void = () => undefined;

  constructor({ options, table, state, raftLog, remembered }: Opened) {
    const { wire, clock, id: memberId, release = "", checkpoints: limits } = options;
    this.#options = options;
    this.#state = state;
    this.#raftLog = raftLog;
    this.damage = new DamageWatch(options.log, table);
    this.#questions = new PeerRequests(clock);
    this.#links = new Links({
      wire,
      members: () => state.members,
      stamp: () => ({ level: this.levels.own, release, history: this.standing.stamp }),
      unreachable: (group, member) => this.#groupOf(group)?.reportUnreachable(member),
    });
    const groupOf = (number: number): Group | undefined => this.#groupOf(number);
    const ask = (to: number, asked: Asked): Promise<bigint> => this.#ask(to, asked);
    const ended = (): void => this.pacing.admitWaiting();
    const checkpoints = new Checkpoints({ state, raftLog, groupOf, limits, ended });
    this.#checkpoints = checkpoints;
    const syncs = new SlowSyncs(clock);
    this.pacing = new Pacing({ ...options, state, table, checkpoints, syncs });
    const applied = (): void => this.#applied();
    const stamp = createStamp({ ...options, state });
    const appended: ReadAhead["appended"] = (entries) => this.readAhead.appended(entries);
    const calls = { appended, applied, groupOf, ask, stamp };
    const parts = { ...options, ...calls, memberId, raftLog, state, syncs };
    const upkeep = { ...parts, table, checkpoints, pacing: this.pacing };
    const first = new Group({
      ...parts,
      number: firstGroup,
      open: () => raftLog.openGroup(firstGroup, state.snapshot),
      send: (messages) => this.#traffic.send(firstGroup, messages),
      install: (snapshot) => this.#exchange.install(snapshot).then(() => this.standing.note()),
      apply: (entries) => this.#applier.apply(entries),
      appliedIndex: () => state.place.index,
      isSoleGroup: () => state.partitions.isWhole,
    });
    this.#group = first;
    this.#others = new PartitionGroups({
      ...parts,
      first,
      send: (group, messages) => this.#traffic.send(group, messages),
      grown: () => this.#applier.goOn(),
    });
    this.#applier = new Applier({ ...upkeep, first, others: this.#others });
    this.#exchange = new StateExchange({ ...upkeep, groups: this.#others, applier: this.#applier });
    this.levels = new MemberLevels({ ...parts, group: first });
    this.#duties = new LeaderDuties({ group: first, state, clock });
    this.#reclaimer = new Reclaimer(upkeep);
    this.readAhead = new ReadAhead(upkeep);
    this.#space = new SpaceWatch({ ...options, group: first, state, reclaimer: this.#reclaimer });
    this.partitions = new PartitionCoordinator({ ...parts, first });
    this.#held = new BlockedWrites({ clock, machine: () => state.machine });
    const halt = (): void => void this.#halt().catch(options.failed);
    const own = { ...parts, group: first, links: this.#links };
    this.standing = new Standing({ ...own, ...remembered, halt });
    this.#presence = new OwnPresence({ ...own, standing: this.standing });
    this.#traffic = this.#createTraffic();
    this.#others.follow();
  }

  #applied(): void {
    this.#checkpoints.consider(this.#options.failed);
    this.levels.consider();
  }

  #createTraffic(): PeerTraffic {
    const { standing, levels, partitions } = this;
    return new PeerTraffic({
      standing,
      levels,
      partitions,
      state: this.#state,
      links: this.#links,
      exchange: this.#exchange,
      questions: this.#questions,
      duties: this.#duties,
      readAhead: this.readAhead,
      groupOf: (number) => this.#groupOf(number),
      knows: (node) => this.knows(node),
      log: this.#options.log,
    });
  }

  get outOfService(): ClusterError | undefined {
    return this.standing.refusal;
  }

  /** Whether every committed entry is applied, up to one that needs entries from another member. */
  get isReplayed(): boolean {
    const { commit } = this.#group.summary.hardState;
    return this.#state.place.index >= commit || this.#applier.isWaiting;
  }

  get machine(): KeyValueMachine {
    return this.#state.machine;
  }

  /** For continuous backup, which observes the applied entries. */
  get source(): BackupSource {
    return { state: this.#state, group: this.#group, standing: this.standing };
  }

  knows(node: PeerId): boolean {
    return this.members().some(({ id }) => this.#state.members.nodeOf(Number(id)) === node);
  }

  async start(): Promise<void> {
    await this.standing.start();
    await this.#options.wire.start({
      connected: (peer) => this.standing.connected(peer),
      disconnected: (peer) => {
        this.standing.disconnected(peer);
        this.#questions.disconnected(memberIdOf(peer));
        this.#others.disconnected(memberIdOf(peer));
      },
      received: ({ peer, bytes }) => this.#traffic.received(peer, bytes),
    });
    const { voters, learners } = this.#state.confState;
    // A sole member need not wait for an election timeout.
    if (voters.length === 1 && learners.length === 0) this.#group.campaign();
    this.#tick();
  }

  /** Publishes this member's name and client addresses in the member list. */
  announce(presence: Presence): void {
    this.#presence.set(presence);
  }

  async stop(): Promise<void> {
    this.#cancelTick();
    await this.#halt();
    await this.#options.wire.stop();
    if (!this.#state.isTorn) await this.#checkpoints.flush();
    await this.standing.note();
    await this.#raftLog.close();
  }

  async #halt(): Promise<void> {
    this.#questions.close();
    this.#held.close();
    this.pacing.close();
    this.readAhead.close();
    this.#applier.close();
    await Promise.all([this.#group.close(), this.#others.close(), this.#reclaimer.close()]);
  }

  async propose(request: Partial<etcd.InternalRaftRequest>): Promise<Answer> {
    const error = this.outOfService ?? checkProposal(request);
    if (error !== undefined) return refused(error);
    if (this.#space.isOverQuota && isGrowing(request)) await this.#space.look();
    const propose = (): Promise<Answer> =>
      this.#state.partitions.isWhole
        ? this.#group.propose(request)
        : this.#proposeToPartition(request);
    const answer = await propose();
    return isHeld(answer) ? this.#held.again(request, propose) : answer;
  }

  /** Enables cross-cluster transactions. */
  follow(create: (parts: FollowerParts) => Follower): void {
    this.#follower = create({ ...this.#options, group: this.#group, state: this.#state });
  }

  /** Call when the node's chain has decided this height. */
  heightDecided(height: bigint): void {
    if (this.outOfService === undefined) this.#follower?.heightDecided(height);
  }

  async readBarrier(read: Parameters<ClusterBackend["readBarrier"]>[0] = {}): Promise<void> {
    const { outOfService } = this;
    if (outOfService !== undefined) throw outOfService;
    // A barrier without keys may be the node's own, like that of a bulk batch for another shard.
    if ((read.range ?? read.txn) !== undefined) this.pacing.noteClient();
    await this.#group.read();
    if (this.machine.across.mayBlockReads) await this.#held.followed(read);
  }

  header(): ClusterHeader {
    const { clusterId } = this.#state;
    const raftTerm = BigInt(this.#group.summary.hardState.term);
    return { clusterId, memberId: BigInt(this.#options.id), raftTerm };
  }

  status(): ClusterStatus {
    const { lead, hardState } = this.#group.summary;
    return {
      leader: BigInt(this.standing.isFenced ? none : lead),
      raftIndex: BigInt(hardState.commit),
      raftAppliedIndex: BigInt(this.#state.place.index),
      isLearner: this.#state.confState.learners.includes(this.#options.id),
      quotaBytes: BigInt(this.#options.quotaBytes),
    };
  }

  keepAlive(lease: bigint): Promise<bigint> {
    return this.#askLeader({ keepAlive: { lease } });
  }

  async timeToLive(lease: bigint): Promise<{ readonly ttl: bigint; readonly granted: bigint }> {
    const known = this.machine.leases.get(lease);
    const ttl = await this.#askLeader({ timeToLive: { lease } });
    await this.#group.read();
    // This member was behind, or the id was granted or revoked meanwhile: do not mix two leases.
    if (known !== this.machine.leases.get(lease)) return this.timeToLive(lease);
    return known === undefined ? { ttl: -1n, granted: 0n } : { ttl, granted: BigInt(known.ttl) };
  }

  allocateIds(asked: etcd.AllocateIdsRequest): Promise<bigint> {
    return this.#askLeader({ allocateIds: asked });
  }

  members(): readonly etcd.Member[] {
    return this.#state.members.list();
  }

  async changeMembers(change: MemberChange): Promise<Result<MembersChanged, ClusterError>> {
    const { outOfService } = this;
    if (outOfService !== undefined) return refused(outOfService);
    // Publish this member's addresses first: a new member needs them, and changes are sequential.
    await this.#presence.told();
    // The id travels to the leader as a safe integer, which not every 64-bit id is.
    if (change.kind === "promote" && change.id <= Number.MAX_SAFE_INTEGER) {
      const error = await this.#askLeader({ promote: { member: Number(change.id) } }).then(
        () => undefined,
        asClusterError,
      );
      if (error !== undefined) return refused(error);
    }
    return changeMembers({ change, group: this.#group, state: this.#state });
  }

  moveLeader(target: bigint): Promise<void> {
    return this.partitions.moveLeader(firstGroup, target);
  }

  cleaned(): Promise<void> {
    return this.#reclaimer.cleaned();
  }

  defragment(): Promise<void> {
    return this.#reclaimer.defragment();
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return backup(this.#state);
  }

  savedEntries(): ReturnType<typeof savedEntries> {
    return savedEntries(this.#state);
  }

  async #proposeToPartition(request: Partial<etcd.InternalRaftRequest>): Promise<Answer> {
    for (;;) {
      const found = this.#state.partitions.groupFor(request);
      if (found.kind === "refused") return found;
      const group = defined(this.#groupOf(found.value), "the group of a partition runs here");
      const answer = await group.propose(request);
      const hasMoved = answer.kind === "refused" && answer.error.code === "PARTITION_MOVED";
      if (!hasMoved) return answer;
    }
  }

  #groupOf(number: number): Group | undefined {
    return number === firstGroup ? this.#group : this.#others.get(number);
  }

  #tick(): void {
    this.#cancelTick = this.#options.timers.after(clusterLimits.tickMs, () => {
      this.standing.tick();
      if (!this.standing.isFenced) this.#tickParts();
      this.#tick();
    });
  }

  #tickParts(): void {
    this.#questions.expire();
    if (this.#state.applying === undefined) this.#group.tick();
    else this.#group.tickBusy();
    this.#others.tick();
    this.#exchange.tick();
    this.#duties.tick();
    this.#presence.tick();
    this.levels.consider();
    this.#reclaimer.tick();
    this.#space.tick();
    this.#held.tick();
    this.pacing.tick();
    this.damage.tick(this.#group);
    this.#follower?.tick();
  }

  #askLeader(asked: Asked): Promise<bigint> {
    const { lead, id } = this.#group.status;
    if (this.standing.isFenced) return Promise.reject(new ClusterError("STOPPED"));
    if (lead === none) return Promise.reject(new ClusterError("NO_LEADER"));
    return lead === id ? this.#duties.answer(asked) : this.#ask(lead, asked);
  }

  #ask(to: number, asked: Asked): Promise<bigint> {
    return this.#questions.ask({ ...asked, to }, (question) => this.#links.send(to, { question }));
  }
}
