import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, compareBytes, createPrng, finish, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  aCompaction,
  aCompare,
  aDelete,
  aGrant,
  anOperation,
  aPut,
  aRange,
  aTxn,
  aWatch,
  Cluster,
  deleteInside,
  putInside,
  taken,
} from "./a-cluster.ts";

const all = ["k", "l"] as const;
/** Enough for several runs of the index. */
const keyCount = 1500;
const nameOf = (number: number): string => `k${String(number).padStart(4, "0")}`;

function aFullCluster(lease = 0n): Cluster {
  const cluster = new Cluster();
  cluster.tell(aGrant(7));
  const prng = createPrng(1);
  for (let first = 0; first < 2 * keyCount; first += 100) {
    const success = Array.from({ length: 100 }, (_, at) => {
      const number = first < keyCount ? ((first + at) * 7) % keyCount : prng.below(keyCount);
      const { put } = aPut(`${nameOf(number)}=${prng.below(50)}`, { lease });
      return anOperation({ requestPut: put });
    });
    cluster.do("txn", aTxn({ success }));
  }
  return cluster;
}

function recordsIn({ machine }: Cluster): readonly etcd.KeyValue[] {
  return etcd.rangeResponseWire.decode(finish(machine.reads.range(aRange(all), undefined))).kvs;
}

/** What etcd's documentation says of a request, given all keys at its revision. */
function expectedOf(records: readonly etcd.KeyValue[], request: etcd.RangeRequest): unknown {
  const { key, rangeEnd, minModRevision, maxCreateRevision, sortTarget, sortOrder } = request;
  const inside = records.filter(
    (one) => compareBytes(one.key, key) >= 0 && compareBytes(one.key, rangeEnd) < 0,
  );
  const order = (one: etcd.KeyValue, other: etcd.KeyValue): number =>
    [
      compareBytes(one.key, other.key),
      Number(one.version - other.version),
      Number(one.createRevision - other.createRevision),
      Number(one.modRevision - other.modRevision),
      compareBytes(one.value, other.value),
    ][sortTarget] ?? 0;
  const sorted = inside
    .filter((one) => one.modRevision >= minModRevision)
    .filter((one) => maxCreateRevision === 0n || one.createRevision <= maxCreateRevision)
    .toSorted((one, other) => (sortOrder === 2 ? order(other, one) : order(one, other)));
  const found = request.countOnly ? [] : sorted;
  const kvs = found
    .slice(0, request.limit > 0n ? Number(request.limit) : undefined)
    .map((one) => ({ ...one, value: request.keysOnly ? new Uint8Array(0) : one.value }));
  return { header: undefined, kvs, more: found.length > kvs.length, count: BigInt(inside.length) };
}

/** Runs the work while keys are deleted and created, compacted away and saved. */
function disturbed<Value>(cluster: Cluster, work: Work<Value>): Value {
  const prng = createPrng(2);
  for (let steps = 0; ; steps++) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (steps > 12) continue;
    const first = prng.below(keyCount);
    cluster.tell(aDelete([nameOf(first), nameOf(first + 200)]));
    const success = Array.from({ length: 60 }, (_, at) => putInside(`${nameOf(first)}/${at}=new`));
    cluster.tell(aTxn({ success }));
    cluster.tell(aCompaction(cluster.machine.revision));
    cluster.save();
  }
}

const requests = fc
  .record({
    from: fc.nat(700),
    to: fc.integer({ min: 650, max: keyCount }),
    limit: fc.constantFrom(0n, 1n, 100n, 700n),
    sortOrder: fc.constantFrom(1, 2),
    sortTarget: fc.nat(4),
    keysOnly: fc.boolean(),
    countOnly: fc.constantFrom(false, false, false, true),
    minModRevision: fc.constantFrom(0n, 12n),
    maxCreateRevision: fc.constantFrom(0n, 9n),
  })
  .map(({ from, to, ...more }) => aRange([nameOf(from), nameOf(to)], more));

describe("a long read", () => {
  it("sees one revision, present or past, alone or in a transaction, whatever goes on", () => {
    const ways = fc.constantFrom("present", "past", "reading", "writing");
    const property = fc.property(requests, ways, (request, way) => {
      const cluster = aFullCluster();
      const { reads, revision } = cluster.machine;
      const expected = expectedOf(recordsIn(cluster), request);
      if (way === "present" || way === "past") {
        if (way === "past") cluster.tell(aDelete([nameOf(300), nameOf(900)]));
        const work = reads.range({ ...request, revision: BigInt(revision) }, undefined);
        assert.deepEqual(etcd.rangeResponseWire.decode(disturbed(cluster, work)), expected);
        return;
      }
      const exists = {
        rangeEnd: bytesFromText("l"),
        target: etcd.compareTarget.mod,
        result: etcd.compareResult.less,
        modRevision: 32n,
      };
      const compare = [aCompare("k", exists)];
      const success = [anOperation({ requestRange: request })];
      const work =
        way === "reading"
          ? reads.txn(aTxn({ compare, success }).txn, undefined)
          : cluster
              .do("txn", aTxn({ compare, success: [...success, deleteInside(all)] }))
              .encode(undefined);
      const [first] = etcd.txnResponseWire.decode(disturbed(cluster, work)).responses;
      assert.deepEqual({ ...first?.responseRange, header: undefined }, expected);
    });
    fc.assert(property, { numRuns: 25 });
  });

  it("counts the rest of a past revision for each page without walking it again", () => {
    const cluster = aFullCluster();
    const revision = BigInt(cluster.machine.revision);
    const stepsOf = (first: number): number => {
      const request = aRange([nameOf(first), "l"], { revision, limit: 1n });
      const work = cluster.machine.reads.range(request, undefined);
      let [step, steps] = [work.next(), 0];
      for (; step.done !== true; steps++) step = work.next();
      assert.equal(etcd.rangeResponseWire.decode(step.value).count, BigInt(keyCount - first));
      return steps;
    };
    cluster.tell(aDelete([nameOf(100), nameOf(1400)]));
    assert.ok(stepsOf(0) > 2);
    for (let first = 1; first < keyCount; first += 97) assert.ok(stepsOf(first) <= 2);
    for (let at = 0; at < 600; at++) cluster.tell(aPut(`${nameOf(700)}/${at}`));
    for (let first = 0; first < keyCount; first += 97) stepsOf(first);
  });

  it("holds the removal of compacted versions back only until it ends", () => {
    const cluster = aFullCluster();
    const work = cluster.machine.reads.range(aRange(all), undefined);
    work.next();
    cluster.tell(aCompaction(cluster.machine.revision));
    assert.equal(cluster.machine.clean(10 * keyCount), true);
    assert.throws(() => work.throw(new Error("cancelled")), /cancelled/);
    assert.equal(cluster.machine.clean(10 * keyCount), false);
  });

  it("is refused when another member's state replaces the one it reads", () => {
    const [behind, ahead] = [aFullCluster(), aFullCluster()];
    const work = behind.machine.reads.range(aRange(all), undefined);
    work.next();
    ahead.save();
    behind.takeSnapshot(ahead);
    assert.throws(() => finish(work), { code: "STATE_REPLACED" });
  });
});

describe("a long deletion", () => {
  const deletions = { range: aDelete(all), lease: { leaseRevoke: { id: 7n } } };
  for (const [name, deletion] of Object.entries(deletions)) {
    it(`of a ${name} pauses, and shows reads and watches nothing until it ends`, () => {
      const cluster = aFullCluster(7n);
      const { machine } = cluster;
      const watcher = machine.watch(aWatch(all, { startRevision: 31n }), () => undefined);
      const request = { ...etcd.internalRaftRequestWire.empty(), ...deletion };
      const work = machine.applyInSteps({ index: machine.appliedIndex + 1, request });
      let [steps, events] = [0, 0];
      for (; work.next().done !== true; steps++) {
        const read = machine.range(aRange(all, { limit: 1n }));
        assert.ok(read.kind === "ok" && read.value.count === BigInt(keyCount));
        if (machine.leases.leaseOf(nameOf(0)) === 0n) {
          events += taken(watcher).flat().length;
        }
      }
      assert.ok(steps > 40);
      assert.equal(events, 100);
      assert.equal(taken(watcher).flat().length, keyCount);
      assert.deepEqual(recordsIn(cluster), []);
    });
  }

  it("answers with the deleted keys after later writes", () => {
    const cluster = aFullCluster();
    const before = recordsIn(cluster);
    const work = cluster.do("deleteRange", aDelete(all, true)).encode(undefined);
    assert.deepEqual(etcd.deleteRangeResponseWire.decode(disturbed(cluster, work)).prevKvs, before);
  });
});

describe("cleaning after a compaction", () => {
  it("takes several steps for one key with a long history", () => {
    const cluster = new Cluster();
    for (let version = 0; version < 1000; version++) cluster.tell(aPut("key=value"));
    cluster.tell(aCompaction(cluster.machine.revision));
    cluster.save();
    cluster.restart();
    let steps = 0;
    while (cluster.machine.clean(100)) steps++;
    assert.equal(steps, 7);
    assert.ok(cluster.machine.sizeInUseBytes < 50);
  });
});
