import assert from "node:assert/strict";
import { describe, it } from "mocha";
import type { NodeView } from "@pyralog/explorer/api";
import { mergeMap, type MapSources } from "../../src/runtime/explorer/merge-map.ts";

const link = {
  peerId: "b",
  peerName: "b",
  prefix: "/app/",
  role: "peer",
  state: "streaming",
  lagMs: 7,
  backlog: 0,
};

/** The view of a member of cluster `a`, for which `first` leads and signs. */
function aView(node: string, first: string): NodeView {
  const members = ["a0", "a1", "a2"].map((id) => {
    const isFirst = id === first;
    return {
      id,
      name: id,
      isReachable: null,
      isLeader: isFirst,
      isLearner: false,
      isSigner: isFirst,
    };
  });
  const links = node === first ? [link] : [];
  return {
    node,
    cluster: { id: "a", name: "a", region: "", isSelf: true, hasDetails: true, members, links },
  };
}

function membersOf(peers: MapSources["peers"]): readonly string[] | undefined {
  const [cluster] = mergeMap({ own: aView("a2", "a0"), known: [], peers }, true).clusters;
  return cluster?.members.map(({ isReachable, isLeader, isSigner }) =>
    [String(isReachable), isLeader ? "leader" : "", isSigner ? "signer" : ""].join(" ").trim(),
  );
}

describe("the explorer's map", () => {
  it("takes the links from the leader", () => {
    const peers = [{ view: aView("a0", "a0"), isLive: true }];
    const { clusters } = mergeMap({ own: aView("a2", "a0"), known: [], peers }, true);
    assert.deepEqual(clusters[0]?.links, [link]);
    assert.deepEqual(membersOf(peers), ["true leader signer", "null", "true"]);
  });

  it("gives no role to a member that has stopped answering", () => {
    const dead = { view: aView("a0", "a0"), isLive: false };
    assert.deepEqual(membersOf([dead]), ["false", "null", "true"]);
    const elected = { view: aView("a1", "a1"), isLive: true };
    assert.deepEqual(membersOf([dead, elected]), ["false", "true leader signer", "true"]);
  });

  it("uses no node's own view for a visitor who may not see details", () => {
    assert.deepEqual(mergeMap({ own: aView("a0", "a0"), known: [], peers: [] }, false), {
      clusters: [],
    });
  });
});
