import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { createHeight, txHash } from "@pyralog/chain/types";
import { SimWorld } from "../../../../../testnet/src/simulator/ports/index.ts";
import { aChain, anEvent, aTxResult, someResults } from "../a-chain.ts";
import { inStores, openStores, wanted } from "../an-index.ts";

interface Run {
  readonly heights: number;
  readonly kept: number;
  readonly runsPerSpan: number;
  /** Heights between restarts. */
  readonly uptime: number;
}

const txsPerBlock = 4;
const txsOf = (height: number): Uint8Array[] =>
  Array.from({ length: txsPerBlock }, (_, index) => Uint8Array.of(height >> 8, height, index));

/** Indexes a chain that is pruned every ten heights. Returns the index's size after each height. */
async function grow(world: SimWorld, run: Run): Promise<readonly number[]> {
  const chain = aChain(
    1,
    Array.from({ length: run.heights }, (_, at) => txsOf(at + 1)),
  );
  const sizes: number[] = [];
  for (let first = 0; first < chain.length; first += run.uptime) {
    const ports = world.boot("node");
    await world.finish(async () => {
      const { blocks, states, index } = await openStores(ports, run);
      for (const saved of chain.slice(first, first + run.uptime)) {
        const { header, txs } = saved.block;
        const { height } = header;
        const pays = txs.map((_, at) =>
          aTxResult([anEvent("pay", { id: `${height}/${at}`, a: "1" })]),
        );
        await blocks.saveBlock(saved);
        const results = { height, value: someResults(pays) };
        await states.save({ state: new Uint8Array(1), validators: [], params: [], results });
        await index.indexBlock({ height, txs });
        const retain = height - BigInt(run.kept) + 1n;
        if (height % 10n === 0n && retain > 1n) await blocks.prune(createHeight(retain));
        sizes.push(world.table("node", "index").entries.length);
      }
    });
  }
  return sizes;
}

describe("the event index of a pruned chain", () => {
  it("stops growing, even if the node restarts more often than a pass takes", async () => {
    const run = { heights: 400, kept: 50, runsPerSpan: 20, uptime: 2 };
    const sizes = await grow(new SimWorld({ seed: 1 }), run);
    const whenFull = sizes[run.kept + 10] ?? 0;
    assert.ok(Math.max(...sizes) < 1.5 * whenFull, `${Math.max(...sizes)} of ${whenFull}`);
  });

  it("finds every transaction that is kept, and no other", () =>
    fc.assert(
      fc.asyncProperty(
        fc.record({
          heights: fc.integer({ min: 20, max: 60 }),
          kept: fc.integer({ min: 1, max: 25 }),
          runsPerSpan: fc.constantFrom(1, 30, 1_000),
          uptime: fc.integer({ min: 3, max: 60 }),
        }),
        async (run) => {
          const world = new SimWorld({ seed: 2 });
          await grow(world, run);
          await inStores(world, async ({ blocks, index }) => {
            const base = Number(blocks.base);
            const { total } = await index.searchTxs(wanted("pay.a = '1'"));
            assert.equal(total, (run.heights - base + 1) * txsPerBlock);
            for (let height = 1; height <= run.heights; height++) {
              const byEvent = await index.searchTxs(wanted(`pay.id = '${height}/0'`));
              const byHash = txsOf(height).filter((tx) => index.tx(txHash(tx)) !== undefined);
              const expected = height < base ? [0, 0] : [1, txsPerBlock];
              assert.deepEqual([byEvent.total, byHash.length], expected, `height ${height}`);
            }
          });
        },
      ),
      { numRuns: 12 },
    ));
});
