/** The bootstrap's side in the cluster's thread: reports the member's view, and changes members. */
import { BroadcastChannel } from "node:worker_threads";
import { etcd } from "@pyralog/chain/codec";
import { Passwords } from "#api/etcd";
import type { ClusterMember } from "#cluster/drivers";
import { memberIdOf, peerFromUrl, peerUrl } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";
import { loadRootPassword, orThrow, type BootstrapConfig } from "#config";
import type { Log } from "#ports";
import { bootstrapLimits } from "./limits.ts";
import type { Change } from "./next-change.ts";
import type { View } from "./status.ts";

/** From the main thread, which gets a `View` back. */
export interface Instruction {
  /** Nodes that have shown the secret at a listed address. */
  readonly trusted: readonly string[];
  /** Keeps the data port closed while a new cluster is not complete. */
  readonly isForming: boolean;
  readonly change: Change | undefined;
}

interface Parts {
  readonly member: ClusterMember;
  readonly log: Log;
  readonly failed: (error: unknown) => void;
}

interface DataPort {
  close(): Promise<void>;
}

// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- our other half sends it
export function openChannel<Message>(
  { address }: BootstrapConfig,
  hear: (message: Message) => void,
): BroadcastChannel {
  const channel = new BroadcastChannel(`pyralog bootstrap ${address}`);
  // oxlint-disable-next-line unicorn/prefer-add-event-listener -- a channel has one listener
  channel.onmessage = ({ data }: { readonly data: Message }) => hear(data);
  return channel;
}

export class MemberAgent {
  readonly #config: BootstrapConfig;
  #trusted: readonly string[] = [];
  #isChanging = false;
  #isReading = false;
  #readMs = Number.NEGATIVE_INFINITY;
  #isOpen = false;

  constructor(config: BootstrapConfig) {
    this.#config = config;
  }

  trusts(node: string): boolean {
    return this.#trusted.includes(node);
  }

  /** Opens the data port only once no client could get past authentication. */
  start(parts: Parts, open: () => Promise<DataPort>): DataPort {
    const { member, failed } = parts;
    let port: Promise<DataPort> | undefined;
    const channel = openChannel(this.#config, ({ trusted, isForming, change }: Instruction) => {
      this.#trusted = trusted;
      const isSecured = this.#config.rootPasswordFile === "" || member.machine.auth.isEnabled;
      const view = this.#view(member);
      channel.postMessage(view);
      if (port === undefined && isSecured && !isForming) {
        port = open();
        port.then(() => (this.#isOpen = true), failed);
      }
      this.#read(member).catch(failed);
      if (!view.isLeader) return;
      if (!isSecured) this.#alone(() => this.#secure(parts)).catch(failed);
      else if (change !== undefined) this.#alone(() => apply(change, parts)).catch(failed);
    });
    return {
      async close() {
        channel.close();
        await (await port)?.close();
      },
    };
  }

  #view(member: ClusterMember): View {
    const { clusterId, memberId } = member.header();
    const { leader, raftAppliedIndex } = member.status();
    const refusal = member.outOfService?.code;
    const isRecent = performance.now() - this.#readMs < bootstrapLimits.statusMsMax;
    return {
      clusterId,
      lineage: member.standing.lineage,
      index: Number(raftAppliedIndex),
      members: member.members().flatMap(({ peerUrls: [url = ""], isLearner }) => {
        const peer = peerFromUrl(url);
        return peer === undefined ? [] : { ...peer, isLearner };
      }),
      isJoining: refusal === "MEMBER_JOINING",
      isLost: refusal === "MEMBER_DATA_LOST",
      isServing: refusal === undefined && isRecent,
      isLeader: leader === memberId,
      isOpen: this.#isOpen,
      isDamaged: member.damage.isFound,
    };
  }

  async #read(member: ClusterMember): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    await unlessRefused(async () => {
      await member.readBarrier();
      this.#readMs = performance.now();
    });
    this.#isReading = false;
  }

  async #alone(work: () => Promise<void>): Promise<void> {
    if (this.#isChanging) return;
    this.#isChanging = true;
    await unlessRefused(work);
    this.#isChanging = false;
  }

  /** A user or role that exists is refused and stays as it is, so this can be repeated. */
  async #secure({ member, log }: Parts): Promise<void> {
    // After a restart, the entry that enabled it may not be replayed yet.
    await member.readBarrier();
    if (member.machine.auth.isEnabled) return;
    const password = orThrow(loadRootPassword(this.#config.rootPasswordFile));
    const hashedPassword = await new Passwords().hash(password);
    const name = "root";
    const user = { ...etcd.authUserAddRequestWire.empty(), name, hashedPassword };
    await member.propose({ authUserAdd: user });
    await member.propose({ authRoleAdd: { name } });
    await member.propose({ authUserGrantRole: { user: name, role: name } });
    const answer = await member.propose({ authEnable: etcd.authEnableRequestWire.empty() });
    if (answer.kind === "ok") log.write("info", "authentication is on");
  }
}

async function apply(change: Change, { member, log }: Parts): Promise<void> {
  const { kind, node, address } = change;
  const [id, peerUrls] = [BigInt(memberIdOf(node)), [peerUrl({ node, address })]];
  if (kind === "lead") return member.moveLeader(id);
  const result = await member.changeMembers({ kind, id, peerUrls, isLearner: true });
  if (result.kind === "refused") throw result.error;
  log.write("info", "changed the members", { change: kind, node, address });
}

/** The next instruction repeats what the cluster refuses now, as during an election. */
async function unlessRefused(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
  }
}
