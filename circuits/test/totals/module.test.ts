import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { commitWire, queryWires, totalsLimits } from "#totals-wires";
import { alice, bob } from "@pyralog/testnet/kit";
import { Market } from "../compute/a-market.ts";
import { anyOf } from "../proof-keys/a-registry.ts";
import { exported, stateOf } from "../proof-keys/exported.ts";

const commitment = {
  owner: alice.address,
  root: new Uint8Array(32).fill(7),
  count: 3n,
  prefix: "/accounts/",
  revision: 42n,
  field: "balance",
  decimals: 2,
  signed: true,
  missing: 1n,
};

const commit = (market: Market, change = {}): string =>
  market.send(
    change.owner === bob.address ? bob : alice,
    anyOf(commitWire, { ...commitment, ...change }),
  );

describe("the module totals", () => {
  it("keeps a commitment under its owner's one spelling, with its height", () => {
    const market = new Market();
    assert.equal(commit(market, { owner: alice.address.toUpperCase() }), "ok");
    const { published } = market.ask(queryWires.Commitment, commitment);
    assert.deepEqual([published?.commitment, published?.height], [commitment, market.chain.height]);
    const other = { ...commitment, owner: bob.address, pagination: undefined };
    assert.equal(market.ask(queryWires.Commitment, other).published, undefined);
    assert.deepEqual(market.ask(queryWires.Commitments, other).commitments, []);
    const own = { owner: alice.address, pagination: undefined };
    assert.deepEqual(market.ask(queryWires.Commitments, own).commitments, [published]);
  });

  it("ALREADY_COMMITTED: never changes a commitment, and lets nobody take a root first", () => {
    const market = new Market();
    assert.equal(commit(market, { owner: bob.address }), "ok");
    assert.equal(commit(market), "ok");
    assert.equal(commit(market, { field: "debt" }), "totals 3");
  });

  it("MESSAGE_INVALID: refuses each field beyond its range", () => {
    const market = new Market();
    const changes = [
      { root: new Uint8Array(31) },
      { count: 0n, missing: 0n },
      { count: BigInt(totalsLimits.recordsMax) + 1n },
      { missing: 3n },
      { revision: 2n ** 63n },
      { prefix: "é".repeat(129) },
      { field: "" },
      { field: "x".repeat(65) },
      { decimals: 19 },
    ];
    for (const change of changes) assert.equal(commit(market, change), "totals 2");
    assert.deepEqual(stateOf(market.chain, "totals"), []);
  });

  it("exports its commitments, and starts again from them", () => {
    const market = new Market();
    assert.equal(commit(market), "ok");
    assert.equal(
      commit(market, { owner: bob.address, prefix: "", revision: 2n ** 63n - 1n }),
      "ok",
    );
    const again = new Market({ document: exported(market.chain) });
    assert.deepEqual(stateOf(again.chain, "totals"), stateOf(market.chain, "totals"));
  });
});
