/** The address book as operators see it: one row per cluster, with fresh round-trip times. */
import { emptyBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { LinkError, type NodeAddress, type Timers } from "#ports";
import type { Discovery } from "./discovery.ts";
import type { Entry } from "./machine/address-book.ts";
import { discoveryLimits as limits } from "./machine/limits.ts";

export class Directory {
  readonly #discovery: Discovery;
  readonly #timers: Timers;
  #probing: Promise<void> | undefined;

  constructor(parts: { readonly discovery: Discovery; readonly timers: Timers }) {
    this.#discovery = parts.discovery;
    this.#timers = parts.timers;
  }

  async list(): Promise<readonly etcd.KnownCluster[]> {
    const sinceMs = this.#discovery.nowMs - limits.probeMs / 2;
    this.#probing ??= this.#probe(sinceMs).finally(() => (this.#probing = undefined));
    await this.#probing;
    const clusters = Map.groupBy(this.#listed(), ({ record }) => record.cluster);
    return [...clusters.keys()]
      .map((id) => this.#rowOf(id))
      .toSorted((one, other) => (one.name + one.id < other.name + other.id ? -1 : 1));
  }

  /** The cluster of the node at this address. @throws LinkError */
  async meet(seed: NodeAddress): Promise<etcd.KnownCluster> {
    const { book, own } = this.#discovery;
    const reason = seed.node === own.node ? undefined : await this.#discovery.contact(seed);
    const cluster = book.get(seed.node)?.record.cluster ?? "";
    if (reason === undefined && cluster !== "") return this.#rowOf(cluster);
    const why = reason ?? "it names no cluster; check that it has a leader, and both clocks";
    const message = `${seed.node}@${seed.address} cannot be used: ${why}`;
    throw new LinkError({ code: "CLUSTER_UNREACHABLE", message });
  }

  #listed(): readonly Entry[] {
    const { book, nowMs } = this.#discovery;
    return book.entries.filter(
      ({ record, standing }) =>
        record.cluster !== "" && (standing === "partner" || record.expiresMs > nowMs),
    );
  }

  /** Contacts the nodes that were tried longest ago. One that is too slow counts as failed. */
  async #probe(sinceMs: number): Promise<void> {
    const discovery = this.#discovery;
    const stale = this.#listed()
      .filter(({ record, triedMs }) => record.node !== discovery.own.node && triedMs < sinceMs)
      .toSorted((one, other) => one.triedMs - other.triedMs)
      .slice(0, limits.probesMax);
    const pending = new Set(stale.map(({ record }) => record));
    const contacts = [...pending].map(async (record) => {
      await discovery.contact(record);
      pending.delete(record);
    });
    const late = Promise.withResolvers<void>();
    const cancel = this.#timers.after(limits.probeMs, late.resolve);
    await Promise.race([Promise.all(contacts), late.promise]).finally(cancel);
    for (const { node } of pending) discovery.book.failed(node, discovery.nowMs);
  }

  #rowOf(id: string): etcd.KnownCluster {
    const { book, own } = this.#discovery;
    const members = book.membersOf(id);
    const isSelf = id === own.cluster;
    const { name, region, chainId, agent } = (isSelf ? own : members[0]?.record) ?? own;
    const nodes = members.map(({ record, failures, roundTripMs }) => {
      const isOwn = record.node === own.node;
      const isReachable = isOwn || (failures === 0 && roundTripMs !== undefined);
      const roundTripUs = isReachable ? Math.round(1000 * (roundTripMs ?? 0)) : 0;
      return { id: record.node, address: record.address, isReachable, roundTripUs };
    });
    return { id, name, region, chainId, agent: chainId === "" ? emptyBytes : agent, isSelf, nodes };
  }
}
