import assert from "node:assert/strict";
import { describe, it } from "mocha";
import {
  metricsUrl,
  planNodes,
  portsOf,
  portsOfBlock,
  rpcUrl,
  settingsOf,
} from "../../src/processes/plan.ts";

describe("planNodes", () => {
  it("gives node k the ports base + 10·k", () => {
    const plans = planNodes({ home: "/h", clusters: 3, basePort: 26_656 });
    assert.deepEqual(
      plans.map(({ name, home, p2pPort }) => ({ name, home, p2pPort })),
      [
        { name: "c0n0", home: "/h/c0n0", p2pPort: 26_656 },
        { name: "c1n0", home: "/h/c1n0", p2pPort: 26_666 },
        { name: "c2n0", home: "/h/c2n0", p2pPort: 26_676 },
      ],
    );
    const [first] = plans;
    assert.ok(first !== undefined);
    assert.equal(rpcUrl(first), "http://127.0.0.1:26657");
    assert.equal(metricsUrl(first), "http://127.0.0.1:26660/metrics");
  });

  it("names the machines of one cluster after another", () => {
    const plans = planNodes({ home: "/h", clusters: 2, nodes: 3, basePort: 26_656 });
    assert.deepEqual(
      plans.map(({ name, cluster, p2pPort }) => [name, cluster, p2pPort]),
      [
        ["c0n0", "c0", 26_656],
        ["c0n1", "c0", 26_666],
        ["c0n2", "c0", 26_676],
        ["c1n0", "c1", 26_686],
        ["c1n1", "c1", 26_696],
        ["c1n2", "c1", 26_706],
      ],
    );
  });

  it("gives no port twice, not even to the next block", () => {
    const clusters = 16;
    const ports = [26_656, 26_656 + portsOfBlock(clusters)].flatMap((basePort) =>
      planNodes({ home: "", clusters, basePort }).flatMap(portsOf),
    );
    assert.equal(new Set(ports).size, ports.length);
  });
});

function namesIn(text = ""): readonly string[] {
  return text.split(",").map((peer) => peer.replace(/@.*/, ""));
}

describe("settingsOf", () => {
  const nodes = planNodes({ home: "", clusters: 2, nodes: 3, basePort: 26_656 }).map((plan) => ({
    ...plan,
    peerId: plan.name,
  }));
  const settings = (index: number): Readonly<Record<string, string>> => {
    const node = nodes[index];
    assert.ok(node !== undefined);
    return settingsOf(node, nodes);
  };

  it("names all members of a cluster alike, at the ports of this start", () => {
    const members = "c0n0@127.0.0.1:2380,c0n1@127.0.0.1:2390,c0n2@127.0.0.1:2400";
    for (const index of [0, 1, 2]) assert.equal(settings(index)["cluster.members"], members);
  });

  it("links a machine to its cluster, to all first machines, and to those of its number", () => {
    assert.deepEqual(namesIn(settings(0)["p2p.persistent_peers"]).length, 5);
    const peers = namesIn(settings(1)["p2p.persistent_peers"]);
    assert.deepEqual(peers, ["c0n0", "c0n2", "c1n0", "c1n1"]);
  });
});
