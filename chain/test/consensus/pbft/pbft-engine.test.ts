import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, hexFromBytes } from "#base";
import { linksWire, pbftWire } from "#consensus/pbft";
import { encodeBlock } from "#types";
import { pbft } from "../../../src/consensus/pbft/pbft-engine.ts";
import { Network, ofKind, signAs } from "../links/a-network.ts";

const { kinds, messageWire, signBytes } = pbftWire;

function signed(fields) {
  const message = { ...messageWire.empty(), height: 1n, ...fields };
  return { ...message, signature: signAs(message.signer, signBytes(message)) };
}

function proposal({ block, blockId }, fields = {}) {
  const digest = linksWire.digestOf(blockId);
  return signed({ kind: kinds.prePrepare, digest, block: encodeBlock(block), ...fields });
}

const tell = (node, message) => node.hear(messageWire.encode(message));
const kindOf = (payload) => messageWire.decode(payload).kind;
const views = ({ nodes }) => nodes.map(({ engine }) => engine.status().view);

function sent(effects, kind) {
  return ofKind(effects, "broadcast")
    .map(({ bytes }) => messageWire.decode(linksWire.decodeFrame(bytes).payload))
    .filter((message) => message.kind === kind);
}

describe("the pbft engine", () => {
  it("keeps its leader until it fails, and then the next one", () => {
    const network = new Network(pbft);
    network.run(3500);
    assert.deepEqual(views(network), [0, 0, 0, 0, 0]);
    network.nodes[0].isDown = true;
    network.run(10_000);
    network.assertAgreed(7, [1, 2, 3, 4]);
    assert.deepEqual(views(network).slice(1), [1, 1, 1, 1]);
  });

  it("replaces a leader that proposes two blocks, before any timeout", () => {
    const network = new Network(pbft);
    const [leader, ...backups] = network.nodes;
    leader.isDown = true;
    const [one, two] = [proposal(leader.build()), proposal(leader.build())];
    for (const [index, told] of [one, two, two].entries()) {
      const votes = [kinds.prepare, kinds.commit].map((kind) =>
        signed({ kind, digest: told.digest }),
      );
      for (const message of [told, ...(index === 0 ? votes : [])]) tell(backups[index], message);
    }
    network.run(4000);
    network.assertAgreed(2, [1, 2, 3, 4]);
    assert.deepEqual(views(network).slice(1), [1, 1, 1, 1]);
  });

  it("agrees on the one of two blocks that its leader helps to a quorum", () => {
    const network = new Network(pbft);
    const [leader, ...backups] = network.nodes;
    leader.isDown = true;
    const [one, two] = [proposal(leader.build()), proposal(leader.build())];
    for (const [index, told] of [one, two, two].entries()) {
      const votes = [kinds.prepare, kinds.commit].map((kind) =>
        signed({ kind, digest: told.digest }),
      );
      for (const message of [told, ...votes]) tell(backups[index], message);
    }
    network.run(10_000);
    network.assertAgreed(3, [1, 2, 3, 4]);
    assert.equal(
      hexFromBytes(linksWire.digestOf(backups[0].decided[0].blockId)),
      hexFromBytes(two.digest),
    );
  });

  it("proposes a prepared block again in the next view, across a crash of all", () => {
    const network = new Network(pbft);
    const [leader, ...others] = network.nodes;
    network.passes = ({ to, payload, final }) =>
      final === undefined && (to === 0 || kindOf(payload) !== kinds.commit);
    network.run(1000);
    assert.deepEqual(
      network.nodes.map(({ decided }) => decided.length),
      [1, 0, 0, 0, 0],
    );
    leader.isDown = true;
    for (const node of others) node.start();
    network.passes = ({ payload }) => {
      const { kind, view } = messageWire.decode(payload);
      return view > 0 || kind !== kinds.commit;
    };
    network.run(7000);
    network.assertAgreed(1);
  });

  it("prepares no second block in a view after a crash", () => {
    const [leader, backup] = new Network(pbft).nodes;
    const first = proposal(leader.build());
    tell(backup, first);
    backup.start();
    tell(backup, proposal(leader.build()));
    const digests = sent(backup.effects, kinds.prepare).map(({ digest }) => hexFromBytes(digest));
    assert.deepEqual(digests, [hexFromBytes(first.digest)]);
  });

  it("signs nothing at a height whose records a checkpoint has dropped", () => {
    const network = new Network(pbft, { params: { checkpoint_interval: 4 } });
    const [leader, backup] = network.nodes;
    network.run(11_500);
    assert.ok(backup.records.length <= 5);
    for (const node of [leader, backup]) node.decided.length = 0;
    backup.start();
    assert.deepEqual(ofKind(tell(backup, proposal(leader.build())), "broadcast"), []);
  });

  it("punishes a peer for a proposal that its view does not justify", () => {
    const [leader, next, backup] = new Network(pbft).nodes;
    const { digest } = proposal(leader.build());
    const change = (signer, fields = {}) =>
      signed({ kind: kinds.viewChange, view: 1, signer, ...fields });
    const newView = (viewChanges) => proposal(next.build(), { view: 1, signer: 1, viewChanges });
    for (const wrong of [
      proposal(next.build(), { signer: 1 }),
      proposal(leader.build(), { digest }),
      newView([change(0), change(1)]),
      newView([change(0), change(1), change(1)]),
      newView([change(0), change(1), change(3, { view: 2 })]),
      newView([change(0), change(1), change(3, { digest })]),
      change(0, { digest }),
    ]) {
      assert.deepEqual(tell(backup, wrong), [
        { kind: "punish", peer: "4", reason: "MESSAGE_INVALID" },
      ]);
    }
    const right = newView([change(0), change(1), change(3)]);
    assert.equal(sent(tell(backup, right), kinds.prepare).length, 1);
  });

  it("replaces a leader whose clock is far off", () => {
    const network = new Network(pbft);
    network.nodes[0].clockSeconds = 3600;
    network.run(2500);
    network.assertAgreed(2);
    assert.deepEqual(views(network), [1, 1, 1, 1, 1]);
  });

  it("replaces a leader that leaves a transaction out between two checkpoints", () => {
    const network = new Network(pbft, { params: { checkpoint_interval: 2 } });
    for (const node of network.nodes) node.txs = [bytesFromText("censored")];
    network.run(4500);
    network.assertAgreed(4);
    assert.deepEqual(views(network), [1, 1, 1, 1, 1]);
  });

  it("stops a node whose state differs from a stable checkpoint", () => {
    const network = new Network(pbft, { params: { checkpoint_interval: 2 } });
    network.nodes[3].appHash = bytesFromText("other");
    network.run(3500);
    const halts = network.nodes.map(({ effects }) => ofKind(effects, "halt")[0]?.error.code);
    assert.deepEqual(halts, [undefined, undefined, undefined, "STATE_DIVERGED", undefined]);
    network.assertAgreed(3, [0, 1, 2, 4]);
  });
});
