import assert from "node:assert/strict";
import { beforeEach, describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import type { HeightEvents } from "@pyralog/chain/modules";
import { createAddress } from "@pyralog/chain/types";
import type { InDoubt, PreparedPart } from "#cluster/machine";
import {
  Participant,
  type ParticipantEffect,
  type ParticipantOptions,
  type Gap,
  type Recalled,
  type SubmittedPart,
} from "#federation/cross-cluster";

const cluster = createAddress(new Uint8Array(20).fill(1));
const other = createAddress(new Uint8Array(20).fill(2));
const sealed = Uint8Array.of(1);
const limits = { deadlineHeightsMax: 100n, accountKeysMax: 10 };

const aPart = (id: bigint, more: Partial<SubmittedPart> = {}): SubmittedPart => ({
  id,
  sender: createAddress(new Uint8Array(20).fill(9)),
  cluster,
  sealed,
  deadline: 50n,
  ...more,
});

const events = (height: bigint, more: Partial<HeightEvents>): HeightEvents => ({
  height,
  submitted: [],
  answered: [],
  decided: [],
  ...more,
});

const prepared = (id: bigint, isAnswered = false): PreparedPart => ({
  part: { ...etcd.chainPartWire.empty(), id },
  isYes: true,
  reason: "",
  reads: undefined,
  keysHeld: 1,
  isAnswered,
  decision: 0,
});

const read = (through: bigint, brought: readonly HeightEvents[] = []) =>
  ({ kind: "read", heights: { base: 1n, through, events: brought } }) as const;
const readFrom = (base: bigint, through: bigint) =>
  ({ kind: "read", heights: { base, through, events: [] } }) as const;
const recalled = (gap: Gap, more: Partial<Recalled>) =>
  ({
    kind: "recalled",
    gap,
    recalled: { outcomes: [], forgotten: [], missed: [], isComplete: true, ...more },
  }) as const;
const tip = (at: bigint) => ({ kind: "height", height: at }) as const;

function proposed(effects: readonly ParticipantEffect[]): etcd.ChainHeight {
  const [effect] = effects;
  assert.ok(effect?.kind === "propose" && effects.length === 1);
  return effect.chainHeight;
}

describe("a cluster's side of transactions across clusters", () => {
  let height: bigint | undefined;
  let waiting: readonly PreparedPart[];
  let doubts: readonly InDoubt[];
  let [isBehind, maySkip] = [false, false];

  beforeEach(() => {
    height = 1n;
    [isBehind, maySkip] = [false, false];
    [waiting, doubts] = [[], []];
  });

  const aFederation = (more: Partial<ParticipantOptions> = {}): Participant =>
    new Participant({
      cluster,
      limits,
      initialHeight: 1n,
      state: () => ({ height, waiting: () => waiting, inDoubt: () => doubts, isBehind, maySkip }),
      open: ({ sealed: bytes }) =>
        bytes.length === 0 ? undefined : { txn: etcd.txnRequestWire.empty(), replyKey: bytes },
      ...more,
    });

  it("withholds the values of a sale when its vote could miss the deadline", () => {
    const payment = { payee: sealed, amount: "5", isOnlyPart: true };
    waiting = [5n, 6n].map((deadline) => {
      const one = prepared(deadline);
      return { ...one, part: { ...one.part, deadline, payment, replyKey: sealed } };
    });
    assert.deepEqual(aFederation().step(tip(1n)), [{ kind: "answer", parts: waiting.slice(1) }]);
  });

  it("reads new heights, and proposes the relevant ones in order", () => {
    const federation = aFederation();
    assert.deepEqual(federation.step(tip(4n)), [{ kind: "read", from: 2n }]);
    assert.deepEqual(federation.step(tip(5n)), []);
    const brought = [
      events(2n, { submitted: [aPart(7n), aPart(7n, { cluster: other })] }),
      events(3n, {
        submitted: [aPart(8n, { cluster: other })],
        decided: [{ id: 8n, isCommitted: true }],
      }),
      events(5n, { decided: [{ id: 7n, isCommitted: false }] }),
    ];
    const first = proposed(federation.step(read(5n, brought)));
    assert.deepEqual([first.height, first.parts.length, first.accountKeysMax], [2n, 1, 10]);
    height = 2n;
    const second = proposed(federation.step({ kind: "proposed" }));
    assert.deepEqual([second.height, second.outcomes], [5n, [{ id: 7n, isCommitted: false }]]);
  });

  it("proposes again what was refused", () => {
    const federation = aFederation();
    federation.step(tip(2n));
    federation.step(read(2n, [events(2n, { submitted: [aPart(7n)] })]));
    assert.equal(proposed(federation.step({ kind: "proposed" })).height, 2n);
  });

  it("sends the votes that the chain lacks, and resends them after some heights", () => {
    const federation = aFederation();
    waiting = [prepared(1n), prepared(2n, true)];
    federation.step(tip(2n));
    const answer = { kind: "answer", parts: [prepared(1n)] };
    assert.deepEqual(federation.step(read(2n)), [answer]);
    for (const at of [3n, 4n, 5n]) {
      assert.deepEqual(federation.step(tip(at)), [{ kind: "read", from: at }]);
      assert.deepEqual(federation.step(read(at)), []);
    }
    federation.step(tip(6n));
    assert.deepEqual(federation.step(read(6n)), [answer]);
    waiting = [];
    federation.step(tip(10n));
    assert.deepEqual(federation.step(read(10n)), []);
  });

  it("never votes again once the chain has its vote", () => {
    const federation = aFederation();
    federation.step(tip(9n));
    const submitted = [aPart(7n), aPart(8n), aPart(9n, { sealed: new Uint8Array(0) })];
    // A vote may appear at any height up to the newest.
    assert.deepEqual(federation.step(read(5n, [events(2n, { submitted })])), [
      { kind: "read", from: 6n },
    ]);
    const answered = [
      { id: 7n, cluster, isYes: true },
      { id: 8n, cluster: other, isYes: true },
      { id: 9n, cluster, isYes: false },
    ];
    const { parts } = proposed(federation.step(read(9n, [events(8n, { answered })])));
    assert.deepEqual(
      parts.map(({ bound, refusal }) => [bound, refusal]),
      [
        [1, ""],
        [0, ""],
        [2, "unreadable"],
      ],
    );
  });

  it("splits many votes into messages that the chain accepts", () => {
    const federation = aFederation();
    waiting = Array.from({ length: 70 }, (_, index) => prepared(BigInt(index)));
    federation.step(tip(2n));
    const effects = federation.step(read(2n));
    const counts = effects.map((effect) => (effect.kind === "answer" ? effect.parts.length : 0));
    assert.deepEqual(counts, [32, 32, 6]);
  });

  it("reports missing blocks once, and checks again at each height", () => {
    const federation = aFederation();
    federation.step(tip(90n));
    assert.deepEqual(federation.step(readFrom(40n, 90n)), [{ kind: "missing", from: 2n, to: 39n }]);
    assert.deepEqual(federation.step({ kind: "proposed" }), []);
    assert.deepEqual(federation.step(tip(91n)), [{ kind: "read", from: 2n }]);
    assert.deepEqual(federation.step(readFrom(41n, 91n)), []);
  });

  it("skips them if the operator allows it, and never assumes an unknown outcome", () => {
    waiting = [prepared(7n), prepared(8n)];
    maySkip = true;
    const federation = aFederation();
    federation.step(tip(90n));
    const gap = { after: 1n, through: 39n, ids: [7n, 8n] };
    assert.deepEqual(federation.step(readFrom(40n, 90n)), [{ kind: "recall", gap }]);
    const outcomes = [{ id: 7n, isCommitted: true }];
    const missed = [{ id: 9n, account: cluster }];
    const effects = federation.step(recalled(gap, { outcomes, forgotten: [8n], missed }));
    assert.deepEqual(effects.slice(0, 2), [
      { kind: "skipped", from: 2n, to: 39n, missed: 1, isComplete: true },
      { kind: "read", from: 40n },
    ]);
    const entry = proposed(effects.slice(2));
    assert.deepEqual(
      [entry.height, entry.outcomes, entry.forgotten, entry.missed.map(({ id }) => id)],
      [39n, outcomes, [{ id: 8n }], [9n]],
    );
  });

  it("concludes nothing from a query that failed, and asks again with the next height", () => {
    [waiting, maySkip] = [[prepared(7n, true)], true];
    const federation = aFederation();
    const gap = { after: 1n, through: 39n, ids: [7n] };
    federation.step(tip(90n));
    federation.step(readFrom(40n, 90n));
    assert.deepEqual(federation.step({ kind: "recalled", gap, recalled: undefined }), []);
    federation.step(tip(91n));
    assert.deepEqual(federation.step(readFrom(40n, 91n)), [{ kind: "recall", gap }]);
  });

  it("crosses to an exported genesis by itself only if nothing was missed", () => {
    const gap = { after: 1n, through: 39n, ids: [] };
    const missed = [{ id: 9n, account: cluster }];
    const firstEffects = [{}, { missed }, { isComplete: false }].map((state) => {
      const federation = aFederation({ initialHeight: 40n });
      federation.step(tip(41n));
      assert.deepEqual(federation.step(readFrom(40n, 41n)), [{ kind: "recall", gap }]);
      return federation.step(recalled(gap, state))[0]?.kind;
    });
    assert.deepEqual(firstEffects, ["skipped", "missing", "missing"]);
  });

  it("reports a commit that it voted for and has no part of", () => {
    const federation = aFederation();
    federation.step(tip(2n));
    const answered = [7n, 8n].map((id) => ({ id, cluster, isYes: true }));
    const decided = [7n, 8n, 9n].map((id) => ({ id, isCommitted: id !== 8n }));
    const { missed } = proposed(federation.step(read(2n, [events(2n, { answered, decided })])));
    assert.deepEqual(
      missed.map(({ id }) => id),
      [7n],
    );
  });

  it("keeps the ciphertext of an unreadable part, which a leader with the key decrypts", () => {
    const keyless = aFederation({ open: () => undefined });
    keyless.step(tip(2n));
    const [part] = proposed(keyless.step(read(2n, [events(2n, { submitted: [aPart(7n)] })]))).parts;
    assert.deepEqual(part?.sealed, sealed);
    doubts = [{ prepared: { ...prepared(7n, true), part }, reason: "unreadable" }];
    assert.deepEqual(aFederation({ open: () => undefined }).step(tip(0n)), []);
    const [decrypted] = proposed(aFederation().step(tip(0n))).decrypted;
    assert.deepEqual([decrypted?.id, decrypted?.txn], [7n, etcd.txnRequestWire.empty()]);
  });

  it("bounds reads by the chain's parameter, less what encryption adds", () => {
    const federation = aFederation();
    federation.step(tip(2n));
    const { heights } = read(2n, [events(2n, { submitted: [aPart(7n)] })]);
    const input = { kind: "read", heights: { ...heights, sealedReadsBytesMax: 300 } } as const;
    assert.deepEqual(proposed(federation.step(input)).answerLimits, { readsBytesMax: 220 });
  });

  it("reports that it has caught up if requests wait for that", () => {
    isBehind = true;
    const federation = aFederation();
    federation.step(tip(9n));
    assert.deepEqual(federation.step(read(5n)), [{ kind: "read", from: 6n }]);
    const mark = proposed(federation.step(read(9n)));
    assert.deepEqual([mark.height, mark.isCurrent], [9n, true]);
    isBehind = false;
    assert.deepEqual(federation.step({ kind: "proposed" }), []);
  });

  it("asks for the blocks since the first where an older backup was restored", () => {
    [height, isBehind] = [undefined, true];
    const federation = aFederation();
    federation.step(tip(60n));
    assert.deepEqual(federation.step(readFrom(40n, 60n)), [{ kind: "missing", from: 1n, to: 39n }]);
  });

  it("records the height of a new cluster, and periodically that of an idle one", () => {
    height = undefined;
    const federation = aFederation();
    federation.step(tip(60n));
    assert.equal(proposed(federation.step(readFrom(40n, 60n))).height, 60n);
    height = 60n;
    assert.deepEqual(federation.step({ kind: "proposed" }), []);
    federation.step(tip(159n));
    assert.deepEqual(federation.step(read(159n)), []);
    federation.step(tip(160n));
    assert.equal(proposed(federation.step(read(160n))).height, 160n);
  });
});
