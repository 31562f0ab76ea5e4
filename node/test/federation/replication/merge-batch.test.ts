import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import { absent, afterWrite, keyStateWire, withRevisions } from "#cluster/crdt";
import { batchWire } from "#cluster/replicas";
import { activeActive, federated, keyOf } from "./a-federation.ts";

const stamp = { actor: 1, counter: 1, time: 1 };
const state = afterWrite(absent, { type: 0, stamp, value: bytesFromText("v") });
const canonical = keyStateWire.encode(state);
const entries = keyStateWire.encode({ ...state, context: [] });
const context = keyStateWire.encode({ ...state, entries: [] });
const revisions = { create: 1, mod: 1, version: 1, time: 0 };

const encodings = {
  "in that encoding": canonical,
  "with an unknown field": concatBytes([canonical, Uint8Array.of(0x18, 1)]),
  "with its fields out of order": concatBytes([context, entries]),
  "with an overlong tag": concatBytes([Uint8Array.of(0x8a, 0), canonical.subarray(1)]),
  "with revisions that the mode drops": keyStateWire.encode(withRevisions(state, revisions)),
};

describe("a peer's state is logged in the canonical encoding", () => {
  for (const [name, encoded] of Object.entries(encodings)) {
    it(
      `if it arrives ${name}`,
      federated(async ({ c0, share }) => {
        await share([activeActive, activeActive]);
        const { log } = c0.backend.machine.replicas;
        const { position } = log;
        const transactions = [{ ...stamp, changes: [{ key: keyOf("k"), state: encoded }] }];
        const batch = { ...batchWire.empty(), transactions };
        const ownActor = Number.parseInt(c0.status?.actor ?? "", 16);
        const terms = { peerActor: 1, ownActor, epoch: 0, hasRevisions: false };
        await c0.command({ peer: "id-c1", merge: { session: 1, number: 1, ...terms, batch } });
        const logged = [...log.after(position)].map((version) => log.read(version).state);
        assert.deepEqual(logged, [canonical]);
      }),
    );
  }
});
