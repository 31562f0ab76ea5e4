import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, createPrng, finish, textFromBytes } from "@pyralog/chain/base";
import { raiseLevelRequest } from "#cluster/machine";
import {
  keyspaceKeys,
  Notes,
  PageCache,
  kindOfEntry,
  spanOf,
  StoredMap,
  Versions,
} from "#cluster/mvcc";
import { Tables } from "#cluster/tables";
import {
  aCompaction,
  aDelete,
  aGrant,
  aPut,
  aRange,
  aTxn,
  aWatch,
  Cluster,
  putInside,
  taken,
} from "../mvcc/a-cluster.ts";
import { aCommand, aTable, defining, equalTo, keysByIndex } from "./a-table.ts";

function aCluster() {
  const cluster = new Cluster();
  cluster.tell(raiseLevelRequest(2));
  return cluster;
}

function build(cluster, batchesMax = Infinity) {
  for (let left = batchesMax; left > 0; left--) {
    const batch = cluster.machine.tables.indexes.nextBatch();
    if (batch === undefined) return;
    cluster.do("nothing", aCommand({ batch }));
  }
}

function clean({ machine }: Cluster) {
  while (machine.clean(50));
}

function savedEntries(cluster) {
  cluster.save();
  return cluster.entries().filter(([key]) => kindOfEntry(key) === "secondary").length;
}

function putMany(cluster, { client, keys, valueOf }) {
  const puts = keys.map((key) => ({
    key: bytesFromText(key),
    value: bytesFromText(valueOf(key)),
    lease: 0n,
  }));
  cluster.do("bulkBatch", { bulkBatch: { client: BigInt(client), sequence: 1n, puts } });
}

const byName = (one, other) => (one < other ? -1 : 1);
const numbered = (count) => Array.from({ length: count }, (_, at) => `/p/${at}`);
/** Longer than an index keeps. */
const long = "x".repeat(300);

/** Random operations on one cluster, whose index on `n` is compared with a scan. */
class Run {
  cluster = aCluster();
  type = "integer";
  compared = 0;
  readonly prng: ReturnType<typeof createPrng>;

  constructor(seed) {
    this.prng = createPrng(seed);
    putMany(this.cluster, { client: 1, keys: numbered(600), valueOf: this.aRecord });
    this.define(["n"]);
  }

  aNumber = () => this.prng.below(12) - 4;
  aText = () => `${this.prng.chance(1, 4) ? long : ""}${this.aNumber()}`;
  aKey = () => `${this.prng.chance(1, 12) ? "/q/" : "/p/"}${this.prng.below(25)}${this.aTail()}`;
  /** Longer than the engine's keys. */
  aTail = () => (this.prng.chance(1, 15) ? "k".repeat(5000) + this.prng.below(2) : "");

  aRecord = () => {
    const odd = ["{}", '{"n":null}', '{"n":2.5}', "7", ""][this.prng.below(30)];
    return odd ?? JSON.stringify({ n: this.prng.chance(1, 2) ? this.aNumber() : this.aText() });
  };

  define(indexes) {
    const table = aTable({ columns: [`n:${this.type}`], indexes });
    this.cluster.do("nothing", defining(this.cluster.machine, table));
  }

  write() {
    const { cluster, prng } = this;
    const lease = 1 + prng.below(3);
    const written = () => `${this.aKey()}=${this.aRecord()}`;
    const requests = [
      () => aPut(written()),
      () => aPut(written()),
      () => aPut(written(), { lease: BigInt(lease) }),
      () => aPut(this.aKey(), { ignoreValue: true }),
      () => aTxn({ success: [putInside(`/p/a=${this.aRecord()}`), putInside(written())] }),
      () => aDelete(this.aKey()),
      () => aDelete([this.aKey(), "/p/2"]),
      () => aGrant(lease),
      () => ({ leaseRevoke: { id: BigInt(lease) }, decidedAt: cluster.machine.appliedIndex }),
    ];
    cluster.tell(requests[prng.below(requests.length)]());
  }

  disturb() {
    const { cluster, prng } = this;
    const events = [
      () => cluster.tell(aCompaction(this.aRevision())),
      () => cluster.save(),
      () => cluster.restart(),
      () => build(cluster, 1),
      () => build(cluster, 1),
      () => prng.chance(1, 3) && this.alter(),
    ];
    events[prng.below(events.length)]();
  }

  alter() {
    if (this.prng.chance(1, 2)) this.define([]);
    else this.type = this.type === "text" ? "integer" : "text";
    this.define(["n"]);
  }

  aRevision() {
    const { revision, compactRevision } = this.cluster.machine;
    return Math.max(1, compactRevision, revision - this.prng.below(15));
  }

  /** The column's value, by other means than the index's. */
  valueOf({ value }) {
    const { n } = JSON.parse(value.length === 0 ? "{}" : textFromBytes(value));
    if (this.type === "text") return typeof n === "string" ? n : undefined;
    return n !== null && Number.isInteger(Number(n)) ? Number(n) : undefined;
  }

  compare() {
    const { cluster, prng } = this;
    const operand = () => (this.type === "text" ? this.aText() : this.aNumber());
    const [low, high] = [operand(), operand()];
    const aBound = (value) =>
      prng.chance(1, 5) ? undefined : { value: String(value), isInclusive: prng.chance(1, 2) };
    const [lower, upper, revision] = [aBound(low), aBound(high), this.aRevision()];
    const found = keysByIndex(cluster.machine, { lower, upper, revision });
    if (found === undefined) return;
    const isWithin = (value): boolean =>
      (lower === undefined || value > low || (lower.isInclusive && value === low)) &&
      (upper === undefined || value < high || (upper.isInclusive && value === high));
    const { kvs } = cluster.machine.range(
      aRange(["/p/", "/p0"], { revision: BigInt(revision) }),
    ).value;
    const values = new Map(kvs.map((record) => [textFromBytes(record.key), this.valueOf(record)]));
    const expected = [...values].filter(([, value]) => value !== undefined && isWithin(value));
    // Only a text that is longer than the index keeps may be found in vain.
    const exact = found.filter(
      (key) => !String(values.get(key)).startsWith(long) || isWithin(values.get(key)),
    );
    assert.deepEqual(
      exact.toSorted(byName),
      expected.map(([key]) => key),
    );
    this.compared++;
  }
}

describe("a secondary index", () => {
  it("finds what a scan finds, through writes, compactions, restarts and alterations", () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const run = new Run(seed);
        for (let step = 0; step < 150; step++) {
          run.write();
          if (run.prng.chance(1, 4)) run.disturb();
          if (run.prng.chance(1, 5)) run.compare();
        }
        const { cluster } = run;
        build(cluster);
        cluster.tell(aCompaction(cluster.machine.revision));
        const { compared } = run;
        run.compare();
        assert.equal(run.compared, compared + 1);
        cluster.tell(aDelete(["/p/", "/p0"]));
        cluster.tell(aPut("last"));
        cluster.tell(aCompaction(cluster.machine.revision));
        clean(cluster);
        assert.deepEqual([cluster.machine.tables.indexes.bytes, savedEntries(cluster)], [0, 0]);
      }),
      { numRuns: 8 },
    );
  });

  it("is used once it is built, also at revisions from before it", () => {
    const cluster = aCluster();
    putMany(cluster, { client: 1, keys: numbered(1200), valueOf: () => '{"n":1}' });
    cluster.tell(aPut('/p/0={"n":2}'));
    const table = aTable({ indexes: ["n"] });
    cluster.tell(defining(cluster.machine, table));
    const batch = cluster.machine.tables.indexes.nextBatch();
    // A new leader may propose a batch again.
    for (let times = 0; times < 2; times++) cluster.tell(aCommand({ batch }));
    const [{ state, keysDone, keysTotal }] = cluster.machine.tables.describe(table).indexes;
    assert.deepEqual([state, keysDone, keysTotal], ["building", 511, 1200]);
    assert.equal(keysByIndex(cluster.machine, equalTo(1)), undefined);
    cluster.tell(aDelete("/p/999"));
    build(cluster);
    const counts = [2, 3, 4].map(
      (revision) => keysByIndex(cluster.machine, { ...equalTo(1), revision })?.length,
    );
    assert.deepEqual(counts, [1200, 1199, 1198]);
  });

  it("is built in short entries through one key's long history", () => {
    const cluster = aCluster();
    for (let n = 0; n < 1100; n++) cluster.tell(aPut(`/p/hot={"n":${n % 2}}`));
    cluster.tell(defining(cluster.machine, aTable({ indexes: ["n"] })));
    build(cluster, 2);
    cluster.tell(aPut('/p/hot={"n":2}'));
    assert.equal(keysByIndex(cluster.machine, {}), undefined);
    build(cluster, 1);
    const at = (revision) =>
      [0, 1, 2].map((n) => keysByIndex(cluster.machine, { ...equalTo(n), revision }).length);
    assert.deepEqual(
      [at(2), at(601), at(1102), savedEntries(cluster)],
      [[1, 0, 0], [0, 1, 0], [0, 0, 1], 3],
    );
  });

  it("makes no revision, key or event, counts toward the quota, and frees its entries", () => {
    const cluster = aCluster();
    putMany(cluster, { client: 1, keys: numbered(1000), valueOf: () => '{"n":1}' });
    const { revision, sizeInUseBytes } = cluster.machine;
    const watcher = cluster.machine.watch(aWatch(["\0", "\0"]), () => undefined);
    cluster.tell(defining(cluster.machine, aTable({ indexes: ["n"] })));
    build(cluster);
    assert.deepEqual([cluster.machine.revision, taken(watcher)], [revision, []]);
    assert.equal(cluster.machine.range(aRange(["\0", "\0"])).value.count, 1000n);
    assert.equal(savedEntries(cluster), 1000);
    const grown = cluster.machine.sizeInUseBytes;
    cluster.restart();
    assert.ok(grown > sizeInUseBytes + 20_000 && cluster.machine.sizeInUseBytes === grown);
    cluster.tell(aCommand({ change: { before: cluster.machine.tables.get("t") } }));
    assert.equal(cluster.machine.sizeInUseBytes, sizeInUseBytes);
    cluster.save();
    cluster.restart();
    clean(cluster);
    assert.equal(savedEntries(cluster), 0);
  });

  it("follows versions that arrive late, and those that are purged", () => {
    const committed = { getSync: () => undefined };
    const storage = { committed, cache: new PageCache(), keys: keyspaceKeys, savesIndex: false };
    const [versions, map] = [new Versions(storage), new StoredMap(committed)];
    const tables = new Tables({ committed, store: new Notes(), map, versions });
    finish(tables.apply({ change: { after: aTable({ indexes: ["n"] }) } }));
    finish(tables.apply({ batch: tables.indexes.nextBatch() }));
    versions.skipTo(10);
    // All ask for the same place within their revision.
    for (const [key, main, n] of [
      ["/p/a", 3, 1],
      ["/p/b", 3, 1],
      ["/p/b", 3, 2],
      ["/p/a", 7, 2],
    ]) {
      const record = {
        key: spanOf(bytesFromText(key)),
        value: spanOf(bytesFromText(`{"n":${n}}`)),
      };
      const version = (versions.history(key)?.count ?? 0) + 1;
      versions.insert(key, { ...record, main, sub: 0, version, createRevision: 3, lease: 0n });
    }
    versions.endRevision();
    const at = (revision, n) => keysByIndex({ tables }, { ...equalTo(n), revision });
    assert.deepEqual([at(2, 1), at(3, 1), at(3, 2)], [[], ["/p/a"], ["/p/b"]]);
    assert.deepEqual([at(7, 1), at(7, 2)], [[], ["/p/a", "/p/b"]]);
    finish(versions.purge({ from: "/p/", to: "/p0" }, { max: 100 }));
    const entries = [...tables.indexes.takeWrites().writes].filter(({ value }) => value);
    assert.deepEqual([tables.indexes.bytes, entries], [0, []]);
  });
});
