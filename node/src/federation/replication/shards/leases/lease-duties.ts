/**
 * A shard's leader deletes the keys of its expired shared leases, and compares its copies with
 * their homes, which may have been restored or removed.
 */
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import {
  leaseCommandWire,
  sharedLeaseLimits as limits,
  type LeaseCommand,
  type LeaseRecord,
} from "#cluster/shards";
import { attempted } from "../commit/ask.ts";
import type { Homes } from "./homes.ts";
import { attach, type LeaseParts } from "./lease-commits.ts";
import type { LeaseServer } from "./lease-server.ts";

interface DutyParts extends LeaseParts {
  readonly homes: Homes;
  readonly server: LeaseServer;
}

export class LeaseDuties {
  readonly #given: DutyParts;
  readonly #ending = new Set<bigint>();
  /** Leases whose revocation has failed in this round, so that the others get their turn. */
  readonly #failed = new Set<bigint>();
  /** By unreachable shard: the one lease whose revocation tries it, while its others wait. */
  readonly #probes = new Map<string, bigint>();
  #roundMs = 0;
  #audit = { atMs: 0, shards: 0, isRunning: false };

  constructor(given: DutyParts) {
    this.#given = given;
  }

  /** Called on every tick of a unified shard's leader. */
  lead(): void {
    const { parts, shards } = this.#given.links;
    this.#endExpired();
    const { length } = shards.state.map.shards;
    const { atMs, isRunning } = this.#audit;
    const isDue = parts.monotonicMs - atMs >= limits.auditMs || length !== this.#audit.shards;
    if (isRunning || !isDue || parts.member.machine.leases.copies.size === 0) return;
    this.#audit = { atMs: parts.monotonicMs, shards: length, isRunning: true };
    parts.spawn(this.#auditAll().finally(() => (this.#audit.isRunning = false)));
  }

  #endExpired(): void {
    const { parts } = this.#given.links;
    const { leases } = parts.member.machine;
    for (const id of leases.expired) {
      if (this.#ending.size >= limits.revocationsMax) return;
      if (this.#ending.has(id) || this.#failed.has(id)) continue;
      const guests = leases.get(id)?.sharing?.guests ?? [];
      const probed = guests.filter((guest) => this.#probes.has(guest));
      if (probed.some((guest) => this.#ending.has(this.#probes.get(guest) ?? 0n))) continue;
      for (const guest of probed) this.#probes.set(guest, id);
      parts.spawn(this.#end(id, guests));
    }
    if (parts.monotonicMs - this.#roundMs >= limits.revocationRetryMs) this.#failed.clear();
  }

  async #end(id: bigint, guests: readonly string[]): Promise<void> {
    const { links, server } = this.#given;
    this.#ending.add(id);
    try {
      await server.end(id);
      for (const guest of guests) this.#probes.delete(guest);
    } catch (error) {
      if (this.#failed.size === 0) this.#roundMs = links.parts.monotonicMs;
      this.#failed.add(id);
      const isUnreachable = error instanceof ClusterError && error.code === "REPLICA_UNREACHABLE";
      const silent = guests.find(
        (one) => isUnreachable && links.shards.get(one)?.name === error.detail,
      );
      if (silent !== undefined && !this.#probes.has(silent)) this.#probes.set(silent, id);
      throw error;
    } finally {
      this.#ending.delete(id);
    }
  }

  async #auditAll(): Promise<void> {
    const { parts } = this.#given.links;
    const { leases, shards } = parts.member.machine;
    const ids = [...leases.copies];
    const unreachable = new Set<string>();
    for (let at = 0; at < ids.length && parts.isLeader; at += limits.batchMax) {
      const batch = ids.slice(at, at + limits.batchMax);
      const copies = batch.flatMap(
        (id) => (leases.copies.has(id) && shards.leases.recordOf(id)) || [],
      );
      const audits = [...Map.groupBy(copies, ({ home }) => home)].map(async ([home, own]) => {
        if (unreachable.has(home)) return;
        const isDone = await attempted(this.#auditAt(home, own).then(() => true));
        if (isDone !== true) unreachable.add(home);
        // Nobody can renew a removed shard's lease until the root has it.
        if (isDone !== true && this.#given.links.shards.get(home) === undefined)
          this.#audit.shards = 0;
      });
      await Promise.all(audits);
    }
  }

  async #auditAt(home: string, copies: readonly LeaseRecord[]): Promise<unknown> {
    const { shards } = this.#given.links;
    const { self: guest, map } = shards.state;
    const shard = shards.get(home);
    if (shard !== undefined) return this.#compare(shard, copies);
    if (shards.isRoot) return this.#command({ adopted: copies });
    const root = map.shards[0]?.id ?? "";
    return attach(this.#given, { home: root, guest, leases: copies, isAdoption: true });
  }

  async #compare(home: etcd.Shard, copies: readonly LeaseRecord[]): Promise<void> {
    const { links, homes } = this.#given;
    const { self: guest } = links.shards.state;
    const records = await homes.recordsAt(
      home,
      copies.map(({ id }) => id),
    );
    const known = new Set(records.map(({ id }) => id));
    const dropped = copies.filter(({ id }) => !known.has(id));
    if (dropped.length > 0) await this.#command({ dropped });
    const leases = records.filter((one) => one.home === home.id && !one.guests.includes(guest));
    if (leases.length > 0)
      await attach(this.#given, { home: home.id, guest, leases, isAdoption: false });
  }

  #command(command: Partial<LeaseCommand>): Promise<unknown> {
    const body = leaseCommandWire.encode({ ...leaseCommandWire.empty(), ...command });
    return this.#given.links.command("leases", body);
  }
}
