import assert from "node:assert/strict";
import { bytesFromText, createPrng, type Prng } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import fc from "fast-check";
import { Site } from "../a-federation.ts";
import { administer, del, get, keysOf, put, threeShards } from "./three-shards.ts";

const names = ["a", "b", "b1", "c", "d", "d1", "e", "f", "g"];

interface Drawing {
  readonly prng: Prng;
  readonly revisions: readonly bigint[];
  readonly isReadOnly: boolean;
}

/** Draws the same request for two stores. `revisions` are those of the writes so far. */
function drawTxn({ prng, revisions, isReadOnly }: Drawing, depth = 0) {
  const pick = (list) => list[prng.below(list.length)];
  const some = (max, draw) => Array.from({ length: prng.below(max + 1) }, draw);
  const keys = () => (prng.chance(1, 2) ? pick(names) : `${pick(names)}-${pick([...names, "h"])}`);
  const revision = () => pick(revisions.slice(-6));
  const rarely = (draw, otherwise) => (prng.chance(1, 8) ? draw() : otherwise);
  const compare = () => ({
    ...etcd.compareWire.empty(),
    ...keysOf(keys()),
    result: prng.below(4),
    ...pick([
      { target: etcd.compareTarget.version, version: BigInt(prng.below(3)) },
      { target: etcd.compareTarget.mod, modRevision: revision() },
      { target: etcd.compareTarget.create, createRevision: revision() },
      { target: etcd.compareTarget.value, value: bytesFromText(String(prng.below(3))) },
    ]),
  });
  const range = () =>
    get(keys(), {
      limit: BigInt(prng.below(4)),
      sortOrder: prng.below(3),
      sortTarget: prng.below(5),
      keysOnly: prng.chance(1, 4),
      countOnly: prng.chance(1, 8),
      revision: rarely(revision, 0n),
      minModRevision: rarely(revision, 0n),
      maxCreateRevision: rarely(revision, 0n),
    });
  const write = () => put(`${pick(names)}=${prng.below(3)}`, { prevKv: prng.chance(1, 3) });
  const writes = [
    write,
    write,
    write,
    () => rarely(() => put(pick(names), { ignoreValue: true }), write()),
    () => del(keys(), prng.chance(1, 2)),
  ];
  const operation = () =>
    pick([
      ...(isReadOnly ? [] : writes),
      range,
      range,
      () =>
        depth < 2
          ? {
              ...etcd.requestOpWire.empty(),
              requestTxn: drawTxn({ prng, revisions, isReadOnly }, depth + 1),
            }
          : range(),
    ])();
  return { compare: some(2, compare), success: some(4, operation), failure: some(3, operation) };
}

function moveSome(root, seed) {
  const prng = createPrng(seed);
  const from = prng.below(names.length - 1);
  const { key, rangeEnd: end } = keysOf(`${names[from]}-${names[from + 1 + prng.below(2)] ?? "h"}`);
  return administer(root, { action: "move", shard: `c${prng.below(3)}`, span: { key, end } });
}

class Store {
  revisions = [0n];
  watches = [];

  /** A key's revisions become positions among the writes. Headers may skip revisions. */
  normalized(value) {
    const positionOf = (revision) => this.revisions.findLastIndex((one) => one <= revision);
    return JSON.parse(
      JSON.stringify(value, (name, field) => {
        if (name === "header") return field === undefined ? field : positionOf(field.revision);
        if (name.endsWith("Revision")) return this.revisions.indexOf(field);
        if (field instanceof Uint8Array) return String.fromCodePoint(...field);
        return typeof field === "bigint" ? String(field) : field;
      }),
    );
  }

  send(site, seed) {
    const prng = createPrng(seed);
    const txn: etcd.TxnRequest = drawTxn({
      prng,
      revisions: this.revisions,
      isReadOnly: prng.chance(1, 3),
    });
    const { requestDeleteRange, requestRange } =
      (prng.chance(1, 2) ? txn.success[0] : undefined) ?? {};
    const alone =
      (requestDeleteRange && site.deleteRange(requestDeleteRange)) ??
      (requestRange && site.range(requestRange));
    return (alone ?? site.txn(txn)).catch((error) => ({ code: error.code ?? assert.fail(error) }));
  }

  /** Starts at a past revision, or now. */
  watch(site, seed) {
    const prng = createPrng(seed);
    const heard = site.watch({
      ...keysOf(["a-h", "b1-e", "d", "c-g"][prng.below(4)]),
      startRevision: prng.chance(1, 2) ? this.revisions.slice(-4)[0] : 0n,
      prevKv: prng.chance(1, 2),
      filters: prng.chance(1, 4) ? [prng.below(2)] : [],
    });
    this.watches.push(heard);
    return heard;
  }

  get events() {
    return this.watches.map((heard) => this.normalized(heard.flatMap(({ events }) => events)));
  }
}

describe("transactions, ranges and watches across shards", () => {
  it("give the responses of one unsharded store, while ranges move", async () => {
    const seeds = fc.array(fc.nat(), { minLength: 120, maxLength: 120 });
    const property = fc.asyncProperty(seeds, (drawn) =>
      threeShards(async (federation) => {
        const { sites, sleep, until } = federation;
        const alone = new Site(federation, "alone");
        const [sharded, plain] = [new Store(), new Store()];
        try {
          let moving;
          for (const [at, seed] of drawn.entries()) {
            if (at % 30 === 10) {
              await moving;
              moving = moveSome(sites[0], seed);
            }
            if (at % 20 === 0) {
              const heard = sharded.watch(sites[seed % 3], seed);
              plain.watch(alone, seed);
              await until(() => heard.length > 0);
            }
            // A client of one node, so that revisions rise.
            const found = await sharded.send(sites[drawn[0] % 3], seed);
            const before = alone.backend.machine.revision;
            const wanted = await plain.send(alone, seed);
            if (alone.backend.machine.revision > before) {
              sharded.revisions.push(found.header?.revision);
              plain.revisions.push(wanted.header.revision);
            }
            assert.deepEqual(sharded.normalized(found), plain.normalized(wanted));
          }
          await moving;
          await sleep(500);
          assert.deepEqual(sharded.events, plain.events);
        } finally {
          alone.stop();
        }
      })(),
    );
    await fc.assert(property, { numRuns: 4, endOnFailure: true });
  });
});
