import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { fieldOrder } from "#notes";
import { decryptState, encryptState } from "#private-state";
import * as wires from "#private-wires";
import { alice, bob, carol, chainId, type Person } from "@pyralog/testnet/kit";
import { aCircuit, Market } from "../compute/a-market.ts";
import { anyOf } from "../proof-keys/a-registry.ts";
import { exported, stateOf } from "../proof-keys/exported.ts";

const circuit = aCircuit({
  outputs: ["newCommitment", "ciphertext[0]", "ciphertext[1]"],
  inputs: ["oldCommitment", "caller", "context"],
});
const first = { commitment: "5", ciphertext: ["1", "2"] };
type Call = ReturnType<typeof wires.callWire.decode>;

function create(market: Market, change: object = {}): string {
  const parties = [alice.address, bob.address];
  const envelopes = parties.map(() => Uint8Array.of(1));
  const value = { creator: alice.address, circuitId: 1n, parties, envelopes, state: first };
  return market.send(alice, anyOf(wires.createWire, { ...value, ...change }));
}

function aMarket(): Market {
  const market = new Market();
  assert.deepEqual([market.register(circuit), create(market), create(market)], ["ok", "ok", "ok"]);
  return market;
}

/** Leaves the commitment as it is, so that only the context tells two calls apart. */
function proved(
  market: Market,
  { by = bob, on = chainId }: { by?: Person; on?: string } = {},
): Call {
  const { instance } = market.ask(wires.queryWires.Instance, { id: 1n });
  const inputs = ["5", BigInt(instance.parties.indexOf(by.address)), wires.contextOf(instance, on)];
  const proof = market.prove(1n, ["5", "3", "4", ...inputs]);
  const state = { commitment: "5", ciphertext: ["3", "4"] };
  return { caller: by.address, instanceId: 1n, sequence: instance.sequence, state, proof };
}

function call(market: Market, value: Call): string {
  const from = [alice, carol].find(({ address }) => address === value.caller) ?? bob;
  return market.send(from, anyOf(wires.callWire, value));
}

describe("a private contract", () => {
  it("binds a call to its chain, instance, caller, sequence, commitment and ciphertext", () => {
    const market = aMarket();
    const own = proved(market);
    const changed = [
      proved(market, { on: "another-chain" }),
      { ...own, instanceId: 2n },
      { ...own, caller: alice.address },
      { ...own, state: { ...own.state, commitment: "6" } },
      { ...own, state: { ...own.state, ciphertext: ["3", "5"] } },
    ];
    for (const each of changed) assert.match(call(market, each), /^proof /);
    const message = anyOf(wires.callWire, own);
    assert.equal(market.send(bob, message, message), "privatecontracts 6");
    assert.deepEqual([call(market, own), call(market, own)], ["ok", "privatecontracts 6"]);
    assert.match(call(market, { ...own, sequence: 1n }), /^proof /);
    assert.equal(call(market, proved(market, { by: alice })), "ok");
    const { instances } = market.ask(wires.queryWires.Instances, {
      party: bob.address,
      pagination: undefined,
    });
    assert.deepEqual(
      instances.map(({ sequence }) => sequence),
      [2n, 0n],
    );
  });

  it("refuses strangers, other circuits and malformed states", () => {
    const market = aMarket();
    market.register({ ...circuit, inputs: ["oldCommitment", "prover", "context"] });
    const own = proved(market);
    const short = { commitment: "5", ciphertext: ["1"] };
    const outcomes = [
      create(market, { state: short }),
      create(market, { parties: [alice.address, alice.address] }),
      create(market, { envelopes: [new Uint8Array(257), Uint8Array.of(1)] }),
      call(market, { ...own, state: short }),
      market.send(bob, anyOf(wires.setKeyWire, { owner: bob.address, key: new Uint8Array(31) })),
      create(market, { circuitId: 2n }),
      call(market, { ...own, instanceId: 3n }),
      create(market, { parties: [bob.address, carol.address] }),
      call(market, { ...own, caller: carol.address }),
    ];
    assert.deepEqual(
      outcomes,
      [2, 2, 2, 2, 2, 3, 4, 5, 5].map((code) => `privatecontracts ${code}`),
    );
  });

  it("survives an export, and can be called afterwards", () => {
    const market = aMarket();
    market.send(
      bob,
      anyOf(wires.setKeyWire, { owner: bob.address, key: new Uint8Array(32).fill(9) }),
    );
    call(market, proved(market));
    const next = new Market({ document: exported(market.chain) });
    assert.deepEqual(
      stateOf(next.chain, "privatecontracts"),
      stateOf(market.chain, "privatecontracts"),
    );
    assert.equal(call(next, proved(next)), "ok");
  });

  it("has a state that only its key decrypts", () => {
    const element = fc.bigInt(0n, fieldOrder - 1n);
    const fields = fc.array(element, { minLength: 1, maxLength: wires.contractLimits.fieldsMax });
    const property = fc.property(fc.tuple(element, element, fields), ([key, nonce, list]) => {
      const plain = { key, nonce, fields: list };
      const state = encryptState(plain);
      assert.deepEqual(decryptState(state, key), plain);
      assert.equal(decryptState(state, (key + 1n) % fieldOrder), undefined);
    });
    fc.assert(property, { numRuns: 4 });
  });
});
