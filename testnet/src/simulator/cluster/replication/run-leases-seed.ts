/**
 * One seed of leases on three shards, whose leaders crash, whose links break and whose keys move.
 * No key may outlive its lease or be lost early, and a lease's keys must go at one revision.
 */
import { bytesFromText, textFromBytes, type Prng } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import type { Replicator, ShardAction } from "@pyralog/node/federation/replication";
import { violation } from "#checkers";
import { drawFrom } from "../draw-from.ts";
import { drawReplicationOptions } from "./options.ts";
import { SimFederation, type Site } from "./sim-federation.ts";

const prefixes = ["/a/", "/b/", "/c/"];
const [clients, faults, waitMsMax] = [4, 6, 90_000];

interface Held {
  readonly id: bigint;
  readonly ttlMs: number;
  /** Each key that was put, and whether that was acknowledged. */
  readonly keys: Map<string, boolean>;
  /** It may not end before this time, unless it is revoked. */
  safeUntilMs: number;
  revokedAtMs: number;
}

export async function runLeasesSeed(options: {
  readonly seed: number;
  readonly members: number;
}): Promise<{ readonly violation: Error | undefined; readonly shared: number }> {
  const run = new LeasesRun(options);
  try {
    return { shared: await run.federation.world.finish(() => run.play()), violation: undefined };
  } catch (error) {
    return { shared: 0, violation: error instanceof Error ? error : new Error(String(error)) };
  }
}

class LeasesRun {
  readonly federation: SimFederation;
  readonly #prng: Prng;
  readonly #held: Held[] = [];
  /** When any member first applied the end of each lease. */
  readonly #endedAtMs = new Map<bigint, number>();
  #count = 0;
  #isOver = false;

  constructor({ seed, members }: { readonly seed: number; readonly members: number }) {
    const opened = ({ machine: { leases } }: ClusterMember): void =>
      void leases.observe((id) => {
        const isFirstEnd = leases.get(id) === undefined && !this.#endedAtMs.has(id);
        if (isFirstEnd) this.#endedAtMs.set(id, this.#nowMs);
      });
    const options = drawReplicationOptions(seed, { members, clusters: prefixes.length });
    this.federation = new SimFederation({ ...options, opened });
    this.#prng = this.federation.world.prng.fork();
  }

  /** Resolves with the number of leases that had keys on several prefixes. */
  async play(): Promise<number> {
    const { sites } = this.federation;
    this.federation.start();
    for (const [index, site] of [...sites.entries()].slice(1)) {
      await this.#until("a join", () => this.#at(site, (one) => one.sharding.join("c0").then(yes)));
      await this.#administer("add", { site, prefix: "" });
      await this.#administer("move", { site, prefix: prefixes[index] ?? "" });
    }
    const working = Array.from({ length: clients }, () => this.#work());
    const disturbing = async (): Promise<void> => {
      for (let count = 0; count < faults; count++) {
        const move = { site: this.#site, prefix: drawFrom(this.#prng, prefixes) ?? "" };
        await Promise.all([this.#fault(), count % 2 === 1 && this.#administer("move", move)]);
      }
      this.#isOver = true;
    };
    await Promise.all([...working, disturbing()]);
    await this.#until("all leases end", () => Promise.resolve(sites.every(hasNoLeases)));
    const events = await this.#history();
    return this.#held.filter((held) => this.#check(held, events) > 1).length;
  }

  get #nowMs(): number {
    return this.federation.world.nowMs;
  }

  get #site(): Site {
    return this.federation.site(this.#prng.below(prefixes.length));
  }

  async #fault(): Promise<void> {
    const site = this.#site;
    const lastsMs = 200 + this.#prng.below(4_000);
    await site.sleep(this.#prng.below(1_500));
    const leader = site.running.find((name) => isLeader(site.member(name)));
    const isCrash = leader !== undefined && this.#prng.chance(1, 2);
    if (isCrash) site.crash(leader, "kill");
    else this.federation.network.cut((one) => one === site.name);
    await site.sleep(lastsMs);
    if (isCrash) site.start(leader);
    else this.federation.network.heal();
  }

  async #work(): Promise<void> {
    while (!this.#isOver) {
      const startMs = this.#nowMs;
      const id = this.#prng.chance(1, 4) ? BigInt(++this.#count) : 0n;
      const ttl = 2 + this.#prng.below(3);
      const granted = await this.#propose({ leaseGrant: { id, ttl: BigInt(ttl) } });
      await this.#site.sleep(20);
      if (granted?.kind !== "leaseGrant") continue;
      const ttlMs = 1000 * ttl;
      const times = { ttlMs, safeUntilMs: startMs + ttlMs, revokedAtMs: Number.POSITIVE_INFINITY };
      const held: Held = { id: granted.response.id, keys: new Map(), ...times };
      this.#held.push(held);
      await this.#use(held);
    }
  }

  /** Its last puts race with its revocation, or with its expiry. */
  async #use(held: Held): Promise<void> {
    const { id } = held;
    for (let steps = 1 + this.#prng.below(4); steps > 0; steps--) {
      await Promise.all([this.#put(held), this.#put(held), this.#renew(held)]);
      await this.#site.sleep(this.#prng.below(600));
    }
    const isRevoked = this.#prng.chance(2, 3);
    if (!isRevoked) await this.#site.sleep(held.ttlMs + this.#prng.below(600) - 300);
    const revoke = async (): Promise<void> => {
      await this.#site.sleep(this.#prng.below(100));
      held.revokedAtMs = this.#nowMs;
      if (await this.#propose({ leaseRevoke: { id } })) await this.#assertGone(held);
    };
    await Promise.all([this.#put(held), this.#put(held), isRevoked ? revoke() : this.#renew(held)]);
  }

  async #put({ id: lease, keys }: Held): Promise<void> {
    const key = `${drawFrom(this.#prng, prefixes)}${++this.#count}`;
    keys.set(key, false);
    const put = { ...etcd.putRequestWire.empty(), key: bytesFromText(key), lease };
    keys.set(key, (await this.#propose({ put })) !== undefined);
  }

  async #renew(held: Held): Promise<void> {
    const startMs = this.#nowMs;
    const ttl = await this.#at(this.#site, (one) => one.sharding.leases.keepAlive(held.id));
    if (ttl === undefined) return;
    if (ttl > 0n) held.safeUntilMs = Math.max(held.safeUntilMs, startMs + held.ttlMs);
    else await this.#assertGone(held);
  }

  async #assertGone({ id, keys }: Held): Promise<void> {
    const reads = [...keys.keys()].map(async (key) => {
      const range = { ...etcd.rangeRequestWire.empty(), key: bytesFromText(key) };
      const response = await this.#at(this.#site, (one) =>
        one.read({ range }, () => etcd.responseHeaderWire.empty()),
      );
      if (response === undefined || etcd.rangeResponseWire.decode(response).count === 0n) return;
      throw violation("LEASE", { what: "a key is read after its lease's end", id, key });
    });
    await Promise.all(reads);
  }

  /** By key: the revisions of its put and its deletion, from the shard that owns it now. */
  async #history(): Promise<ReadonlyMap<string, readonly bigint[]>> {
    const revisions = new Map<string, bigint[]>();
    const read = async (site: Site, member: ClusterMember): Promise<boolean> => {
      await member.readBarrier();
      const { machine } = member;
      for (const from of prefixes) {
        if (!machine.replicas.routes.shards.owns({ from, to: `${from}\0` })) continue;
        const keys = { key: bytesFromText(from), rangeEnd: bytesFromText(`${from}~`) };
        const request = { ...etcd.watchCreateRequestWire.empty(), ...keys, startRevision: 1n };
        const watcher = machine.watch(request, () => undefined);
        for (
          let batch = watcher.take(1 << 20);
          batch?.kind === "events";
          batch = watcher.take(1 << 20)
        ) {
          for (const kv of batch.events.flatMap((event) => event.kv ?? [])) {
            const key = textFromBytes(kv.key);
            revisions.set(key, [...(revisions.get(key) ?? []), kv.modRevision]);
          }
        }
      }
      return site.failure === undefined;
    };
    for (const site of this.federation.sites) {
      await this.#until("a history", () => this.#at(site, (_, member) => read(site, member)));
    }
    return revisions;
  }

  /** Returns the number of prefixes that had its keys. */
  #check(held: Held, events: ReadonlyMap<string, readonly bigint[]>): number {
    const { id, keys, safeUntilMs, revokedAtMs } = held;
    const fail = (what: string): Error => violation("LEASE", { what, id });
    const endedAtMs = this.#endedAtMs.get(id) ?? Number.POSITIVE_INFINITY;
    if (endedAtMs < Math.min(safeUntilMs, revokedAtMs)) throw fail("it ended early");
    const written = [...keys].filter(([key, isAcknowledged]) => isAcknowledged || events.has(key));
    const ends = new Set(written.map(([key]) => events.get(key)?.[1]));
    if (ends.has(undefined)) throw fail("a key is missing, or was never deleted");
    if (ends.size > 1) throw fail("its keys went at several revisions");
    return new Set(written.map(([key]) => key.slice(0, 3))).size;
  }

  async #propose(request: Parameters<Replicator["propose"]>[0]): Promise<Proposed | undefined> {
    const answer = await this.#at(this.#site, (one) => one.propose(request));
    return answer?.kind === "ok" ? answer.value : undefined;
  }

  #administer(
    action: ShardAction,
    { site, prefix }: { site: Site; prefix: string },
  ): Promise<void> {
    const asked = {
      ...etcd.shardRequestWire.empty(),
      shard: site.name,
      prefix: bytesFromText(prefix),
    };
    return this.#until(action, () =>
      this.#at(this.federation.site(0), async ({ sharding }, member) => {
        await member.readBarrier();
        return sharding.administer(action, asked).then(yes);
      }),
    );
  }

  async #at<Value>(
    site: Site,
    work: (replicator: Replicator, member: ClusterMember) => Promise<Value>,
  ): Promise<Value | undefined> {
    const name = drawFrom(this.#prng, site.running);
    if (name === undefined) return undefined;
    return site.attempt(name, (member) => work(site.replicator(name), member));
  }

  async #until(what: string, attempt: () => Promise<boolean | undefined>): Promise<void> {
    for (const endMs = this.#nowMs + waitMsMax; this.#nowMs < endMs;) {
      for (const { failure } of this.federation.sites) if (failure !== undefined) throw failure;
      if ((await attempt()) === true) return;
      await this.federation.site(0).sleep(100);
    }
    throw violation("LIVENESS", { what });
  }
}

type Proposed = Extract<Awaited<ReturnType<Replicator["propose"]>>, { kind: "ok" }>["value"];

const yes = (): boolean => true;

function isLeader(member: ClusterMember): boolean {
  return member.status().leader === member.header().memberId;
}

function hasNoLeases(site: Site): boolean {
  const { names, running } = site;
  const isEmpty = (name: string): boolean => site.member(name).machine.leases.size === 0;
  return running.length === names.length && running.every(isEmpty);
}
