import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ok } from "@pyralog/chain/base";
import { storageWires } from "@pyralog/chain/modules";
import { Auditor } from "#federation/storage";

/** The links that a member sends in the twenty blocks after an audit opened at height 100. */
async function sentBy({ isLeader, finalityDepth }) {
  const terms = { ...storageWires.termsWire.empty(), audits: 5 };
  const status = storageWires.dealStatus.revealing;
  const deal = { ...storageWires.dealWire.empty(), id: 1n, terms, status, dueHeight: 110n };
  const sent = [];
  let height = 100n;
  const auditor = new Auditor({
    ask: () => Promise.resolve(ok({ deals: [deal], pagination: { nextKey: new Uint8Array() } })),
    read: () => Promise.resolve(ok({ value: new Uint8Array(32), isLeader })),
    operator: () => "",
    finalityDepth: () => finalityDepth,
    send: (_, timeoutBlocks) => Promise.resolve(ok(sent.push([height, timeoutBlocks]))),
    timers: { pause: () => Promise.resolve() },
    log: { write: () => assert.fail("nothing is logged") },
  });
  for (; height < 120n; height++) await auditor.block(height);
  return sent;
}

describe("the storage auditor", () => {
  it("repeats its message every four blocks, and as a follower waits as long", async () => {
    const sent = [100n, 104n, 108n, 112n, 116n].map((height) => [height, 10n]);
    assert.deepEqual(await sentBy({ isLeader: true, finalityDepth: 0n }), sent);
    assert.deepEqual(await sentBy({ isLeader: false, finalityDepth: 0n }), sent.slice(1));
  });

  it("allows for the mined blocks that become final before its message can", async () => {
    const sent = [100n, 116n].map((height) => [height, 22n]);
    assert.deepEqual(await sentBy({ isLeader: true, finalityDepth: 12n }), sent);
    assert.deepEqual(await sentBy({ isLeader: false, finalityDepth: 12n }), sent.slice(1));
  });
});
