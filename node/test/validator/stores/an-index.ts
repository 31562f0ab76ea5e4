/** An event index with the stores that it reads from, in a simulated world. */
import assert from "node:assert/strict";
import { parseQuery, type Query } from "@pyralog/chain/query";
import type { BlockResults } from "@pyralog/chain/types";
import { BlockStore, EventIndex, StateStore, type EventSearch } from "#validator/stores";
import type { SimPorts, SimWorld } from "../../../../testnet/src/simulator/ports/index.ts";
import { aChain, someResults } from "./a-chain.ts";

export interface Stores {
  readonly blocks: BlockStore;
  readonly states: StateStore;
  readonly index: EventIndex;
}

export interface IndexedBlockOfTest {
  readonly txs: readonly Uint8Array[];
  readonly results: BlockResults;
}

export const secret = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8);

export async function openStores(
  ports: SimPorts,
  { runsPerSpan }: { readonly runsPerSpan?: number | undefined } = {},
): Promise<Stores> {
  const blocks = await BlockStore.open(ports.table("chain"), "b/");
  const states = await StateStore.open(ports.table("chain"), "s/");
  const { timers } = ports;
  const table = ports.table("index");
  return {
    blocks,
    states,
    index: await EventIndex.open({
      table,
      prefix: "i/",
      timers,
      turns: timers,
      blocks,
      states,
      secret,
      ...(runsPerSpan === undefined ? {} : { runsPerSpan }),
    }),
  };
}

export function inStores<Value>(
  world: SimWorld,
  work: (stores: Stores) => Promise<Value>,
): Promise<Value> {
  const ports = world.boot("node");
  return world.finish(async () => work(await openStores(ports)));
}

/** Saves and indexes the blocks, the first at that height. */
export async function saveAll(
  world: SimWorld,
  chain: {
    readonly first: number;
    readonly blocks: readonly IndexedBlockOfTest[];
    readonly runsPerSpan?: number | undefined;
  },
): Promise<void> {
  const saved = aChain(
    chain.first,
    chain.blocks.map(({ txs }) => txs),
  );
  const ports = world.boot("node");
  await world.finish(async () => {
    const { blocks, states, index } = await openStores(ports, chain);
    for (const [place, block] of saved.entries()) {
      const { results, txs } = chain.blocks[place] ?? { results: someResults([]), txs: [] };
      const { height } = block.block.header;
      await blocks.saveBlock(block);
      const update = { state: new Uint8Array(1), validators: [], params: [] };
      await states.save({ ...update, results: { height, value: results } });
      await index.indexBlock({ height, txs });
    }
  });
}

function queryOf(text: string): Query {
  const parsed = parseQuery(text);
  assert.equal(parsed.kind, "ok", text);
  return parsed.value;
}

export function wanted(text: string, page: Partial<EventSearch> = {}): EventSearch {
  return { query: queryOf(text), order: "ascending", skip: 0, limit: 1_000, ...page };
}
