import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { linkLimits } from "../../../../src/federation/replication/limits.ts";
import { eventsOf, federated, keyOf, putOf } from "../a-federation.ts";
import { administer, keysOf, threeShards } from "../commit/three-shards.ts";

const written = async (site, record) => `${record}@${(await site.put(record)).header.revision}`;
const move = (site, [name, shard]) =>
  administer(site, { action: "move", shard, prefix: keyOf(name) });

describe("a watch across shards", () => {
  it(
    "leaves room for forwarded writes, however many there are",
    threeShards(async ({ c0, sleep, until }) => {
      const { links, reads } = c0.replicator.sharding;
      const shard = links.shards.get("id-c1");
      const taken = Array.from({ length: linkLimits.pollsPerStream }, () => links.takeLane(shard));
      const [open, opened] = [c0.network.open.bind(c0.network), []];
      c0.network.open = (id) => {
        opened.push(id);
        return open(id);
      };
      const request = { ...etcd.watchCreateRequestWire.empty(), ...keysOf("b") };
      const watcher = await reads.watch(request, () => undefined);
      watcher.take();
      await sleep(100);
      await c0.put("b=1");
      await until(() => watcher.take()?.events.length === 1);
      assert.deepEqual(opened, ["id-c1"]);
      watcher.cancel();
      const again = taken.map(() => links.takeLane(shard).number);
      assert.deepEqual(new Set(again), new Set([1]));
      taken[0].release();
      assert.equal(links.takeLane(shard).number, 0);
    }),
  );

  it(
    "delivers an event within a few round trips while other shards are idle",
    threeShards(async ({ c0, c1, sleep }) => {
      const heard = c0.watch();
      await sleep(3000);
      const event = await written(c1, "b=1");
      // Simulated time, with 10 ms for each message.
      await sleep(50);
      assert.deepEqual(eventsOf(heard), [event]);
    }),
  );

  it(
    "gets a write that follows its creation, from a shard that was behind",
    threeShards(async ({ c0, c1, c2, sleep, until }) => {
      for (let count = 0; count < 9; count++) await c1.put("b=1");
      const heard = c0.watch();
      await until(() => heard.length > 0);
      // As through a member that the watch has not reached.
      const { value } = await c2.backend.propose({ put: putOf("d=1") });
      await sleep(200);
      assert.deepEqual(eventsOf(heard), [`d=1@${value.revision}`]);
    }),
  );

  it(
    "answers a progress request with a revision that another node has returned",
    threeShards(async ({ c1, c2, until }) => {
      const stream = c1.stream();
      stream.create(keysOf("a-c"));
      stream.create(keysOf("f"));
      await until(() => stream.heard.length === 2);
      const { header } = await c2.put("d=1");
      stream.askProgress();
      await until(() => stream.heard.length === 3);
      const [, , progress] = stream.heard;
      assert.equal(progress.watchId, -1n);
      assert.ok(progress.header.revision >= header.revision);
      assert.ok((await c1.put("f=1")).header.revision > progress.header.revision);
    }),
  );

  it(
    "is refused while a shard is away, and a running one waits for it",
    threeShards(async ({ c0, c1, c2, isolate, network, sleep, until }) => {
      const heard = c0.watch();
      await until(() => heard.length > 0);
      isolate(c2);
      const events = [await written(c2, "d=1"), await written(c1, "b=1"), await written(c1, "b=2")];
      const refused = c0.watch();
      await sleep(20_000);
      assert.match(refused[0].cancelReason, /unreachable: c2/);
      assert.deepEqual(eventsOf(heard), []);
      network.heal();
      await until(() => eventsOf(heard).length === 3);
      const inOrder = events.toSorted((one, other) => one.split("@")[1] - other.split("@")[1]);
      assert.deepEqual(eventsOf(heard), inOrder);
    }),
  );

  it(
    "outlives a compaction if it is up to date, and ends if it starts before one",
    threeShards(async ({ c0, c1, sleep }) => {
      const heard = c0.watch();
      await sleep(100);
      const { revision } = (await c1.put("/other=1")).header;
      await c1.replicator.propose({ compaction: { revision, physical: false } });
      const event = await written(c1, "b=1");
      const late = c0.watch({ startRevision: revision - 1n });
      await sleep(200);
      assert.deepEqual([eventsOf(heard), heard.some(({ canceled }) => canceled)], [[event], false]);
      assert.equal(late.at(-1).compactRevision, revision);
    }),
  );

  it(
    "delivers a revision that is larger than a frame in one response",
    threeShards(async ({ c0, c1, until }) => {
      const value = new Uint8Array(1024 * 1024);
      for (let at = 0; at < 17; at++) await c1.putWith({ key: keyOf(`b${at}`), value });
      const heard = c0.watch({ prevKv: true });
      await until(() => heard.length > 0);
      await c1.deleteRange(keysOf("b-c"));
      await until(() => heard.length > 1);
      const keys = heard[1].events.map(({ prevKv }) => String(prevKv.key));
      assert.deepEqual([keys.length, new Set(keys).size], [17, 17]);
    }),
  );

  it(
    "goes on from before the first shard was added, through moves there and back",
    federated(async ({ c0, c1, c2, sleep }) => {
      const watches = [c0.watch(), c0.watch(keysOf("b"))];
      await sleep(100);
      const events = [await written(c0, "b=0")];
      for (const site of [c1, c2]) {
        await site.replicator.sharding.join("c0");
        await administer(c0, { action: "add", shard: site.name });
      }
      const startRevision = BigInt(events[0].split("@")[1]);
      watches.push(c1.watch({ startRevision }), c2.watch({ ...keysOf("b"), startRevision }));
      for (const shard of ["c1", "c2", "c0"]) {
        const state = { isMoving: true };
        const moving = move(c0, ["b", shard]).finally(() => (state.isMoving = false));
        while (state.isMoving) {
          events.push(await written(c2, `b=${events.length}`));
          await sleep(7);
        }
        await moving;
      }
      await sleep(500);
      for (const heard of watches) assert.deepEqual(eventsOf(heard), events);
    }),
  );
});
