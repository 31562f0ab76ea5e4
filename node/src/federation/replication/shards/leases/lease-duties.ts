/**
 * A shard's leader deletes the keys of its expired shared leases, and compares its copies with
 * their homes, which may have been restored or removed.
 */
import type { etcd } from "@pyralog/chain/codec";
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
    const { links, server } = this.#given;
    const { parts } = links;
    for (const id of parts.member.machine.leases.expired) {
      if (this.#ending.size >= limits.revocationsMax) return;
      if (this.#ending.has(id) || this.#failed.has(id)) continue;
      this.#ending.add(id);
      const ending = server.end(id).catch((error: unknown) => {
        if (this.#failed.size === 0) this.#roundMs = parts.monotonicMs;
        this.#failed.add(id);
        throw error;
      });
      parts.spawn(ending.finally(() => this.#ending.delete(id)));
    }
    if (parts.monotonicMs - this.#roundMs >= limits.revocationRetryMs) this.#failed.clear();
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
