import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { hexFromBytes } from "@pyralog/chain/base";
import { bankMsgUpdateParamsWire } from "@pyralog/chain/codec";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { moduleAddress } from "@pyralog/chain/execution";
import { AccountTree, replayBatch, type Operation } from "#accounts";
import { bytesFromField } from "#notes";
import { depositWire, openRollupWire, queryWires, updateParamsWire } from "#rollup-wires";
import { alice, authority, bob, carol } from "@pyralog/testnet/kit";
import { sized } from "../../../chain/test/sized.ts";
import { aKey, anyOf, enact, idOf, outcome, revoking, setting } from "../proof-keys/a-registry.ts";
import { exported, stateOf } from "../proof-keys/exported.ts";
import { deadline, people, queueFee, RolledChain, rollupSections, transfer } from "./a-rollup.ts";

const escrowAddress = bech32FromBytes({ prefix: "pyr", bytes: moduleAddress("rollup") });
const opening = anyOf(openRollupWire, { authority, batchSize: 3, proofSystem: "" });

/** The tree as a user rebuilds it, from the chain alone. */
function rebuilt(rolled: RolledChain): AccountTree {
  const { batches } = rolled.ask(queryWires.Batches, { rollupId: rolled.id, from: 0n, limit: 0 });
  let tree = AccountTree.empty();
  for (const { data } of batches) {
    const next = replayBatch(tree, data);
    assert.ok(next.kind === "ok");
    tree = next.value;
  }
  return tree;
}

function aFrozenRollup(): RolledChain {
  const rolled = new RolledChain().funded();
  assert.equal(rolled.exit(rolled.exiting(alice)), "rollup 10");
  rolled.forceExit(bob);
  rolled.pass(deadline);
  assert.equal(rolled.freeze(), "ok");
  return rolled;
}

function assertBacked(rolled: RolledChain): void {
  const balances = people.map(({ bytes }) => rolled.tree.find(bytes)?.balance ?? 0n);
  const queued = rolled.queue.map(({ amount }) => BigInt(amount) + queueFee);
  const sum = [...balances, ...queued].reduce((total, each) => total + each);
  assert.deepEqual([rolled.chain.balance(escrowAddress), rolled.status.escrow], [sum, `${sum}`]);
}

describe("a rollup's deadline", () => {
  it("runs for the queue's head, and restarts on progress alone", () => {
    const rolled = new RolledChain().funded();
    assert.equal(rolled.freeze(), "rollup 9");
    rolled.forceExit(bob);
    rolled.batch(transfer(1n));
    for (const amount of [1n, 2n, 3n]) rolled.deposit(alice, amount);
    assert.equal(rolled.status.secondsLeft, BigInt(deadline - 4));
    rolled.batch(...rolled.queued());
    rolled.pass(deadline - 2);
    assert.equal(rolled.freeze(), "rollup 9");
    assert.deepEqual([rolled.status.overdue, rolled.freeze()], [false, "ok"]);
  });

  it("survives a halt, a vote for a shorter one, and a restart from an export", () => {
    const rolled = new RolledChain({
      sections: rollupSections({ deadline_seconds: 600 }),
    }).funded();
    rolled.forceExit(bob);
    rolled.chain.lateSeconds = 1_000_000n;
    assert.equal(rolled.freeze(), "rollup 9");
    assert.equal(rolled.status.secondsLeft, 540n);
    const next = new RolledChain({ document: exported(rolled.chain) });
    assert.equal(next.status.secondsLeft, 600n);
    const { params } = rolled.ask(queryWires.Params, {});
    const outcomes = [4n, 5n].map((deadlineSeconds) => {
      const value = { authority, params: { ...params, deadlineSeconds } };
      return outcome(enact(rolled.chain, anyOf(updateParamsWire, value)));
    });
    assert.deepEqual([...outcomes, rolled.status.secondsLeft], ["rollup 21", "ok", 538n]);
  });
});

describe("a frozen rollup", () => {
  it("pays each account once, by its true path alone, and takes nothing else", () => {
    const rolled = aFrozenRollup();
    const exit = rolled.exiting(alice);
    const changes = [
      { balance: "1001" },
      { nonce: 1n },
      { owner: bob.address },
      { path: exit.path.with(48, bytesFromField(1n)) },
      { path: exit.path.slice(1) },
      { owner: carol.address },
    ];
    assert.deepEqual(
      changes.map((change) => rolled.exit({ ...exit, ...change })),
      ["rollup 12", "rollup 12", "rollup 12", "rollup 12", "rollup 2", "rollup 13"],
    );
    const before = rolled.chain.balance(alice);
    assert.deepEqual([rolled.exit(exit), rolled.exit(exit)], ["ok", "rollup 11"]);
    assert.equal(rolled.chain.balance(alice), before + 1000n);
    const rest = [rolled.deposit(bob, 1n), rolled.forceExit(bob), rolled.batch(transfer(1n))];
    assert.deepEqual([...rest, rolled.freeze()], ["rollup 4", "rollup 4", "rollup 4", "rollup 4"]);
  });

  it("is carried over an export with its data and its exits, beside a new rollup", () => {
    const rolled = aFrozenRollup();
    rolled.exit(rolled.exiting(alice));
    assert.equal(enact(rolled.chain, opening).log, "");
    Object.assign(rolled, { id: 2n, tree: AccountTree.empty() }).funded();
    rolled.batch({ kind: "commitment", from: 1, fee: 1n, dataRoot: 4n });
    const document = exported(rolled.chain);
    const next = new RolledChain({ document });
    assert.deepEqual(stateOf(next.chain, "rollup"), stateOf(rolled.chain, "rollup"));
    next.tree = rebuilt(next);
    const exits = [alice, bob].map((who) => next.exit(next.exiting(who)));
    assert.deepEqual([...exits, next.chain.balance(escrowAddress)], ["rollup 11", "ok", 1499n]);

    const appState = JSON.parse(document.appState);
    appState.rollup.rollups[0].exits = [];
    const edited = { ...document, appState: JSON.stringify(appState) };
    assert.throws(() => new RolledChain({ document: edited }), /holds 1000 too little/);
  });

  it("refunds a long queue over several blocks, even while the coin cannot be sent", () => {
    const rolled = new RolledChain();
    const before = rolled.chain.balance(bob);
    const deposit = anyOf(depositWire, rolled.depositing(bob, 7n));
    rolled.deliver(bob, ...Array.from({ length: 65 }, () => deposit));
    const params = { sendEnabled: [], defaultSendEnabled: false };
    assert.equal(
      enact(rolled.chain, anyOf(bankMsgUpdateParamsWire, { authority, params })).log,
      "",
    );
    assert.equal(rolled.deposit(alice, 1n), "rollup 15");
    rolled.pass(deadline);
    assert.deepEqual([rolled.freeze(), rolled.queue.length], ["ok", 1]);
    rolled.pass(1);
    assert.equal(rolled.chain.balance(bob), before - rolled.txFee);
  });
});

describe("a rollup's key", () => {
  it("is replaced only after the exits that were queued during the delay", () => {
    const rolled = new RolledChain().funded();
    const [old, key] = [rolled.status.keyId, aKey("rollup-3")];
    enact(rolled.chain, setting(key));
    rolled.forceExit(alice);
    rolled.pass(5);
    assert.equal(rolled.status.keyId, old);
    assert.equal(rolled.batch(...rolled.queued()), "ok");
    assert.equal(rolled.status.keyId, idOf(key));
  });

  it("freezes the rollup when it is revoked, and leaves exits open", () => {
    const rolled = new RolledChain().funded();
    rolled.deposit(bob, 9n);
    enact(rolled.chain, revoking(rolled.status.keyId));
    assert.deepEqual([rolled.status.frozen, rolled.status.escrow], [true, "1500"]);
    assert.equal(rolled.exit(rolled.exiting(bob)), "ok");
    assert.equal(outcome(enact(rolled.chain, opening)), "rollup 20");
  });
});

describe("any sequence of rollup messages", () => {
  const step = fc.record({
    kind: fc.constantFrom("deposit", "deposit", "forceExit", "batch", "batch", "freeze"),
    who: fc.constantFrom(...people),
    to: fc.constantFrom(...people),
    amount: fc.bigInt({ min: 0n, max: 1000n }),
    entries: fc.integer({ min: 0, max: 3 }),
    isWithdrawal: fc.boolean(),
  });
  type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

  /** Some of the queue, or else a payment that the tree allows. */
  function operationsOf(rolled: RolledChain, next: Step): readonly Operation[] {
    const { tree } = rolled;
    const [from, queued] = [tree.indexOf(next.who.bytes), rolled.queued(next.entries)];
    const balance = tree.find(next.who.bytes)?.balance ?? 0n;
    if (queued.length > 0 || from === undefined) return queued;
    const cost = next.amount < balance ? next.amount : balance;
    const paid = { from, amount: cost - cost / 10n, fee: cost / 10n };
    if (next.isWithdrawal) return [{ kind: "withdrawal", ...paid }];
    const to = tree.indexOf(next.to.bytes);
    const opens = to === undefined ? next.to.bytes : undefined;
    return [{ kind: "transfer", ...paid, to: to ?? tree.count, opens }];
  }

  it("keeps escrow = balances + queue, and the exits then pay out exactly everything", () => {
    const property = fc.property(fc.array(step, { minLength: 12, maxLength: 20 }), (steps) => {
      const rolled = new RolledChain().funded();
      for (const next of steps) {
        if (next.kind === "deposit") rolled.deposit(next.who, next.amount);
        else if (next.kind === "forceExit") rolled.forceExit(next.who);
        else if (next.kind === "freeze") rolled.freeze();
        else assert.match(rolled.batch(...operationsOf(rolled, next)), /^(ok|rollup [467])$/);
        assertBacked(rolled);
      }
      rolled.deposit(carol, 1n);
      rolled.pass(deadline);
      rolled.freeze();
      assert.equal(
        hexFromBytes(bytesFromField(rebuilt(rolled).root)),
        hexFromBytes(rolled.status.root),
      );
      for (const who of people) {
        const balance = rolled.tree.find(who.bytes)?.balance;
        if (balance === undefined) continue;
        const before = rolled.chain.balance(who) - (who === carol ? rolled.txFee : 0n);
        assert.equal(rolled.exit(rolled.exiting(who)), "ok");
        assert.equal(rolled.chain.balance(who), before + balance);
      }
      assert.deepEqual([rolled.chain.balance(escrowAddress), rolled.status.escrow], [0n, "0"]);
    });
    fc.assert(property, { numRuns: sized({ short: 4, long: 200 }) });
  });
});
