import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { del, get, keysOf, put, threeShards } from "../commit/three-shards.ts";

/** The default of etcdctl's `--command-timeout`, after which it shows no reason. */
const patienceMs = 5_000;

const leaseCall = (site) => site.replicator.sharding.leases;
const requests = {
  "a read of one key": (site) => site.range(keysOf("d")),
  "a range": (site) => site.range(keysOf("a-z")),
  "a put": (site) => site.put("d=1"),
  "a read-only transaction": (site) => site.txn({ success: [get("b"), get("d")] }),
  "a transaction": (site) => site.txn({ success: [put("b=1"), put("d=1")] }),
  "a transaction of other shards": (site) => site.txn({ success: [put("a=1"), put("d=1")] }),
  "a deletion": (site) => site.txn({ success: [del("a-z")] }),
  "the list of leases": (site) => leaseCall(site).list(),
  "a lease's time to live": (site) =>
    leaseCall(site).timeToLive({ ...etcd.leaseTimeToLiveRequestWire.empty(), id: 7n }),
};

describe("a shard that refuses connections", () => {
  it(
    "is named before etcdctl gives up, in simulated time",
    threeShards(async ({ c1, c2, isolate, world }) => {
      const clock = world.clock("client");
      isolate(c2);
      const late = [];
      for (const [name, request] of Object.entries(requests)) {
        const startMs = clock.monotonicMs();
        await assert.rejects(request(c1), /unreachable: c2/, name);
        const tookMs = clock.monotonicMs() - startMs;
        if (tookMs >= patienceMs) late.push(`${name}: ${tookMs} ms`);
      }
      assert.deepEqual(late, []);
    }),
  );
});

describe("a shard whose packets are lost", () => {
  for (const streams of ["open", "closed"]) {
    it(
      `is named before etcdctl gives up, with its streams ${streams}`,
      threeShards(async ({ c1, c2, isolate, network, sleep, world }) => {
        const clock = world.clock("client");
        await c1.put("d=0");
        if (streams === "closed") isolate(c2);
        network.stall((one) => one === "id-c2");
        const late = [];
        // First the requests that are under way when the silence begins, and then later ones.
        for (const round of [1, 2]) {
          const startMs = clock.monotonicMs();
          const timed = Object.entries(requests).map(async ([name, request]) => {
            await assert.rejects(request(c1), /c2/, name);
            const tookMs = clock.monotonicMs() - startMs;
            if (tookMs >= patienceMs) late.push(`${round}, ${name}: ${tookMs} ms`);
          });
          await Promise.all(timed);
        }
        assert.deepEqual(late, []);
        network.heal();
        await sleep(100);
        await c1.put("d=2");
      }),
    );
  }

  it(
    "is told from one that answers slowly",
    threeShards(async ({ c1, c2, sleep }) => {
      const propose = c2.backend.propose.bind(c2.backend);
      c2.backend.propose = (request) => sleep(5_500).then(() => propose(request));
      await c1.put("d=1");
    }),
  );
});
