import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { keyspaceKeys, PageCache, requestLimits, spanOf, Versions } from "#cluster/mvcc";
import { createRead, select } from "../../../src/cluster/mvcc/read-range.ts";
import { revisionLimits } from "../../../src/cluster/mvcc/store/watch-reading.ts";
import { aCompaction, aDelete, aPut, aRange, aWatch, Cluster, taken } from "./a-cluster.ts";

const all = ["k", "l"] as const;

function withKeys(thousands: number): Cluster {
  const cluster = new Cluster({ cacheBytes: 2 ** 26 });
  for (let batch = 1; batch <= thousands; batch++) {
    const puts = Array.from({ length: 1000 }, (_, at) => aPut(`k${batch}/${at}`).put);
    cluster.do("bulkBatch", { bulkBatch: { client: 1n, sequence: BigInt(batch), puts } });
  }
  return cluster;
}

describe("a watch on a long revision", () => {
  it("reads it in several takes beside writes, and delivers it whole", () => {
    const cluster = withKeys(21);
    const watchers = [all, ["k3/", "k30"]].map((range) =>
      cluster.machine.watch(aWatch(range), () => {}),
    );
    const { revision } = cluster.do("deleteRange", aDelete(all));
    for (const watcher of watchers) {
      const paused = { kind: "events", events: [], revision: revision - 1, isPaused: true };
      assert.deepEqual(watcher.take(1), paused);
      assert.equal(watcher.progress(), revision - 1);
    }
    cluster.do("put", aPut("k3/new"));
    cluster.do("compaction", aCompaction(revision));
    while (cluster.machine.clean(1000));
    assert.deepEqual(
      watchers.map((watcher) => taken(watcher, 2 ** 30).map(({ length }) => length)),
      [
        [21_000, 1],
        [1000, 1],
      ],
    );
  });
});

describe("values past limits that are lowered", () => {
  const [requests, revisions] = [{ ...requestLimits }, { ...revisionLimits }];
  before(() => {
    requestLimits.sortedValueBytesMax /= 8000;
    revisionLimits.revisionEventBytesMax /= 8000;
  });
  after(() => {
    Object.assign(requestLimits, requests);
    Object.assign(revisionLimits, revisions);
  });

  it("are too much to sort, and for one revision of a watch", () => {
    const cluster = new Cluster({ cacheBytes: 2 ** 28 });
    const value = new Uint8Array(1_500);
    for (let at = 0; at < 115; at++) cluster.do("put", { put: { ...aPut(`k${at}`).put, value } });
    const { machine } = cluster;
    const { sortTarget, sortOrder } = etcd;
    const byValue = { sortTarget: sortTarget.value, sortOrder: sortOrder.ascend, keysOnly: true };
    const sorted = (limit: bigint) =>
      finish(machine.reads.range({ ...aRange(all), ...byValue, limit }, undefined));
    assert.throws(() => sorted(0n), { code: "SORT_TOO_LARGE" });
    assert.equal(etcd.rangeResponseWire.decode(sorted(3n)).kvs.length, 3);

    const watcher = machine.watch({ ...aWatch(all), prevKv: true }, () => {});
    cluster.do("put", aPut("k"));
    const { revision } = cluster.do("deleteRange", aDelete(all));
    assert.equal(watcher.take(2 ** 20).events.length, 1);
    const { kind, compactRevision, reason } = watcher.take(2 ** 20);
    assert.deepEqual([kind, compactRevision], ["compacted", revision + 1]);
    assert.match(reason, /read the keys/);
  });
});

describe("a sorted range", () => {
  it("is refused exactly when it would return more keys than the limit", () => {
    const committed = { getSync: () => undefined };
    const cache = new PageCache();
    const versions = new Versions({ committed, cache, keys: keyspaceKeys, savesIndex: false });
    for (let at = 0; at < 2000; at++) {
      const key = spanOf(aPut(`k${at}`).put.key);
      versions.put(`k${at}`, { key, value: key, lease: 0n });
      versions.endRevision();
    }
    const newest = (limit: number, sortedKeysMax: number) => {
      const order = { sortTarget: etcd.sortTarget.mod, sortOrder: etcd.sortOrder.descend };
      const request = { ...aRange(all), ...order, limit: BigInt(limit) };
      const sortLimits = { sortedKeysMax, sortedValueBytesMax: 0 };
      const read = { ...createRead(request, versions.committed), sortLimits };
      return [...select(versions, read)].flat().map(({ main }) => main);
    };
    assert.equal(newest(0, 2000).length, 2000);
    assert.deepEqual(newest(500, 500), newest(0, 2000).slice(0, 500));
    assert.throws(() => newest(0, 1999), { code: "SORT_TOO_LARGE" });
    assert.throws(() => newest(501, 500), { code: "SORT_TOO_LARGE" });
  });
});
