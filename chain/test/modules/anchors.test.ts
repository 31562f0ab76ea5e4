import assert from "node:assert/strict";
import fc from "fast-check";
import { bytesFromText } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { consistencyPath, MerkleFrontier } from "@pyralog/chain/merkle";
import { anchorLimits, anchorWires as wires } from "@pyralog/chain/modules";
import { alice, aPerson, coins } from "@pyralog/testnet/kit";
import { operatorOf } from "../../../governance/test/a-staked-chain.ts";
import { exported, stateOf } from "../../../circuits/test/proof-keys/exported.ts";
import { AcrossChain, agentOf } from "./cross-cluster/an-across-chain.ts";

const hashOf = (text) => sha256(bytesFromText(text));
const anyOf = (wire, value) => ({ typeUrl: `/${wire.name}`, value: wire.encode(value) });
const [cluster, operator, agent] = [operatorOf("op0"), aPerson("op0"), agentOf("op0")];

function rootOf(letters) {
  const tree = new MerkleFrontier();
  for (const letter of letters) tree.append(hashOf(letter));
  return tree.root;
}

/** Each letter is an entry. */
function aHead(letters, from = 0) {
  const subtree = (level, index) => rootOf(letters.slice(index << level, (index + 1) << level));
  const size = letters.length;
  const path = consistencyPath({ from: Math.min(from, size), to: size }, subtree);
  return { id: hashOf("log"), size, root: rootOf(letters), path };
}

function aWitness(options = {}) {
  const { staked } = new AcrossChain(options);
  staked.block({ txs: [staked.chain.send({ to: operator.address, amount: coins(10n ** 18n) })] });
  const send = (from, message) => staked.tries(from, message).txResults[0];
  const ask = (name, request) => {
    const { request: wire, response } = wires.queryWires[name];
    const data = wire.encode({ ...wire.empty(), cluster, id: hashOf("log"), ...request });
    return response.decode(staked.chain.value(`/pyralog.anchors.v1.Query/${name}`, data));
  };
  const anchor = (heads, { from = agent, ...change } = {}) =>
    send(from, anyOf(wires.anchorMessageWire, { sender: from.address, cluster, heads, ...change }));
  const declare = (head, { from = operator, ...change } = {}) => {
    const last = change.last ?? ask("Log", {}).log.last.number;
    const fields = { cluster, head, kept: 0, reason: "a restore", ...change, last };
    return send(from, anyOf(wires.breakMessageWire, fields));
  };
  return { staked, ask, anchor, declare };
}

describe("the anchors module", () => {
  it("accepts a head if and only if its log begins with the anchored one", () => {
    const { anchor, ask } = aWitness();
    const letters = fc.string({ unit: fc.constantFrom("a", "b"), minLength: 1, maxLength: 9 });
    let count = 0;
    const property = fc.property(fc.tuple(letters, fc.nat(9), letters), ([first, kept, more]) => {
      const [id, next] = [hashOf(String(count++)), first.slice(0, kept) + more];
      assert.equal(anchor([{ ...aHead(first, 0), id }]).code, 0);
      const expected = next === first ? 6 : next.startsWith(first) ? 0 : 5;
      assert.equal(anchor([{ ...aHead(next, first.length), id }]).code, expected);
      assert.deepEqual(ask("Log", { id }).log.last.root, rootOf(expected === 0 ? next : first));
    });
    fc.assert(property, { numRuns: 10 });
  });

  it("takes heads only from the cluster's agent or operator, within the limits", () => {
    const { anchor, ask } = aWitness();
    const head = aHead("abc");
    const many = Array.from({ length: anchorLimits.headsPerMessageMax + 1 }, (_, at) => ({
      ...aHead("a"),
      id: hashOf(String(at)),
    }));
    const long = Array.from({ length: anchorLimits.pathHashesMax + 1 }, () => head.root);
    const bad = [[], many, [head, head], [{ ...head, size: 0 }], [{ ...head, path: long }]];
    for (const heads of [...bad, [{ ...head, id: head.id.slice(1) }]]) {
      assert.equal(anchor(heads).code, 2);
    }
    assert.equal(anchor([head], { cluster: operatorOf("nobody") }).code, 3);
    for (const from of [alice, agentOf("op1")]) assert.equal(anchor([head], { from }).code, 4);
    assert.deepEqual(ask("Logs", {}).logs, []);
    const { events } = anchor([head], { from: operator });
    assert.equal(events.filter(({ type }) => type === "history_anchor").length, 1);
    const other = { from: agentOf("op1"), cluster: operatorOf("op1") };
    assert.equal(anchor([aHead("x")], other).code, 0);
    assert.equal(ask("LogsById", {}).logs.length, 2);
    assert.equal(ask("Log", {}).log.last.size, 3);
  });

  it("goes on after the operator's break, and keeps every anchor and break", () => {
    const { anchor, declare, ask, staked } = aWitness();
    assert.equal(declare(aHead("ab"), { last: 1 }).code, 7);
    anchor([aHead("ab")]);
    anchor([aHead("abcd", 2)]);
    assert.equal(declare(aHead("abx", 2), { kept: 1, from: agent }).codespace, "sdk");
    assert.equal(declare(aHead("axx", 2), { kept: 1 }).code, 5);
    for (const change of [{ kept: 2 }, { last: 1 }]) {
      assert.equal(declare(aHead("abcde", 4), change).code, 7);
    }
    for (const reason of [" ", "a\nb", "é".repeat(129)]) {
      assert.equal(declare(aHead("x"), { reason }).code, 2);
    }
    assert.equal(declare(aHead("abx", 2), { kept: 1 }).code, 0);
    assert.equal(anchor([aHead("abxy", 3)]).code, 0);
    // A return to the abandoned branch shares only two entries with the anchor before it.
    assert.equal(declare(aHead("abcde", 4), { kept: 2, reason: "back" }).code, 0);
    assert.deepEqual(
      ask("Log", {}).breaks.map((one) => [one.sizeKept, one.sizeBefore, one.reason]),
      [
        [2, 4, "a restore"],
        [2, 4, "back"],
      ],
    );
    assert.deepEqual(ask("Anchor", { number: 2 }).anchor.root, rootOf("abcd"));
    const { anchors } = JSON.parse(exported(staked.chain).appState);
    const next = aWitness({ sections: { anchors } });
    assert.deepEqual(stateOf(next.staked.chain, "anchors"), stateOf(staked.chain, "anchors"));
    anchors.logs[0].anchors[2].break = undefined;
    assert.throws(() => aWitness({ sections: { anchors } }), /anchors\[2\]\.size/);
  });

  it("refuses a log or a break beyond its limit", () => {
    const one = { size: "1", root: btoa("r".repeat(32)), chain_id: "old" };
    const broken = { ...one, break: { reason: "again" } };
    const anchors = [one, ...Array.from({ length: anchorLimits.breaksMax }, () => broken)];
    const logs = Array.from({ length: anchorLimits.logsMax }, (_, at) => ({
      cluster,
      id: Buffer.from(hashOf(at === 0 ? "log" : String(at))).toString("base64"),
      anchors: at === 0 ? anchors : [one],
    }));
    const { anchor, declare } = aWitness({ sections: { anchors: { logs } } });
    assert.equal(anchor([{ ...aHead("a"), id: hashOf("new") }]).code, 8);
    assert.equal(declare(aHead("a")).code, 8);
  });
});
