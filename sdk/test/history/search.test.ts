import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { ClientError } from "@pyralog/sdk/client";
import { isOlder, merged, newestFirst, type Place, type Search } from "../../src/history/search.ts";

const top = { height: 100_000n, index: 0 };
const selector = (one: Place) => `${one.height} ${one.index}`;
const order = (one: Place, other: Place) => (isOlder(one, other) ? 1 : -1);

/** A node that counts every match, and refuses pages above `sizeMax`. */
function aSearch(
  places: readonly Place[],
  { sizeMax = 100, cost = { counted: 0 } },
): Search<Place> {
  return async ({ above, top: most, page, size }) => {
    await Promise.resolve();
    if (size > sizeMax) throw new ClientError({ code: "RPC_REFUSED", message: "lower per_page" });
    const found = places.filter(({ height }) => height > above && height <= most).toSorted(order);
    cost.counted += found.length;
    assert.ok(page === 1 || (page - 1) * size < found.length, "the page exists");
    return { total: found.length, hits: found.slice((page - 1) * size, page * size) };
  };
}

describe("a walk over an account's searches", () => {
  it("finds each match once and in order, however they are spread", async () => {
    const height = fc.oneof(fc.bigInt(1n, 4n), fc.bigInt(1n, 99_999n));
    const place = fc.record({ height, index: fc.nat(20) });
    const lists = fc.array(fc.uniqueArray(place, { selector, maxLength: 30, size: "max" }), {
      maxLength: 3,
    });
    const sizes = fc.integer({ min: 1, max: 8 });
    await fc.assert(
      fc.asyncProperty(lists, sizes, sizes, async (...[all, size, sizeMax]) => {
        const streams = all.map((one) =>
          newestFirst(aSearch(one, { sizeMax }), { before: top, size }),
        );
        const found = await Array.fromAsync(merged(streams), selector);
        assert.deepEqual(found, [...new Set(all.flat().toSorted(order).map(selector))]);
      }),
      { numRuns: 40 },
    );
  });

  it("makes the node count in proportion to the history's length", async () => {
    const places = Array.from({ length: 2000 }, (_, at) => ({ height: BigInt(at + 1), index: 0 }));
    const cost = { counted: 0 };
    await Array.fromAsync(newestFirst(aSearch(places, { cost }), { before: top, size: 20 }));
    assert.ok(cost.counted < 6 * places.length, String(cost.counted));
  });
});
