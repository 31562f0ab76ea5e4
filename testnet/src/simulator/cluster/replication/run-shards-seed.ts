/**
 * One seed of three shards: clients use every node while a prefix, and a range inside it, move from
 * shard to shard and leaders crash. Each key's history must be linearizable, its fields and
 * revisions must be the model's, and the keys must end on one shard.
 */
import { bytesFromText, textFromBytes, type Prng } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import type { ShardAction } from "@pyralog/node/federation/replication";
import { RegisterHistory, violation } from "#checkers";
import { drawFrom } from "../draw-from.ts";
import { KeyModel } from "./key-model.ts";
import { drawReplicationOptions } from "./options.ts";
import { SimFederation, type Site } from "./sim-federation.ts";

const prefix = "/p/";
const keys = ["a", "b", "c", "d"].map((name) => prefix + name);
const whole: Partial<etcd.ShardRequest> = { prefix: bytesFromText(prefix) };
const inner = { span: { key: bytesFromText(`${prefix}b`), end: bytesFromText(`${prefix}d`) } };
const [moves, waitMsMax] = [4, 90_000];

export async function runShardsSeed(options: {
  readonly seed: number;
  readonly members: number;
}): Promise<{ readonly violation: Error | undefined; readonly acknowledged: number }> {
  const { seed, members } = options;
  const run = new ShardsRun(
    new SimFederation(drawReplicationOptions(seed, { members, clusters: 3 })),
  );
  let found: Error | undefined;
  try {
    await run.federation.world.finish(() => run.play());
  } catch (error) {
    found = error instanceof Error ? error : new Error(String(error));
  }
  return { violation: found, acknowledged: run.history.acknowledged };
}

class ShardsRun {
  readonly federation: SimFederation;
  readonly history = new RegisterHistory();
  readonly #prng: Prng;
  readonly #root: Site;
  #written = 0;
  #isOver = false;

  constructor(federation: SimFederation) {
    this.federation = federation;
    this.#prng = federation.world.prng.fork();
    this.#root = federation.site(0);
  }

  async play(): Promise<void> {
    const { sites } = this.federation;
    this.federation.start();
    for (const site of sites.slice(1)) {
      const join = (name: string) =>
        site
          .replicator(name)
          .sharding.join("c0")
          .then(() => true);
      await this.#until("a shard joins", () => this.#at(site, join));
      await this.#administer("add", site);
    }
    const clients = sites.map((site) => this.#work(site));
    const model = new KeyModel(this.federation, `${prefix}model/`);
    model.keepsRevisions = true;
    clients.push(model.work(() => this.#isOver));
    let owner = this.#root;
    for (let move = 0; move < moves; move++) {
      const target = this.federation.site((sites.indexOf(owner) + 1 + this.#prng.below(2)) % 3);
      const victim = drawFrom(this.#prng, [owner, target, this.#root]) ?? owner;
      // The prefix then has two sources.
      if (move === 2)
        await this.#administer("move", { name: `c${this.#prng.below(3)}`, keys: inner });
      await Promise.all([this.#administer("move", target), move % 2 === 1 && this.#crash(victim)]);
      owner = target;
      await owner.sleep(500);
      this.history.check();
    }
    this.#isOver = true;
    await Promise.all(clients);
    for (const key of keys) await this.#until("a last read", () => this.#use(owner, { key }));
    this.history.check();
    const isClean = (): boolean => sites.every((site) => site === owner || !hasKeys(site));
    await this.#until("old copies are dropped", () => Promise.resolve(isClean()));
  }

  async #crash(site: Site): Promise<void> {
    await site.sleep(this.#prng.below(800));
    const leader = site.running.find((name) => isLeader(site.member(name)));
    if (leader === undefined) return;
    site.crash(leader, "kill");
    await site.sleep(500 + this.#prng.below(3_000));
    site.start(leader);
  }

  #administer(
    action: ShardAction,
    { name: shard, keys: moved = whole }: Pick<Site, "name"> & { readonly keys?: typeof whole },
  ): Promise<void> {
    const request = { ...etcd.shardRequestWire.empty(), shard, ...moved };
    const ask = async (name: string, member: ClusterMember): Promise<boolean> => {
      const { sharding } = this.#root.replicator(name);
      await member.readBarrier();
      return sharding.administer(action, request).then(() => true);
    };
    return this.#until(action, () => this.#at(this.#root, ask));
  }

  async #work(site: Site): Promise<void> {
    while (!this.#isOver) {
      const key = keys[this.#prng.below(keys.length)] ?? prefix;
      const value = this.#prng.chance(1, 2) ? `v${++this.#written}` : undefined;
      await this.#use(site, { key, value });
      await site.sleep(5 + this.#prng.below(20));
    }
  }

  #use(site: Site, operation: Parameters<RegisterHistory["record"]>[0]): Promise<boolean> {
    const [key, { value }] = [bytesFromText(operation.key), operation];
    const ask = async (name: string, member: ClusterMember): Promise<string | undefined> => {
      const replicator = site.replicator(name);
      if (value !== undefined) {
        const put = { ...etcd.putRequestWire.empty(), key, value: bytesFromText(value) };
        return (await replicator.propose({ put })).kind === "ok" ? "" : undefined;
      }
      const range = { ...etcd.rangeRequestWire.empty(), key };
      await member.readBarrier({ range });
      const remote = await replicator.read({ range }, () => etcd.responseHeaderWire.empty());
      if (remote === undefined && replicator.isRemote({ range })) return undefined;
      const kv = remote
        ? etcd.rangeResponseWire.decode(remote).kvs[0]
        : member.machine.first(range);
      return kv === undefined ? "" : textFromBytes(kv.value);
    };
    return this.history.record(operation, () => this.#at(site, ask));
  }

  async #at<Value>(
    site: Site,
    work: (name: string, member: ClusterMember) => Promise<Value>,
  ): Promise<Value | undefined> {
    const name = site.running[this.#prng.below(Math.max(1, site.running.length))];
    return name === undefined ? undefined : site.attempt(name, (member) => work(name, member));
  }

  async #until(what: string, attempt: () => Promise<boolean | undefined>): Promise<void> {
    const { world } = this.federation;
    for (const endMs = world.nowMs + waitMsMax; world.nowMs < endMs;) {
      for (const { failure } of this.federation.sites) if (failure !== undefined) throw failure;
      if ((await attempt()) === true) return;
      await this.#root.sleep(100);
    }
    this.history.check();
    throw violation("LIVENESS", { what });
  }
}

const everything = {
  ...etcd.rangeRequestWire.empty(),
  key: Uint8Array.of(0),
  rangeEnd: Uint8Array.of(0),
};

function isLeader(member: ClusterMember): boolean {
  return member.status().leader === member.header().memberId;
}

function hasKeys(site: Site): boolean {
  return site.running.some((name) => site.member(name).machine.first(everything) !== undefined);
}
