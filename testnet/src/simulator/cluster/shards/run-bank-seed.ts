/**
 * One seed of bank transfers across three shards, under crashes, partitions, clock skew, moves and
 * compactions. Every snapshot and every watcher's view must conserve the total and belong to one
 * history, each key must be linearizable, and no lock or decision may be left at the end.
 * A restore of one shard loses its halves of transfers, so after one only the last is checked.
 */
import { bytesFromText, createPrng, finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { ShardAction } from "@pyralog/node/federation/replication";
import { violation } from "#checkers";
import { drawFrom } from "../draw-from.ts";
import { ClusterFaults } from "../faults.ts";
import { FederationFaults } from "../replication/federation-faults.ts";
import { Ledger } from "../replication/ledger.ts";
import {
  drawReplicationOptions,
  type FixedReplicationOptions,
  type ReplicationSeedOptions,
} from "../replication/options.ts";
import type { ReplicationSeedResult } from "../replication/run-replication-seed.ts";
import { SimFederation, type Site } from "../replication/sim-federation.ts";
import { Auditor } from "./auditor.ts";
import { Bank } from "./bank.ts";
import { Client } from "./clients.ts";
import { accounts, branches, opening, textOf } from "./observations.ts";

const waitMsMax = 90_000;

export function drawBankOptions(
  seed: number,
  fixed: FixedReplicationOptions = {},
): ReplicationSeedOptions {
  const prng = createPrng(seed ^ 0xba2c);
  const faults = (["partition", "reset", "skew"] as const).filter(() => prng.chance(2, 3));
  const restores = prng.chance(1, 8) ? (["restore"] as const) : [];
  return drawReplicationOptions(seed, { clusters: 3, faults: [...faults, ...restores], ...fixed });
}

export async function runBankSeed(
  options: ReplicationSeedOptions,
  log?: (line: string) => void,
): Promise<ReplicationSeedResult> {
  const bank = new Bank(new SimFederation({ ...options, log }));
  let found: Error | undefined;
  try {
    await bank.federation.world.finish(() => new BankRun(bank, options).play());
  } catch (error) {
    found = error instanceof Error ? error : new Error(String(error));
  }
  return { options, violation: found, counts: bank.seen.counts };
}

class BankRun {
  readonly #bank: Bank;
  readonly #sites: readonly Site[];
  readonly #teller: Client;
  readonly #options: ReplicationSeedOptions;
  readonly #isLossy: boolean;

  constructor(bank: Bank, options: ReplicationSeedOptions) {
    this.#options = options;
    this.#isLossy = options.faults.includes("restore");
    this.#bank = bank;
    this.#sites = bank.federation.sites;
    this.#teller = new Client(bank, "teller");
  }

  async play(): Promise<void> {
    const [bank, options] = [this.#bank, this.#options];
    await this.#open();
    const { seed, cluster, faultyMs } = options;
    const inside = this.#sites.map(
      (site, index) => new ClusterFaults(site, { ...cluster, seed: seed + index }),
    );
    const between = new FederationFaults(bank.federation, { options, ledger: new Ledger() });
    const auditors = [new Auditor(bank), new Auditor(bank)];
    const auditing = auditors.map((auditor) => auditor.work());
    const work = [
      ...[...inside, between].map((faults) => faults.work(() => bank.isOver)),
      ...Array.from({ length: cluster.clients }, (_, at) => new Client(bank, `t${at}`).work()),
      this.#operate(),
    ];
    await bank.sleep(faultyMs);
    bank.isOver = true;
    await Promise.all(work);
    for (const faults of inside) faults.heal();
    await this.#until("a transfer", () => this.#teller.transfer());
    await this.#until("locks and decisions end", () => this.#sites.every(isSettled));
    await this.#until("watchers catch up", async () => {
      const last = await this.#teller.audit();
      if (last === undefined) return false;
      return this.#isLossy || auditors.every(({ text }) => text === textOf(last.view));
    });
    for (const auditor of auditors) auditor.stop();
    await Promise.all(auditing);
    await this.#until("members agree", () => this.#sites.every(isAgreed));
    if (!this.#isLossy) bank.seen.check();
  }

  async #open(): Promise<void> {
    const bank = this.#bank;
    bank.federation.start();
    for (const [index, site] of this.#sites.entries()) {
      if (index === 0) continue;
      await this.#until("a shard joins", () =>
        bank.at((node) => node.replicator.sharding.join("c0").then(() => true), bank.anyNode(site)),
      );
      await this.#until("a shard is added", () => this.#administer("add", { shard: site.name }));
      const moved = { shard: site.name, prefix: bytesFromText(branches[index] ?? "") };
      await this.#until("a first move", () => this.#administer("move", moved));
    }
    for (let attempt = 0; ; attempt++) {
      const name = `opening${attempt}`;
      const values = accounts.map((key) => ({ key, value: `${opening} ${name}` }));
      if (await this.#teller.write({ name, values, view: new Map() })) return;
      if (attempt === 10) throw violation("LIVENESS", { what: "the accounts are opened" });
      await bank.sleep(500);
    }
  }

  /** Moves branches and single accounts, and compacts. */
  async #operate(): Promise<void> {
    const bank = this.#bank;
    const { prng, seen } = bank;
    while (!bank.isOver) {
      await bank.sleep(prng.below(1_500));
      if (this.#isLossy || prng.chance(1, 4)) {
        const compaction = { revision: BigInt(seen.recent(30)[0] ?? 0), physical: false };
        const answer = await bank.at(({ replicator }) => replicator.propose({ compaction }));
        if (answer?.kind === "ok") seen.count("compactions");
        continue;
      }
      const prefix = bytesFromText(drawFrom(prng, prng.chance(3, 4) ? branches : accounts) ?? "");
      const shard = drawFrom(prng, this.#sites)?.name ?? "";
      if (await this.#administer("move", { prefix, shard })) seen.count("moves");
    }
  }

  #administer(action: ShardAction, asked: Partial<etcd.ShardRequest>): Promise<true | undefined> {
    return this.#bank.at(async ({ member, replicator }) => {
      await member.readBarrier();
      await replicator.sharding.administer(action, { ...etcd.shardRequestWire.empty(), ...asked });
      return true as const;
    }, this.#bank.anyNode(this.#sites[0]));
  }

  async #until(what: string, attempt: () => Promise<boolean | undefined> | boolean): Promise<void> {
    const { federation, seen } = this.#bank;
    for (const endMs = federation.world.nowMs + waitMsMax; federation.world.nowMs < endMs;) {
      for (const { failure } of this.#isLossy ? this.#sites : [...this.#sites, seen])
        if (failure !== undefined) throw failure;
      if ((await attempt()) === true) return;
      await this.#bank.sleep(100);
    }
    if (!this.#isLossy) seen.check();
    throw violation("LIVENESS", { what, states: this.#sites.map(described).join("; ") });
  }
}

function isSettled(site: Site): boolean {
  const isIdle = (name: string): boolean => {
    const { shards, replicas } = site.member(name).machine;
    const { prepared, decisions } = shards.commits;
    const isMoving = replicas.routes.shards.state.map.move !== undefined;
    return prepared.size === 0 && decisions.slots.length === 0 && !isMoving;
  };
  return site.running.length === site.names.length && site.running.every(isIdle);
}

function described(site: Site): string {
  const [name] = site.running;
  if (name === undefined) return `${site.name} is down`;
  const { shards, replicas } = site.member(name).machine;
  const { map, unheard } = replicas.routes.shards.state;
  const move = map.move && `move ${map.move.number} from ${map.move.from} to ${map.move.to}`;
  const { prepared, decisions } = shards.commits;
  const commits = `prepared ${prepared.size} decided ${decisions.slots.length}`;
  return `${name}: map ${map.version} ${move ?? ""} ${commits} unheard ${unheard.join()}`;
}

function isAgreed(site: Site): boolean {
  const hashes = site.running.map((name) => {
    const found = finish(site.member(name).machine.hashKv(0n));
    return found.kind === "ok" ? found.value.hash : name;
  });
  return new Set(hashes).size === 1;
}
