/**
 * Decides whether this member may serve and vote, and whose messages it accepts. Greetings carry
 * the sender's lineage, which fences members from before a restore, and its record of the receiver,
 * which keeps a member that lost its log out of Raft until it is removed and added again.
 */
import { fromBigEndian } from "@pyralog/chain/base";
import { CodecError } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { memberIdOf, peerFromUrl } from "#cluster/machine";
import type { ClusterError } from "#cluster/mvcc";
import { messageType } from "#cluster/raft";
import type { Disk, Log, NodeAddress, PeerId, Wire } from "#ports";
import { isWildcard } from "./address-to-record.ts";
import {
  fencedError,
  incompleteFence,
  joiningError,
  lostError,
  otherHistoryRemedy,
  saveFence,
  type Fence,
} from "./fence.ts";
import type { Group } from "../group.ts";
import { supersedes, type Lineage } from "./lineage.ts";
import type { Links } from "../links.ts";
import { MembershipFile, type HomeDisk, type Membership } from "./membership-file.ts";
import {
  peerMessageWire,
  type Greeting,
  type HistoryStamp,
  type PeerMessage,
} from "../peer-messages.ts";
import { isFounder, isVoucher, showsRefounding, voucherFor, type Founding } from "./refounding.ts";
import { firstPlace } from "../saved-state.ts";

/** The membership file and the fence, as read at startup. */
export interface Remembered {
  readonly membership: Membership | undefined;
  readonly fence: Fence | undefined;
}

interface Parts extends Remembered, Founding {
  readonly group: Group;
  readonly links: Links;
  readonly wire: Wire;
  readonly disk: Disk;
  readonly home?: HomeDisk | undefined;
  readonly log: Log;
  /** Stops the member's Raft groups at once. */
  readonly halt: () => void;
  readonly failed: (error: unknown) => void;
}

const greetingTicks = 5;
/** A member that was added again has normally been greeted by then, and has no loss to report. */
const lossReportTicks = 30;
const keyHashBytes = 4;
const greetingBytesMax = 1024;

export class Standing {
  /** Resolves once the member is fenced, and that is on disk. */
  readonly fenced: Promise<void>;
  readonly #parts: Parts;
  readonly #file: MembershipFile | undefined;
  readonly #markFenced: () => void;
  readonly #connected = new Set<PeerId>();
  /** Per peer that has greeted: whether it lists this member as added but never started. */
  readonly #admits = new Map<PeerId, boolean>();
  readonly #warned = new Set<PeerId>();
  readonly #vouchers: Map<PeerId, string>;
  readonly #hasFoundedAlone: boolean;
  #membership: Membership | undefined;
  #fence: Fence | undefined;
  #isKnownAsStarted = false;
  #hasReportedLoss = false;
  #keyHash = 0;
  #ticks = 0;

  constructor(parts: Parts) {
    const { home } = parts;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#parts = parts;
    this.#file = home && new MembershipFile({ ...parts, home });
    this.#membership = parts.membership;
    this.#vouchers = new Map(parts.membership?.vouchers);
    this.#hasFoundedAlone = parts.founders.length === 1 && isFounder(parts);
    this.fenced = promise;
    this.#markFenced = resolve;
  }

  /** Undefined while the member may serve. */
  get refusal(): ClusterError | undefined {
    const { self } = this.#parts.wire;
    if (this.#fence !== undefined) return fencedError(this.#fence, self);
    if (!this.#isEmpty) return undefined;
    const isLost = this.#membership !== undefined || this.#isKnownAsStarted;
    if (!isLost || this.#isAdmitted) return joiningError(self);
    return lostError(self, this.#membership?.peerUrls.length ?? 0);
  }

  get lineage(): Lineage {
    return this.#parts.state.lineage;
  }

  get isFenced(): boolean {
    return this.#fence !== undefined;
  }

  /** The listen address for which the member's peer URL was last valid; empty if unknown. */
  get listenBefore(): string {
    return this.#membership?.listen ?? "";
  }

  /** Identifies the sender's history in every message. */
  get stamp(): HistoryStamp {
    const { machine, lineage } = this.#parts.state;
    const key = this.#keyHash === 0 ? machine.identity.secretKey : undefined;
    if (key !== undefined)
      this.#keyHash = Number(fromBigEndian(sha256(key).subarray(0, keyHashBytes)));
    return { generation: this.#isEmpty ? 0 : lineage.restoredMs + 1, keyHash: this.#keyHash };
  }

  /** The peers that this member dials. */
  get peers(): readonly NodeAddress[] {
    const all = this.#peerUrls.flatMap((url) => peerFromUrl(url) ?? []);
    // Current members come first. A former one is not at an address that one of them has taken.
    const isGone = ({ node, address }: NodeAddress): boolean =>
      !this.#parts.state.members.get(memberIdOf(node)) &&
      all.find((one) => one.address === address)?.node !== node;
    return all.filter((one) => !isWildcard(one.address) && !isGone(one));
  }

  /** The URLs of current members, and of members from before a restore or a data loss. */
  get #peerUrls(): readonly string[] {
    const { members, restore } = this.#parts.state;
    if (this.#isEmpty) return this.#membership?.peerUrls ?? [];
    const former = (restore?.formerPeerUrls ?? []).filter(
      (url) => !members.get(memberIdOf(nodeIn(url))),
    );
    return [...members.list().flatMap(({ peerUrls }) => peerUrls), ...former];
  }

  /** Whether the node is a current or former member, which gets greetings and may connect. */
  expects(node: PeerId): boolean {
    return this.#peerUrls.some((url) => nodeIn(url) === node);
  }

  /** A founder that is still the only voter must be reachable by members that it has forgotten. */
  accepts(node: PeerId): boolean {
    const isAlone = this.#hasFoundedAlone && this.#parts.state.confState.voters.length === 1;
    return isAlone || this.expects(node);
  }

  isStranger(node: PeerId): boolean {
    const isMember = this.#parts.state.members.get(memberIdOf(node)) !== undefined;
    return this.#hasFoundedAlone && !isMember;
  }

  /** A stranger can do nothing but show a voucher, and is banned for anything larger. */
  hearStranger(peer: PeerId, bytes: Uint8Array): void {
    if (bytes.length > greetingBytesMax) return this.#parts.wire.ban(peer, "not a member");
    try {
      this.#checkFounding(peer, peerMessageWire.decode(bytes));
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
    }
  }

  /** Call before any message is sent or received. */
  async start(): Promise<void> {
    const { fence, log } = this.#parts;
    const found = fence ?? (this.#hasLostPart ? incompleteFence : undefined);
    if (found !== undefined) return this.#raise(found);
    if (!this.peers.some(({ node }) => node !== this.#parts.wire.self)) this.#reportLoss();
    if (this.refusal === undefined && this.#isOldCopy) {
      const remedy = "stop this node; `pyralogd backup` and `restore --replace` raise them";
      log.write("warn", "data/cluster is an old copy, so revisions will repeat", { remedy });
      this.#membership = undefined;
    }
    await this.note();
  }

  /** Saves the log index and revision: at start, stop, and before acknowledging a snapshot. */
  note(): Promise<void> {
    return this.#remember({ isNoted: true });
  }

  /** Records that the member's peer URL is valid for this listen address. */
  listensAt(listen: string): Promise<void> {
    return this.#remember({ listen });
  }

  async #remember(change: { readonly isNoted?: boolean; readonly listen?: string }): Promise<void> {
    const { state, memberId } = this.#parts;
    if (this.#isEmpty || this.isFenced) return;
    const { clusterId, lineage } = state;
    const before = this.#membership;
    const admittedIndex = state.admissions.get(memberId) ?? 0;
    const isSameSeat = before?.clusterId === clusterId && admittedIndex <= before.index;
    const present = {
      index: Math.max(state.place.index, admittedIndex),
      revision: state.machine.revision,
    };
    const kept = isSameSeat ? before : { ...present, listen: "" };
    // After a crash the state is behind what the file says, until the log is replayed.
    const { index, revision } =
      change.isNoted === true && present.index > kept.index ? present : kept;
    const peerUrls = state.members.list().flatMap((member) => member.peerUrls);
    const { listen = kept.listen } = change;
    const vouchers = new Map([...this.#vouchers].filter(([node]) => this.expects(node)));
    this.#membership = { clusterId, lineage, index, revision, peerUrls, listen, vouchers };
    await this.#file?.save(this.#membership);
  }

  tick(): void {
    if (this.#ticks >= lossReportTicks) this.#reportLoss();
    if (this.#ticks++ % greetingTicks !== 0) return;
    this.#remember({}).catch(this.#parts.failed);
    this.#parts.wire.dial?.(this.peers);
    for (const peer of this.#connected) this.#greet(peer);
  }

  connected(peer: PeerId): void {
    this.#connected.add(peer);
    this.#greet(peer);
  }

  disconnected(peer: PeerId): void {
    for (const known of [this.#connected, this.#admits, this.#warned]) known.delete(peer);
  }

  /** Processes the message's greeting. Returns whether to accept the rest of the message. */
  hears(peer: PeerId, message: PeerMessage): boolean {
    this.#checkFounding(peer, message);
    if (message.greeting !== undefined) this.#greeted(peer, message.greeting);
    if (this.isFenced || !this.#isOfSameHistory(peer, message)) return false;
    if (this.#isBlank && !this.#isAdmittedBy(peer, message.history)) return false;
    if (!this.#showsLostEntries(peer, message)) return true;
    this.#raise(incompleteFence).catch(this.#parts.failed);
    return false;
  }

  /** Fences this member if a node of this cluster reports a lineage that supersedes its own. */
  learn(lineage: Lineage, toldBy: PeerId): void {
    if (this.isFenced || !supersedes(lineage, this.#parts.state.lineage)) return;
    this.#raise({ toldBy, lineage, isRefounded: false }).catch(this.#parts.failed);
  }

  get #isEmpty(): boolean {
    return this.#parts.state.place.index === 0;
  }

  /** Whether the log holds no more than a founder's initial entry. */
  get #isBlank(): boolean {
    return this.#parts.group.storage.lastIndex() <= firstPlace.index;
  }

  get #isAdmitted(): boolean {
    return [...this.#admits.values()].includes(true);
  }

  /** Whether the table or the log is missing, or both are an old copy. */
  get #hasLostPart(): boolean {
    const { state, group, membership } = this.#parts;
    if (this.#isEmpty) return !this.#isBlank;
    if (membership?.clusterId !== state.clusterId) return false;
    if (this.#isOldCopy && state.members.size > 1) return true;
    const hasGoneOn = state.place.index > (state.restore?.index ?? firstPlace.index);
    return hasGoneOn && group.summary.hardState.term === 0;
  }

  get #isOldCopy(): boolean {
    const { state, group, membership } = this.#parts;
    const lastIndex = Math.max(group.storage.lastIndex(), state.place.index);
    return membership?.clusterId === state.clusterId && membership.index > lastIndex;
  }

  #greet(peer: PeerId): void {
    const isKnown = this.expects(peer) || this.#admits.has(peer) || peer === this.#fence?.toldBy;
    if (isKnown && !this.#isEmpty)
      this.#parts.links.sendTo(peer, { greeting: this.#greetingTo(peer) });
  }

  #greetingTo(peer: PeerId): Greeting {
    const { state } = this.#parts;
    const { clusterId } = state;
    const fence = this.#fence;
    const id = memberIdOf(peer);
    const member = this.isFenced ? undefined : state.members.get(id);
    return {
      clusterId,
      lineage: fence === undefined || fence.toldBy === "" ? state.lineage : fence.lineage,
      isMember: member !== undefined,
      hasStarted: member !== undefined && member.clientUrls.length > 0,
      admittedIndex: state.admissions.get(id) ?? 0,
      voucher: member === undefined ? "" : voucherFor(this.#parts, { peer, clusterId }),
      heldVoucher: this.#vouchers.get(peer) ?? "",
      isRefounded: fence?.isRefounded === true,
    };
  }

  #checkFounding(peer: PeerId, { greeting, history: theirs }: PeerMessage): void {
    if (greeting === undefined || this.isFenced) return;
    if (!showsRefounding(this.#parts, { peer, greeting, theirs, ours: this.stamp })) return;
    this.#raise({ toldBy: peer, lineage: this.lineage, isRefounded: true }).catch(
      this.#parts.failed,
    );
  }

  #greeted(peer: PeerId, greeting: Greeting): void {
    const { clusterId, lineage, isMember, hasStarted, admittedIndex } = greeting;
    // A removed node may have been reused for another cluster, so its lineage is ignored.
    if (this.expects(peer)) this.learn(lineage, peer);
    this.#keepVoucher(peer, greeting);
    const lost = this.#isEmpty ? this.#membership : undefined;
    const isOutdated = lost !== undefined && supersedes(lost.lineage, lineage);
    const isFromBefore = lost?.clusterId === clusterId && admittedIndex <= lost.index;
    this.#admits.set(peer, isMember && !hasStarted && !isOutdated && !isFromBefore);
    if (hasStarted && this.#isBlank && !this.isFenced) this.#hearOfLoss(clusterId);
  }

  #keepVoucher(peer: PeerId, { clusterId, voucher }: Greeting): void {
    const isFellow = clusterId === this.#parts.state.clusterId && this.expects(peer);
    if (isFellow && isVoucher(voucher)) this.#vouchers.set(peer, voucher);
  }

  /** Handles a greeting which shows that this member ran before and has lost its data. */
  #hearOfLoss(clusterId: bigint): void {
    const { state, failed } = this.#parts;
    if (clusterId === state.clusterId) this.#raise(incompleteFence).catch(failed);
    if (!this.#isEmpty || this.#isKnownAsStarted) return;
    this.#isKnownAsStarted = true;
    this.#reportLoss();
  }

  #reportLoss(): void {
    const { refusal } = this;
    if (refusal?.code !== "MEMBER_DATA_LOST" || this.isFenced || this.#hasReportedLoss) return;
    this.#hasReportedLoss = true;
    this.#parts.log.write("error", refusal.message);
  }

  /** Older releases send no stamps or greetings, so another member must confirm admission. */
  #isAdmittedBy(peer: PeerId, { generation }: HistoryStamp): boolean {
    if (generation > 0) return this.#admits.get(peer) === true;
    return this.#isAdmitted || this.refusal?.code !== "MEMBER_DATA_LOST";
  }

  #isOfSameHistory(peer: PeerId, { history: theirs, greeting }: PeerMessage): boolean {
    const ours = this.stamp;
    const isSame = agree(ours.generation, theirs.generation) && agree(ours.keyHash, theirs.keyHash);
    if (isSame) return true;
    if (this.#warned.has(peer)) return false;
    this.#warned.add(peer);
    const isOlder = theirs.generation > 0 && theirs.generation < ours.generation;
    const remedy = otherHistoryRemedy({ isOlder, isRefounded: greeting?.isRefounded === true });
    this.#parts.log.write("warn", "a peer has another history of the cluster", { peer, remedy });
    return false;
  }

  /** A leader's heartbeat commits only what this member has acknowledged. */
  #showsLostEntries(peer: PeerId, { group, raft }: PeerMessage): boolean {
    const { state, group: first } = this.#parts;
    const beyond = ({ type, commit }: PeerMessage["raft"][number]): boolean =>
      type === messageType.heartbeat &&
      commit > Math.max(first.storage.lastIndex(), state.place.index);
    if (group !== 0 || !raft.some(beyond)) return false;
    return this.#isEmpty || state.members.get(memberIdOf(peer)) !== undefined;
  }

  async #raise(fence: Fence): Promise<void> {
    const { disk, log, wire, halt } = this.#parts;
    this.#fence = fence;
    halt();
    log.write("error", fencedError(fence, wire.self).message);
    await saveFence(disk, fence);
    // The second history's index and members would keep this node from rejoining the first.
    const own = fence.isRefounded ? this.#membership : undefined;
    if (own !== undefined) await this.#file?.save({ ...own, index: 0, peerUrls: [] });
    this.#markFenced();
  }
}

/** Zero means unknown and matches any value. */
function agree(one: number, other: number): boolean {
  return one === other || one === 0 || other === 0;
}

function nodeIn(url: string): PeerId {
  return peerFromUrl(url)?.node ?? "";
}
