import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { pacingLimits } from "#cluster/drivers";
import { ingest } from "../../../../src/api/etcd/ingest-stream.ts";
import { aPut } from "../../mvcc/a-cluster.ts";
import { ACluster, get, put } from "../a-cluster.ts";

const keyOf = (number: number) => String(number).padStart(6, "0");
const keys = 20_000;

function aBatch(sequence: number, { count = 1000, from = 0, step = 1, value = "old" } = {}) {
  const putAt = (at: number) => aPut(`${keyOf(from + at * step)}=${value}`).put;
  const puts = Array.from({ length: count }, (_, at) => putAt(at));
  return { bulkBatch: { client: 1n, sequence: BigInt(sequence), puts } };
}

const scattered = aBatch(21, { count: 100, step: keys / 100, value: "new" });

/** Sends a batch in a stream of its own. */
async function send(member, { bulkBatch, signal = { aborted: false } }) {
  const [left, receipts] = [[bulkBatch], []];
  const propose = async (request) => {
    const answer = await member.propose(request);
    if (answer.kind === "refused") throw answer.error;
    return answer.value;
  };
  await ingest(
    { backend: member, propose, header: () => undefined, isAnonymous: () => false },
    {
      requestBytes: 1,
      decodedBytes: 1,
      signal,
      receive: async () => left.shift(),
      send: async ({ sequence }) => void receipts.push(sequence),
    },
  );
  assert.deepEqual(receipts, [bulkBatch.sequence]);
}

/** Three members with empty caches. `reads` has each one's reads within entries. */
async function inColdCluster(test, cacheBytes?: number) {
  const cluster = new ACluster({ size: 3 });
  await cluster.world.finish(async () => {
    await cluster.startAll();
    await cluster.sleep(5000);
    for (let at = 0; at < keys / 1000; at++) {
      await cluster.member("m0").propose(aBatch(at + 1, { from: at * 1000 }));
    }
    await cluster.sleep(1000);
    for (const member of cluster.members.values()) await member.stop();
    cluster.cacheBytes = cacheBytes;
    await cluster.startAll();
    await cluster.sleep(5000);
    const reads = [0, 0, 0];
    for (const [at, name] of cluster.names.entries()) {
      const { machine, pacing } = cluster.member(name);
      const observed = pacing.observed.bind(pacing);
      pacing.observed = function* (request, work) {
        const { misses } = machine.storage.cache;
        const value = yield* observed(request, work);
        if (request.bulkBatch !== undefined) reads[at] += machine.storage.cache.misses - misses;
        return value;
      };
    }
    await test({ cluster, member: cluster.member("m0"), reads });
    assert.deepEqual(cluster.failures, []);
  });
}

describe("reading ahead of a bulk batch", () => {
  it("is skipped if the stream ended while the batch waited", () =>
    inColdCluster(async ({ member }) => {
      await put(member, ["probe", "1"]);
      const { misses } = member.machine.storage.cache;
      const signal = { aborted: true };
      await assert.rejects(send(member, { ...scattered, signal }), { code: "STOPPED" });
      assert.equal(member.machine.storage.cache.misses, misses);
    }));

  it("leaves no member a page to read while other writes wait", () =>
    inColdCluster(async ({ cluster, member, reads }) => {
      await put(member, ["probe", "1"]);
      await send(member, scattered);
      for (const one of cluster.members.values()) assert.equal(await get(one, keyOf(200)), "new");
      assert.deepEqual(reads, [0, 0, 0]);
    }));

  it("does not happen without other clients", () =>
    inColdCluster(async ({ cluster, member, reads }) => {
      await send(member, scattered);
      await cluster.sleep(1000);
      assert.ok(Math.min(...reads) >= 100, `the members read ${reads.join(", ")} pages`);
    }));

  it("lets a put pass, but not a later batch", () =>
    inColdCluster(async ({ member }) => {
      await put(member, ["probe", "1"]);
      const { revision } = member.machine;
      const batches = [scattered, aBatch(22, { count: 1 })].map(async (one) => {
        await member.readAhead.prepare(one.bulkBatch);
        return member.propose(one);
      });
      assert.equal((await put(member, ["probe", "2"])).revision, revision + 1);
      const written = (await Promise.all(batches)).map(({ value }) => value.writtenAt - revision);
      assert.deepEqual(written, [2, 3]);
    }));

  it("drops the batch if its stream ends meanwhile, or its member stops", async () => {
    for (const end of [(signal) => (signal.aborted = true), (_, member) => member.stop()]) {
      await inColdCluster(async ({ cluster, member }) => {
        await put(member, ["probe", "1"]);
        const signal = { aborted: false };
        const refusal = assert.rejects(send(member, { ...scattered, signal }), { code: "STOPPED" });
        await cluster.sleep(0);
        await end(signal, member);
        await refusal;
        await cluster.sleep(5000);
        assert.equal(await get(cluster.member("m1"), keyOf(200)), "old");
      });
    }
  });

  it("waits only once, and briefly, for a member that does not answer", () =>
    inColdCluster(async ({ cluster }) => {
      const { leader } = cluster.member("m0").status();
      const all = [...cluster.members.values()];
      const member = all.find((one) => one.header().memberId === leader);
      all.find((one) => one !== member).standing.hears = () => false;
      const { readAheadMsMax } = pacingLimits;
      const waits = [];
      for (const batch of [scattered, aBatch(22, { count: 100, from: 100, step: keys / 100 })]) {
        await put(member, ["probe", "1"]);
        const startMs = cluster.world.nowMs;
        await send(member, batch);
        waits.push(Math.round((cluster.world.nowMs - startMs) / readAheadMsMax));
      }
      assert.deepEqual(waits, [1, 0]);
    }));

  it("reads no more than a small cache can keep", () =>
    inColdCluster(async ({ member, reads }) => {
      await put(member, ["probe", "1"]);
      const { cache } = member.machine.storage;
      const { misses } = cache;
      await send(member, scattered);
      const ahead = cache.misses - misses - reads[0];
      assert.ok(ahead > 0 && ahead < 50, `${ahead} pages were read ahead`);
    }, 128 * 1024));

  it("leaves a failed read to the batch's entry", () =>
    inColdCluster(async ({ cluster, member }) => {
      await put(member, ["probe", "1"]);
      cluster.tableErrors = { read: new Error("the disk failed once") };
      const sent = send(member, scattered);
      await cluster.sleep(0);
      cluster.tableErrors = {};
      await sent;
      assert.equal(await get(member, keyOf(200)), "new");
    }));
});
