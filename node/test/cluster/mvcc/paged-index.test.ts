import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromLatin1, createPrng, finish, latin1FromBytes } from "@pyralog/chain/base";
import {
  decodeState,
  endless,
  hashVersions,
  keyspaceKeys,
  kindOfEntry,
  PageCache,
  spanOf,
  Versions,
  type KeyRange,
  type UnsavedIndex,
} from "#cluster/mvcc";
import type { TableWrite } from "#ports";

interface Write {
  readonly key: string;
  readonly main: number;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

const everything = { from: "", to: endless };
const byName = (one: string, other: string) => (one < other ? -1 : 1);

/** Like RocksDB's binding, each read spoils what the one before it lent. */
function lendingReader(engine: ReadonlyMap<string, Uint8Array>) {
  let lent: Uint8Array | undefined;
  const getSync = (key: Uint8Array) => {
    lent?.fill(0xff);
    return engine.get(latin1FromBytes(key));
  };
  return { getSync, borrowSync: (key: Uint8Array) => (lent = getSync(key)?.slice()) };
}

/** A store on a map, beside the list of all that was written to it. */
class Pair {
  readonly prng;
  readonly engine = new Map<string, Uint8Array>();
  versions: Versions;
  writes: Write[] = [];
  hasLate = false;
  #savedWrites: Write[] = [];
  #saving:
    | { readonly changes: UnsavedIndex; readonly state: TableWrite; writes: Write[] }
    | undefined;

  constructor(seed: number) {
    this.prng = createPrng(seed);
    this.versions = this.open();
  }

  /** Also a crash: it keeps only the engine. Each start may have another cache and page size. */
  open(): Versions {
    const cache = new PageCache([1024, 8192, 40_000, 1 << 20][this.prng.below(4)]);
    const committed = lendingReader(this.engine);
    const versions = new Versions({ committed, cache, keys: keyspaceKeys, savesIndex: true });
    const state = committed.getSync(keyspaceKeys.state);
    if (state !== undefined) versions.restore(decodeState(state));
    for (const range of versions.storage.leftovers) {
      for (const name of this.#within(range)) this.engine.delete(name);
    }
    for (const name of this.#within(versions.storage.unindexed)) {
      versions.load([bytesFromLatin1(name), this.engine.get(name) ?? assert.fail()], () => {});
    }
    this.#saving = undefined;
    this.writes = [...this.#savedWrites];
    return (this.versions = versions);
  }

  aKey(): string {
    const number = this.prng.below(this.prng.chance(1, 3) ? 3 : 300);
    const long = number % 61 === 7 ? "\u00FF".repeat(5000) : "";
    return `${long}k${number}${"\0".repeat(number % 3)}`;
  }

  aRange(): KeyRange {
    const [from = "", to = ""] = [this.aKey(), this.aKey()].toSorted(byName);
    return this.prng.chance(1, 3) ? everything : { from, to };
  }

  write(key: string, value: string | undefined): void {
    const { versions } = this;
    const history = versions.history(key);
    if (value !== undefined) {
      const [name, text] = [spanOf(bytesFromLatin1(key)), spanOf(bytesFromLatin1(value))];
      versions.put(key, { key: name, value: text, lease: 0n });
    } else if (history !== undefined && history.count > 0) versions.delete(history);
    else return;
    this.writes.push({ key, main: versions.present.main, value });
  }

  revise(): void {
    const { prng, versions } = this;
    if (prng.chance(1, 30)) versions.skipTo(versions.revision + 2 ** 33);
    for (let left = prng.chance(1, 8) ? prng.below(150) : 1; left > 0; left--) {
      const value = `${this.writes.length}`.padEnd(prng.below(300), ".");
      this.write(this.aKey(), prng.chance(1, 4) ? undefined : value);
      if (prng.chance(1, 40)) this.writeAhead();
    }
    versions.endRevision();
  }

  /** As a transaction over shards or a move writes: at past revisions, which may be in use. */
  reviseLate(): void {
    const { prng, versions } = this;
    const newestOf = (key: string) => this.writes.findLast((one) => one.key === key)?.main ?? 1;
    const isMove = prng.chance(1, 2);
    const common = Math.max(2, versions.revision - prng.below(20));
    if (common > versions.revision) return;
    if (!isMove) versions.writeAt({ main: common, sub: prng.below(3) });
    for (let left = prng.chance(1, 4) ? prng.below(150) : 2; left > 0; left--) {
      const [key, value] = [this.aKey(), `${this.writes.length}`.padEnd(prng.below(300), ".")];
      const main = isMove ? newestOf(key) + prng.below(30) : common;
      if (main < Math.max(2, newestOf(key)) || main > versions.revision) continue;
      if (isMove) this.insert({ key, main, value });
      else this.write(key, prng.chance(1, 4) ? undefined : value);
    }
    versions.endRevision();
  }

  insert({ key, main, value }: Write & { value: string }): void {
    const { prng, versions } = this;
    const { count = 0, created = 0 } = versions.history(key) ?? {};
    const record = { key: spanOf(bytesFromLatin1(key)), value: spanOf(bytesFromLatin1(value)) };
    const fields = { version: count + 1, createRevision: count === 0 ? main : created, lease: 0n };
    versions.insert(key, { main, sub: prng.below(2), ...record, ...fields });
    this.writes.push({ key, main, value });
    if (prng.chance(1, 40)) this.writeAhead();
  }

  stepLate(choice: number): void {
    if (choice < 20) this.reviseLate();
    else if (choice < 22) this.purge(this.aRange());
    else this.rebuild();
  }

  purge(range: KeyRange): void {
    const to = finish(this.versions.purge(range, { max: 1 + this.prng.below(100) })) ?? range.to;
    this.versions.endRevision();
    this.writes = this.writes.filter(({ key }) => key < range.from || key >= to);
  }

  /** As a restore does, from the blocks alone. */
  rebuild(): void {
    const before = finish(hashVersions(this.versions, 0n));
    this.flush();
    for (const name of this.engine.keys()) if (name.startsWith("x")) this.engine.delete(name);
    assert.deepEqual(finish(hashVersions(this.open(), 0n)), before);
  }

  deleteRange(range: KeyRange): void {
    for (const batch of this.versions.batches(range)) {
      for (const { key } of batch) this.write(key, undefined);
    }
    this.versions.endRevision();
  }

  writeAhead(): void {
    const { writes, saved } = this.versions.storage.takeAhead({ bytesMax: 9000, hasBlocks: true });
    this.#store(writes);
    saved();
  }

  /** Begins a checkpoint or ends it; the store changes in between. */
  save(isWhole = false): void {
    const saving = this.#saving;
    if (saving === undefined) {
      const { revision, compactRevision, cleanedRevision, storage } = this.versions;
      const state = storage.stateWrite({
        appliedIndex: 0,
        revision,
        compactRevision,
        cleanedRevision,
      });
      this.#saving = { changes: storage.takeWrites(isWhole), state, writes: [...this.writes] };
      return;
    }
    this.#store(saving.changes.ahead);
    if (!isWhole && this.prng.chance(1, 10)) return void this.open();
    this.#store([saving.state, ...saving.changes.writes]);
    saving.changes.saved();
    [this.#saving, this.#savedWrites] = [undefined, saving.writes];
  }

  flush(): void {
    if (this.#saving !== undefined) this.save(true);
    this.save(true);
    this.save(true);
  }

  aRevision(): number {
    const { main = 1 } = this.writes[this.prng.below(this.writes.length + 1)] ?? {};
    return Math.max(main, this.versions.compactRevision);
  }

  expectedAt({ from, to }: KeyRange, revision: number) {
    const found = new Map<string, { value: string; count: number; created: number }>();
    for (const { key, main, value } of this.writes) {
      if (main > revision || key < from || key >= to) continue;
      const { count = 0, created = main } = found.get(key) ?? {};
      if (value === undefined) found.delete(key);
      else found.set(key, { value, count: count + 1, created });
    }
    return [...found].toSorted(([one], [other]) => byName(one, other));
  }

  check(): void {
    const { versions, prng } = this;
    const [range, revision, isReversed] = [this.aRange(), this.aRevision(), prng.chance(1, 2)];
    const expected = this.expectedAt(range, revision);
    const found = [...versions.batches(range, isReversed)].flat().flatMap((history) => {
      const version = history.at(revision);
      if (version === undefined) return [];
      const { count, created } = version.row;
      return [
        [history.key, { value: latin1FromBytes(versions.read(version).value), count, created }],
      ];
    });
    assert.deepEqual(isReversed ? found.toReversed() : found, expected);
    assert.equal(versions.count(range), this.expectedAt(range, versions.revision).length);
    const key = this.aKey();
    const later = this.writes.filter(({ main }) => main >= revision);
    // Late versions may share a revision with others, and come before or after them.
    const order = (one: { key: string; main: number }, other: { key: string; main: number }) =>
      this.hasLate && one.main === other.main && one.key !== other.key
        ? byName(one.key, other.key)
        : one.main - other.main;
    const since = Array.from(versions.since(revision), ({ history, main, isDeletion }) => ({
      key: history.key,
      main,
      isDeletion,
    }));
    assert.ok(since.every(({ main }, at) => main >= (since[at - 1]?.main ?? 0)));
    assert.deepEqual(
      since.toSorted(order),
      later
        .map((one) => ({ key: one.key, main: one.main, isDeletion: one.value === undefined }))
        .toSorted(order),
    );
    assert.deepEqual(
      Array.from(versions.history(key)?.since(revision) ?? [], ({ main }) => main),
      later.filter((one) => one.key === key).map(({ main }) => main),
    );
    const { keys } = versions.storage.index;
    assert.deepEqual(keys.lookUp(key), keys.newest(key));
    const counting = versions.countAt(range, revision);
    let step = counting.next();
    for (; step.done !== true; step = counting.next()) this.revise();
    assert.equal(step.value, expected.length);
    assert.equal(finish(versions.countAt(range, revision)), expected.length);
  }

  step(): void {
    const { prng, versions } = this;
    const choice = prng.below(100);
    if (this.hasLate && choice < 23) this.stepLate(choice);
    else if (choice < 55) this.revise();
    else if (choice < 75) this.save();
    else if (choice < 85) versions.clean(prng.below(200) + 1);
    else if (choice < 88) versions.compact(this.aRevision());
    else if (choice < 89) this.deleteRange(this.aRange());
    else if (choice < 91) this.open();
    else this.check();
  }

  #store(writes: Iterable<TableWrite>): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.engine.delete(latin1FromBytes(key));
      else this.engine.set(latin1FromBytes(key), value);
    }
  }

  #within(range: Record<"from" | "to", Uint8Array>): readonly string[] {
    const [from, to] = [latin1FromBytes(range.from), latin1FromBytes(range.to)];
    return [...this.engine.keys()].filter((name) => name >= from && name < to).toSorted(byName);
  }
}

/** Mostly updates a few keys, so that their buffers fill, and outlast checkpoints. */
class HotPair extends Pair {
  override hasLate = true;

  override revise(): void {
    const { prng, versions } = this;
    if (prng.chance(1, 6)) return super.revise();
    for (let left = prng.below(40); left > 0; left--) {
      const number = prng.below(3);
      this.write(`k${number}${"\0".repeat(number)}`, `${this.writes.length}`);
      if (prng.chance(1, 200)) this.writeAhead();
    }
    versions.endRevision();
  }
}

describe("the index on disk", () => {
  it("answers like a list of writes while a few keys are updated often", () => {
    const property = fc.property(fc.nat(), (seed) => {
      const pair = new HotPair(seed);
      for (let step = 0; step < 300; step++) pair.step();
    });
    fc.assert(property, { numRuns: 4 });
  });

  for (const hasLate of [false, true])
    it(`answers like a list of writes${hasLate ? ", late ones and purges too" : ""}, through checkpoints, compactions and crashes`, () => {
      const property = fc.property(fc.nat(), (seed) => {
        const pair = Object.assign(new Pair(seed), { hasLate });
        for (let step = 0; step < 400; step++) pair.step();
        pair.deleteRange(everything);
        pair.versions.skipTo(pair.versions.revision + 1);
        pair.versions.compact(pair.versions.revision);
        while (pair.versions.clean(1000));
        pair.flush();
        const kinds = [...pair.engine.keys()].map((name) => kindOfEntry(bytesFromLatin1(name)));
        assert.deepEqual(
          kinds.map(String).toSorted(byName),
          ["index", "state"],
          "no page or block is left over",
        );
        assert.equal(pair.versions.bytes, 0);
      });
      fc.assert(property, { numRuns: hasLate ? 5 : 8, examples: hasLate ? [[653_975_905]] : [] });
    });

  it("updates keys loaded in order without splits, and keeps uncached results intact", () => {
    const pair = new Pair(1);
    const [committed, cache] = [lendingReader(pair.engine), new PageCache(128 * 1024)];
    const versions = new Versions({ committed, cache, keys: keyspaceKeys, savesIndex: true });
    pair.versions = versions;
    const keys = Array.from({ length: 10_000 }, (_, at) => `key/${10_000 + at}`);
    for (const key of keys) pair.write(key, key.repeat(10));
    versions.endRevision();
    pair.flush();
    const some = keys.filter((_, at) => at % 101 === 0);
    const read = (key: string) => versions.read(versions.history(key)?.at(2) ?? assert.fail());
    for (const asked of [some, keys]) {
      const values = asked.map(read).map(({ value }) => latin1FromBytes(value));
      assert.deepEqual(
        values,
        asked.map((key) => key.repeat(10)),
      );
    }
    const { pages, keys: tree } = versions.storage.index;
    const [{ reads, evictions }, lone] = [cache, [...some, ...some]];
    for (const key of lone) assert.equal(tree.lookUp(key)?.sub, keys.indexOf(key));
    assert.ok(3 * (cache.evictions - evictions) < cache.reads - reads, "few leaves are cached");
    const used = () => pages.nextId - pages.spare.length;
    const before = used();
    for (const key of some) pair.write(key, "");
    versions.endRevision();
    pair.flush();
    assert.ok(used() - before < 10, `${used() - before} more pages`);
  });

  it("keeps to its cache, and reads a few pages for one version of a key with very many", () => {
    const pair = new Pair(1);
    const committed = { getSync: (key: Uint8Array) => pair.engine.get(latin1FromBytes(key)) };
    const cache = new PageCache(128 * 1024);
    pair.versions = new Versions({ committed, cache, keys: keyspaceKeys, savesIndex: true });
    for (let count = 0; count < 50_000; count++) {
      pair.write("hot", String(count));
      pair.versions.endRevision();
      if (count % 1000 === 999) pair.flush();
    }
    pair.write("next", "");
    pair.versions.endRevision();
    assert.ok(cache.bytes < 1.2 * cache.bytesMax);
    const { misses } = cache;
    const old = pair.versions.history("hot")?.at(1002) ?? assert.fail();
    assert.equal(latin1FromBytes(pair.versions.read(old).value), "1000");
    assert.deepEqual(
      [...pair.versions.batches(everything)].flat().map(({ key }) => key),
      ["hot", "next"],
    );
    assert.ok(cache.misses - misses < 10);
  });
});
