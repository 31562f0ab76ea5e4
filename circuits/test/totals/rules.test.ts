/**
 * Each constraint has a forgery that it alone refuses: the circuit rejects the forgery, and accepts
 * it once that constraint is left out. The circuits are evaluated, not proved.
 */
import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { concatBytes } from "@pyralog/chain/base";
import { checkTotal, encodeStatement, loadTotals, mergeStep, wrapStep, type Step } from "#totals";
import { sized } from "../../../chain/test/sized.ts";
import { tags, wrapLevel } from "../../src/totals/engine.ts";
import { encodeRequest, Instance } from "../../src/totals/requests.ts";
import { encodeCarries, encodeElements, joinStep } from "../../src/totals/steps.ts";
import { recordedPart, recordedTotal } from "./recorded.ts";

/** In the order of their numbers in circuits/totals/src/rules.rs. */
const rules = [
  "present",
  "adjacent",
  "from start",
  "low amount",
  "high amount",
  "low carry",
  "high carry",
  "low limb",
  "high limb",
  "left key",
  "right key",
  "left proof",
  "right proof",
];
const proofRules = ["left proof", "right proof"];
const p = 2n ** 64n - 2n ** 32n + 1n;
const totals = await loadTotals();
const instance = new Instance(totals.module);

interface Run {
  readonly level: number;
  readonly inputs: Uint8Array;
  readonly proofs?: readonly Uint8Array[];
}

/** Returns the statement, or undefined if a constraint fails. */
function evaluate({ level, inputs, proofs = [] }: Run, omitted: readonly string[]) {
  const mask = omitted.reduce((bits, rule) => bits | (1 << rules.indexOf(rule)), 0);
  const head = Uint8Array.of(level, mask & 255, mask >> 8);
  const answer = instance.answer(encodeRequest("evaluate", [totals.keys, head, inputs, ...proofs]));
  return answer[0] === 0 ? answer.subarray(1) : undefined;
}

const runOf = (step): Run => ({ level: step.level, inputs: step.inputs() });

/** Negative positions count from the end, where the carries are. */
function changed(run: Run, elements: Record<number, bigint>): Run {
  const inputs = run.inputs.slice();
  for (const [at, element] of Object.entries(elements)) {
    inputs.set(encodeElements([element]), (8 * Number(at) + inputs.length) % inputs.length);
  }
  return { ...run, inputs };
}

/** Its records start at the elements 5 and 12: a hash of four, two limbs, and the flag. */
function aChunk(amounts: readonly bigint[]): Run {
  const records = amounts.flatMap((amount) => [1, 2, 3, 4, amount % 2n ** 48n, amount >> 48n, 1]);
  const inputs = concatBytes([encodeElements([9, 9, 9, 9, 0, ...records]), encodeCarries(amounts)]);
  return { level: 0, inputs };
}

function aChild(change: Partial<Step>): Step {
  const digest = encodeElements([1, 2, 3, change.first ?? 0]);
  return { level: 0, digest, first: 0, count: 2048, sum: 5n, proof: new Uint8Array(), ...change };
}

const aJoin = ([left, right], change = {}) =>
  joinStep(totals, [aChild({ sum: left }), aChild({ sum: right, first: 2048, ...change })]);
const aMerge = ([left, right]) =>
  mergeStep(totals, [aChild({ sum: left, level: 13 }), aChild({ sum: right, level: 13 })]);

const adders: Record<string, (terms: [bigint, bigint]) => Run> = {
  chunk: aChunk,
  join: (terms) => runOf(aJoin(terms)),
  merge: (terms) => runOf(aMerge(terms)),
};

/** A child is a statement of 9 elements, the key's place in the table, and the key of 68. */
function withKey(run: Run, { side, level }): Run {
  const inputs = run.inputs.slice();
  inputs.set(totals.keyOf(level), 8 * (78 * side + 10));
  return { ...run, inputs };
}

const commitment = { ...recordedPart(1).commitment, count: 2048n, root: aChild({}).digest };
const aWrap = (change = {}) => wrapStep(totals, { whole: aChild(change), commitment });
const both = 5n + (5n << 48n);

const forgeries: readonly (readonly [rule: string, what: string, Run])[] = [
  ["present", "a record that counts twice", changed(aChunk([5n, 5n]), { 11: 2n })],
  ["low amount", "an amount of -1", changed(aChunk([0n, both]), { 9: p - 1n })],
  ["high amount", "an amount of -2^48", changed(aChunk([0n, both]), { 10: p - 1n })],
  ["adjacent", "a repeated chunk", runOf(aJoin([5n, 5n], { first: 0 }))],
  ["adjacent", "a gap between chunks", runOf(aJoin([5n, 5n], { first: 4096 }))],
  ["from start", "a total without its first chunk", runOf(aWrap({ first: 2048 }))],
  ["left key", "a wrap of a hiding proof", withKey(runOf(aWrap()), { side: 0, level: wrapLevel })],
  ...["left key", "right key"].flatMap((rule, side) => [
    [rule, "a join under its own key", withKey(adders.join([5n, 5n]), { side, level: 1 })],
    [rule, "a merge of a chunk", withKey(adders.merge([5n, 5n]), { side, level: 0 })],
  ]),
  ...Object.entries(adders).flatMap(([kind, add]) => [
    ["low carry", `a ${kind} whose sum wraps`, changed(add([5n, 5n]), { [-2]: p >> 48n })],
    ["high carry", `a ${kind} whose sum wraps`, changed(add([5n, 5n]), { [-1]: p >> 48n })],
    ["low limb", `a ${kind} without its carry`, changed(add([1n << 47n, 1n << 47n]), { [-2]: 0n })],
    [
      "high limb",
      `a ${kind} without its carry`,
      changed(add([1n << 95n, 1n << 95n]), { [-1]: 0n }),
    ],
  ]),
];

const terms = (bits: bigint) => fc.bigInt({ min: 0n, max: 2n ** bits - 1n });

describe("the circuits of a total", () => {
  it("have a forgery for every rule", () => {
    assert.deepEqual(new Set([...forgeries.map(([rule]) => rule), ...proofRules]), new Set(rules));
  });

  for (const [rule, what, run] of forgeries) {
    it(`refuse ${what}, by the rule "${rule}" alone`, () => {
      assert.equal(evaluate(run, proofRules), undefined);
      assert.ok(evaluate(run, [...proofRules, rule]));
    });
  }

  it("prove the statements that the verifier computes", () => {
    fc.assert(
      fc.property(fc.tuple(terms(127n), terms(127n)), (sums) => {
        for (const step of [aJoin(sums), aMerge(sums), aWrap({ sum: sums[0] })]) {
          assert.deepEqual(evaluate(runOf(step), proofRules), encodeStatement(step));
        }
        const amounts = sums.map((sum) => sum % 2n ** 96n);
        const run = aChunk(amounts);
        const digest = totals.hash(tags.chunk, run.inputs.subarray(0, -16));
        const claim = { level: 0, digest, first: 0, count: 2, sum: amounts[0] + amounts[1] };
        assert.deepEqual(evaluate(run, proofRules), encodeStatement(claim));
      }),
      { numRuns: sized({ short: 4, long: 100 }) },
    );
  });

  it("neither count nor sum padding, and hash its flag", () => {
    const padded = changed(aChunk([5n, 7n]), { 18: 0n });
    const digest = totals.hash(tags.chunk, padded.inputs.subarray(0, -16));
    const claim = { level: 0, digest, first: 0, count: 1, sum: 5n };
    assert.deepEqual(evaluate(padded, proofRules), encodeStatement(claim));
  });
});

const hiding = (name) => {
  const file = recordedTotal(name);
  return { ...checkTotal(totals, file).claim, proof: file.proof };
};
const chunks = () => [1, 2].map((index) => recordedPart(index).subtrees[0]);

describe("a circuit that verifies recorded proofs", function () {
  this.timeout(600_000);
  const circuits = {
    wrap: { children: () => chunks().slice(0, 1), of: ([whole]) => aWrap(whole) },
    join: { children: chunks, of: (children) => joinStep(totals, children) },
    merge: { children: () => ["alice", "bob"].map(hiding), of: (two) => mergeStep(totals, two) },
  };
  const all = [
    ["wrap", 0],
    ["join", 0],
    ["join", 1],
    ["merge", 0],
    ["merge", 1],
  ] as const;

  for (const [kind, side] of sized({ short: all.slice(0, 1), long: all })) {
    it(`refuses a changed sum in a ${kind}, by the rule "${proofRules[side]}" alone`, () => {
      const children = circuits[kind].children();
      const forged = children.with(side, { ...children[side], sum: children[side].sum + 1n });
      const [proofs, other] = [[children[side].proof], [proofRules[1 - side]]];
      const [honestRun, forgedRun] = [children, forged].map((each) =>
        runOf(circuits[kind].of(each)),
      );
      assert.ok(evaluate({ ...honestRun, proofs }, other));
      assert.equal(evaluate({ ...forgedRun, proofs }, other), undefined);
      assert.ok(evaluate(forgedRun, proofRules));
    });
  }
});
