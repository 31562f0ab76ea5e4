import assert from "node:assert/strict";
import { bigEndian, bytesFromText } from "@pyralog/chain/base";
import { describe, it } from "mocha";
import { messageType } from "#cluster/raft";
import { aCluster } from "./a-cluster.ts";

function aLedCluster() {
  const cluster = aCluster(5, { readerConfirms: true });
  cluster.nodes[0].campaign();
  cluster.settle();
  return cluster;
}

const isResponse = ({ type }) => type === messageType.heartbeatResponse;
const touchesFirst = ({ from, to }) => from === 1 || to === 1;

describe("a leader's read", () => {
  it("is not confirmed by late responses to a read whose request arrives twice", () => {
    const { nodes, settle, reads } = aLedCluster();
    const [deposed, reader, successor] = nodes;
    const late = [];
    reader.readIndex(bytesFromText("repeated"));
    settle((message) => {
      if (message.type === messageType.readIndex) late.push(message);
      return isResponse(message) && message.from > 3 && late.push(message) > 0;
    });
    assert.deepEqual([reads[1].length, late.length], [1, 3]);
    successor.campaign();
    settle(touchesFirst);
    assert.ok(successor.status().hardState.commit > deposed.status().hardState.commit);

    deposed.readIndex(bytesFromText("stale"));
    for (const message of late) deposed.step(message);
    settle(touchesFirst);
    assert.deepEqual([deposed.status().role, reads[0]], ["leader", []]);
  });

  it("is not confirmed by a context that no heartbeat carried", () => {
    const { nodes, settle, reads } = aLedCluster();
    const held = [];
    nodes[0].readIndex(bytesFromText("read"));
    settle((message) => isResponse(message) && held.push(message) > 0);
    for (const context of [bigEndian(2n, 8), bigEndian(1n, 7)]) {
      for (const message of held) nodes[0].step({ ...message, context });
    }
    settle();
    assert.deepEqual(reads[0], []);
    for (const message of held) nodes[0].step(message);
    settle();
    assert.equal(reads[0].length, 1);
  });
});
