/** Backups of shards hold one revision, while transactions span them and a prefix moves. */
import assert from "node:assert/strict";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { drawReplicationOptions } from "@pyralog/testnet/simulator";
import fc from "fast-check";
import { describe, it } from "mocha";
import { loadCatalog, planRestore, replay, Shipper } from "#backup";
import { assignedTo } from "#cluster/replicas";
import {
  SimFederation,
  type Site,
} from "../../../testnet/src/simulator/cluster/replication/sim-federation.ts";
import { putInside } from "../cluster/mvcc/a-cluster.ts";
import { assertAudited, portOfMember, storyOf } from "../cluster/history/a-log.ts";
import { ABackup, recordsOf } from "./a-backup.ts";

const prefixes = ["/a/", "/b/", "/c/"];
const config = { recipients: [], intervalMs: 300, snapshotIntervalMs: 1e8, retentionMs: 1e8 };
const nameOf = ({ names }: Site) => defined(names[0], "a member");

class Shards {
  readonly federation: SimFederation;
  /** Each acknowledged transaction wrote its value to the writer's key under every prefix. */
  readonly written: { writer: number; value: number; revision: number }[] = [];
  isOver = false;

  constructor(seed: number) {
    this.federation = new SimFederation(drawReplicationOptions(seed, { members: 1, clusters: 3 }));
  }

  replicator(index: number) {
    const site = this.federation.site(index);
    return site.replicator(nameOf(site));
  }

  async start(): Promise<void> {
    this.federation.start();
    await this.federation.site(0).sleep(5_000);
    for (const index of [1, 2]) {
      await this.replicator(index).sharding.join("c0");
      await this.ask("add", { shard: `c${index}` });
    }
    for (const index of [1, 2]) await this.move(index, `c${index}`);
  }

  ask(action: "add" | "move", asked: Partial<etcd.ShardRequest>) {
    const request = { ...etcd.shardRequestWire.empty(), ...asked };
    return this.replicator(0).sharding.administer(action, request);
  }

  move(prefix: number, shard: string) {
    return this.ask("move", { shard, prefix: bytesFromText(prefixes[prefix] ?? "") });
  }

  async write(writer: number): Promise<void> {
    for (let value = 1; !this.isOver; value++) {
      const success = prefixes.map((prefix) => putInside(`${prefix}${writer}=${value}`));
      const txn = { compare: [], success, failure: [] };
      const answer = await this.replicator(writer).propose({ txn });
      if (answer.kind === "refused") throw answer.error;
      this.written.push({ writer, value, revision: answer.value.revision });
    }
  }

  /** Runs the work beside three writers. */
  async during<Value>(work: () => Promise<Value>): Promise<Value> {
    const writers = [0, 1, 2].map((writer) => this.write(writer));
    await this.federation.site(0).sleep(1_000);
    const value = await work();
    this.isOver = true;
    await Promise.all(writers);
    return value;
  }

  recordsAt(revision: number): readonly string[] {
    const before = this.written.filter((one) => one.revision <= revision);
    const values = new Map(before.map(({ writer, value }) => [writer, value]));
    return prefixes
      .flatMap((prefix) => [...values].map(([writer, value]) => `${prefix}${writer}=${value}`))
      .toSorted();
  }

  async snapshot(index: number): Promise<readonly Uint8Array[]> {
    return Array.fromAsync(this.replicator(index).snapshotOfAllShards(), (piece) => piece.slice());
  }

  /** Restores the file in the root's place. */
  async restore(file: readonly Uint8Array[]) {
    await this.federation.restore(0, file);
    const site = this.federation.site(0);
    await site.sleep(5_000);
    return site.member(nameOf(site)).machine;
  }
}

function played(test: (shards: Shards) => Promise<void>) {
  return async (seed: number) => {
    const shards = new Shards(seed);
    await shards.federation.world.finish(async () => {
      await shards.start();
      await test(shards);
    });
  };
}

const everything = {
  ...etcd.rangeRequestWire.empty(),
  key: Uint8Array.of(0),
  rangeEnd: Uint8Array.of(0),
};

describe("a snapshot of all shards", () => {
  it("restores as one cluster with every acknowledged write, and its history", () => {
    const test = played(async (shards) => {
      const { prng } = shards.federation.world;
      const { file, acknowledged } = await shards.during(async () => {
        const moving = shards.move(1, prng.chance(1, 2) ? "c0" : "c2");
        await shards.federation.site(0).sleep(prng.below(1_500));
        const before = Math.max(...shards.written.map(({ revision }) => revision));
        const taken = await shards.snapshot(prng.below(3));
        await moving;
        return { file: taken, acknowledged: before };
      });
      const machine = await shards.restore(file);
      assert.equal(machine.replicas.routes.shards.isSharded, false);
      const { kvs } = machine.range(everything).value;
      const last = Math.max(...kvs.map(({ modRevision }) => Number(modRevision)));
      assert.ok(last >= acknowledged);
      assert.deepEqual(recordsOf(machine), shards.recordsAt(last));
      const watch = { ...etcd.watchCreateRequestWire.empty(), ...everything, startRevision: 1n };
      const [watcher, events] = [machine.watch(watch, () => {}), []];
      for (let batch; (batch = watcher.take(1e9));) events.push(...batch.events);
      const revisions = shards.written.map(({ revision }) => revision).filter((one) => one <= last);
      assert.deepEqual(
        events.map(({ kv }) => Number(kv.modRevision)),
        revisions.toSorted((one, other) => one - other).flatMap((one) => [one, one, one]),
      );
    });
    return fc.assert(fc.asyncProperty(fc.nat(), test), { numRuns: 3 });
  });

  it("keeps leases with their keys, and builds indexes again", () =>
    played(async (shards) => {
      const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("/b/1"), lease: 7n };
      await shards.replicator(1).propose({ leaseGrant: { id: 7n, ttl: 600n } });
      await shards.replicator(1).propose({ put: { ...put, value: bytesFromText('{"n":1}') } });
      const index = { prefix: bytesFromText("/b/"), column: "n", type: "integer" };
      const columns = [{ ...etcd.tableColumnWire.empty(), name: "n", type: "integer" }];
      const indexes = [{ ...etcd.tableIndexWire.empty(), column: "n" }];
      const after = { name: "b", prefix: index.prefix, isStrict: false, columns, indexes };
      await shards.replicator(0).tables.change({ before: undefined, after });
      const machine = await shards.restore(await shards.snapshot(2));
      const { state, keysTotal, bytes } = machine.tables.indexes.statusOf(index);
      assert.deepEqual([state, keysTotal, bytes > 0], ["ready", 1, true]);
      assert.equal(machine.leases.get(7n)?.ttl, 600);
      assert.deepEqual([...machine.leases.keysOf(7n)], ["/b/1"]);
    })(1));

  it("keeps the history logs whole, and logs the later writes that it lacks", () =>
    played(async (shards) => {
      const { history } = shards.replicator(0).sharding;
      for (const prefix of prefixes)
        await history.call({ enable: { prefix: bytesFromText(prefix) } });
      const { logs, file } = await shards.during(async () => {
        const listed = await history.call({});
        return { logs: listed.logs, file: await shards.snapshot(1) };
      });
      await shards.restore(file);
      const site = shards.federation.site(0);
      const port = portOfMember(site.member(nameOf(site)));
      for (const log of logs) await assertAudited(port, { prefix: log.prefix, heads: [log] });
      const keys = prefixes.flatMap((prefix) => [0, 1, 2].map((writer) => prefix + writer));
      const stories = await Promise.all(keys.map((key) => storyOf(port, key)));
      assert.match(stories.flat().join("\n"), /by restore$/m);
    })(1));

  it("names a shard that cannot be reached", () =>
    played(async (shards) => {
      const site = shards.federation.site(2);
      site.crash(nameOf(site), "kill");
      await assert.rejects(shards.snapshot(0), { code: "REPLICA_UNREACHABLE", message: /c2/ });
    })(1));
});

/** Resolves with a function that replays every shard to a revision. */
async function shipped({ federation: { world, sites } }: Shards) {
  const stores = sites.map((site) => {
    const store = new ABackup({ size: 1 }).store();
    const { source } = site.member(nameOf(site));
    const ports = world.boot(`shipper ${site.name}`);
    void new Shipper({ ...ports, source, store, config, limits: {} });
    return store;
  });
  await sites[0].sleep(2_000);
  let replays = 0;
  return async (revision: number) => {
    const machines = [];
    for (const store of stores) {
      const target = { kind: "revision", revision };
      const plan = planRestore(await loadCatalog(store), { url: "bucket", target });
      const ports = world.boot(`replay ${replays++}`);
      const parts = { ...ports, store, decrypt: (chunks) => chunks, table: ports.table("t") };
      const replayed = await replay(plan, parts);
      assert.equal(replayed.revision, revision);
      assert.equal(replayed.state.machine.shards.commits.prepared.size, 0);
      machines.push(replayed.state.machine);
    }
    return machines;
  };
}

describe("the continuous backups of shards", () => {
  it("restore to any common revision without a torn transaction", () => {
    const test = played(async (shards) => {
      const { world, sites } = shards.federation;
      const replayTo = await shipped(shards);
      await shards.during(() => sites[0].sleep(1_000));
      await sites[0].sleep(5_000);
      for (let round = 0; round < 4; round++) {
        const { revision: near } = shards.written[world.prng.below(shards.written.length - 1)];
        const revision = near - world.prng.below(2);
        const machines = await replayTo(revision);
        assert.deepEqual(
          machines.flatMap((machine) => recordsOf(machine)),
          shards.recordsAt(revision),
        );
      }
    });
    return fc.assert(fc.asyncProperty(fc.nat(), test), { numRuns: 2 });
  });

  for (const isBusy of [false, true]) {
    it(`have a moved range at every revision, if its target is ${isBusy ? "busy" : "idle"}`, () =>
      played(async (shards) => {
        const { sites } = shards.federation;
        const replayTo = await shipped(shards);
        const put = (index, record) =>
          shards.replicator(index).propose({ put: putInside(record).requestPut });
        await put(1, "/b/1=1");
        // The revisions at which any shard learns that the move has ended.
        const ends = sites.map(async (site) => {
          const { machine } = site.member(nameOf(site));
          const { shards: own } = machine.replicas.routes;
          while (own.state.map.move === undefined) await site.sleep(1);
          let before = machine.revision;
          for (; own.state.map.move !== undefined; await site.sleep(1)) before = machine.revision;
          return [before, machine.revision];
        });
        const moved = shards.move(1, "c2").then(() => (shards.isOver = true));
        shards.isOver = !isBusy;
        while (!shards.isOver) await put(2, "/c/1=1");
        await moved;
        await put(0, "/a/1=1");
        await sites[0].sleep(5_000);
        for (const revision of new Set((await Promise.all(ends)).flat())) {
          const machines = await replayTo(revision);
          const all = machines.map(({ replicas }) => replicas.routes.shards);
          const isEnded = all.some(
            ({ state: { map } }) => assignedTo(map, "/b/") === all[2].self.id,
          );
          const holder = isEnded || all[2].owns({ from: "/b/", to: "/b0" }) ? 2 : 1;
          assert.ok(all[holder].owns({ from: "/b/", to: "/b0" }) || holder === 1, `${revision}`);
          assert.ok(recordsOf(machines[holder]).includes("/b/1=1"));
        }
      })(1));
  }
});
