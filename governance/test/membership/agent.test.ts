import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { createHeight } from "@pyralog/chain/types";
import { genesisAppState } from "@pyralog/node/validator/app";
import { alice, aPerson, bob, genesisParts, type AnyMessage } from "@pyralog/testnet/kit";
import { joinWire, queryWires, setAgentWire, type Cluster } from "../../src/membership/wire.ts";
import { operatorOf, StakedChain, unit } from "../a-staked-chain.ts";
import { checkCarriedOver } from "../carried-over.ts";
import { aChainBeforeHardening } from "../proposals.ts";

const encryptionKey = new Uint8Array(32).fill(7);
const op0 = aPerson("op0");

function naming(agent: string, key = encryptionKey): AnyMessage {
  const value = setAgentWire.encode({ operator: operatorOf(op0), agent, encryptionKey: key });
  return { typeUrl: `/${setAgentWire.name}`, value };
}

function clusterIn({ chain }: StakedChain): Cluster {
  const data = queryWires.Cluster.request.encode({ operator: operatorOf(op0) });
  const value = chain.value("/pyralog.membership.v1.Query/Cluster", data);
  return queryWires.Cluster.response.decode(value).cluster;
}

function aChain(options: ConstructorParameters<typeof StakedChain>[1] = {}): StakedChain {
  const accounts = [alice, op0].map(({ address }) => ({ address, amount: 100n * unit }));
  const { upgrade: _, ...old } = genesisAppState(genesisParts({ accounts }));
  const { node } = options;
  const staked = new StakedChain(
    {},
    node === undefined ? { genesis: { accounts } } : { node, appState: old },
  );
  staked.block();
  return staked;
}

describe("a cluster's agent", () => {
  it("is named by the operator, replaced, and taken back", () => {
    const staked = aChain();
    const { height } = clusterIn(staked);
    staked.does(op0, naming(alice.address));
    assert.deepEqual(clusterIn(staked).encryptionKey, encryptionKey);
    staked.does(op0, naming(bob.address, encryptionKey.toReversed()));
    const cluster = clusterIn(staked);
    assert.deepEqual([cluster.agent, cluster.height], [bob.address, height]);
    staked.does(op0, naming("", new Uint8Array(0)));
    assert.equal(clusterIn(staked).agent, "");
  });

  it("stays when the operator says something else of the cluster", () => {
    const staked = aChain();
    staked.does(op0, naming(alice.address));
    const facts = { name: "new", region: "here", endpoints: [], version: "", workNonce: 0n };
    const value = joinWire.encode({ operator: operatorOf(op0), ...facts });
    staked.does(op0, { typeUrl: `/${joinWire.name}`, value });
    const { name, agent } = clusterIn(staked);
    assert.deepEqual([name, agent], ["new", alice.address]);
  });

  it("is refused without a key, with half of one, and from anybody else", () => {
    const staked = aChain();
    const refused = [
      naming(alice.address, new Uint8Array(0)),
      naming(alice.address, new Uint8Array(31)),
      naming("", encryptionKey),
      naming("nobody"),
    ];
    for (const message of refused) {
      assert.notEqual(staked.tries(op0, message).txResults[0]?.code, 0);
    }
    assert.notEqual(staked.tries(alice, naming(alice.address)).txResults[0]?.code, 0);
    assert.equal(clusterIn(staked).agent, "");
  });

  it("comes to a chain that began earlier at the height of the upgrade", () => {
    const upgrades = [
      { name: "governance", height: createHeight(3n) },
      { name: "across", height: createHeight(6n) },
    ];
    const staked = aChain({ node: { upgrades } });
    staked.blocks(3);
    const [early] = staked.tries(op0, naming(alice.address)).txResults;
    assert.match(early?.log ?? "", /unable to resolve type URL/);
    assert.throws(() => staked.chain.value("/pyralog.across.v1.Query/Params"), /unknown/);
    staked.does(op0, naming(alice.address));
    assert.equal(clusterIn(staked).agent, alice.address);
    staked.chain.value("/pyralog.across.v1.Query/Params");
  });
});

/** Alice and bob run the clusters; the agent is op0's account. */
function names(
  staked: StakedChain,
  { by, key = encryptionKey }: { readonly by: typeof alice; readonly key?: Uint8Array },
): string {
  const operator = operatorOf(by);
  const joining = joinWire.encode({ ...joinWire.empty(), operator, name: "shop" });
  const agent = key.length === 0 ? "" : op0.address;
  const value = setAgentWire.encode({ operator, agent, encryptionKey: key });
  const messages = [
    { typeUrl: `/${joinWire.name}`, value: joining },
    { typeUrl: `/${setAgentWire.name}`, value },
  ];
  return staked.tries(by, ...messages).txResults[0]?.log ?? "no result";
}

describe("an agent that another cluster names", () => {
  it("is refused until that one lets it go; its account alone is not reserved", () => {
    const staked = new StakedChain();
    assert.deepEqual([names(staked, { by: alice }), names(staked, { by: alice })], ["", ""]);
    assert.match(names(staked, { by: bob }), /another cluster names the agent .* agent rotate/);
    assert.equal(names(staked, { by: bob, key: new Uint8Array(32).fill(8) }), "");
    assert.equal(names(staked, { by: alice, key: new Uint8Array(0) }), "");
    assert.equal(names(staked, { by: bob }), "");
    checkCarriedOver(staked);
  });

  it("is accepted before the upgrade hardening, and stays through it and an export", () => {
    const staked = aChainBeforeHardening({ hardeningAt: 4n });
    assert.deepEqual([names(staked, { by: alice }), names(staked, { by: bob })], ["", ""]);
    staked.blocks(2);
    checkCarriedOver(staked);
    assert.deepEqual(
      [names(staked, { by: alice }), names(staked, { by: bob, key: new Uint8Array(0) })],
      ["", ""],
    );
    assert.match(names(staked, { by: bob }), /another cluster names/);
  });
});
