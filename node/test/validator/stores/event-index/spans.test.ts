import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { txHash, type TxResult } from "@pyralog/chain/types";
import { SimWorld } from "../../../../../testnet/src/simulator/ports/index.ts";
import { anEvent, aTxResult, someResults } from "../a-chain.ts";
import { inStores, saveAll, wanted, type IndexedBlockOfTest } from "../an-index.ts";

const name = fc.constantFrom("ann", "bob", "");
/** Of several forms, which come in any order. */
const result: fc.Arbitrary<TxResult> = fc.oneof(
  fc.tuple(name, name).map(([from, to]) => aTxResult([anEvent("pay", { from, to })])),
  name.map((from) => aTxResult([anEvent("pay", { from }), anEvent("pay", { from: "ann" })])),
  fc.constant(aTxResult()),
);
const chain = fc.record({
  blocks: fc.array(fc.array(result, { maxLength: 70 }), { minLength: 1, maxLength: 5 }),
  runsPerSpan: fc.constantFrom(1, 30, 1_000),
});

const pays = (from: string): TxResult => aTxResult([anEvent("pay", { from })]);

let made = 0;
function aBlockOf(results: readonly TxResult[]): IndexedBlockOfTest {
  const txs = results.map(() => Uint8Array.of(1, made >> 16, made >> 8, made++));
  return { txs, results: someResults(results) };
}

function hasValue({ events }: TxResult, { key, value }: { key: string; value: string }): boolean {
  return events.some(({ attributes }) =>
    attributes.some((attribute) => attribute.key === key && attribute.value === value),
  );
}

describe("the spans of the event index", () => {
  it("find each transaction that has a value, whatever stands between and is written", () =>
    fc.assert(
      fc.asyncProperty(chain, async ({ blocks, runsPerSpan }) => {
        const world = new SimWorld({ seed: 1 });
        await saveAll(world, { first: 1, blocks: blocks.map(aBlockOf), runsPerSpan });
        await inStores(world, async ({ index }) => {
          for (const key of ["from", "to"]) {
            for (const value of ["ann", "bob", "eve"]) {
              const { hits } = await index.searchTxs(wanted(`pay.${key} = '${value}'`));
              const found = hits.map((hit) => `${hit.height}/${hit.index}`);
              const expected = blocks.flatMap((results, height) =>
                results.flatMap((each, place) =>
                  hasValue(each, { key, value }) ? [`${height + 1}/${place}`] : [],
                ),
              );
              assert.deepEqual(found, expected, `${key} ${value}`);
            }
          }
        });
      }),
      { numRuns: 60 },
    ));

  it("give a value that is everywhere a record of its own, and find its neighbours beside it", async () => {
    const results = Array.from({ length: 400 }, (_, number) =>
      number % 2 === 0 ? pays("ann") : pays(`payer ${number}`),
    );
    const world = new SimWorld({ seed: 2 });
    const block = aBlockOf(results);
    await saveAll(world, { first: 1, blocks: [block], runsPerSpan: 1 });
    const own = world.table("node", "index").entries.filter(([key]) => key[2] === 0x75);
    assert.equal(own.length, 1);
    await inStores(world, async ({ index }) => {
      assert.equal((await index.searchTxs(wanted("pay.from = 'ann'"))).total, 200);
      for (let number = 1; number < 400; number += 2) {
        const { hits } = await index.searchTxs(wanted(`pay.from = 'payer ${number}'`));
        assert.deepEqual(
          hits.map((hit) => hit.index),
          [number],
        );
      }
      assert.equal(index.tx(txHash(block.txs[7] ?? new Uint8Array(0)))?.index, 7);
    });
  });
});
