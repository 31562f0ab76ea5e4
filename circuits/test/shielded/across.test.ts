import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { finish, hexFromBytes } from "@pyralog/chain/base";
import { authz } from "@pyralog/chain/codec";
import { GenesisError } from "@pyralog/chain/execution";
import { writesOfChunk, writesOfRestored } from "@pyralog/chain/merkle";
import { acrossWires, bindingOf, readHeightEvents } from "@pyralog/chain/modules";
import { createHeight, createTime } from "@pyralog/chain/types";
import { createApplication, createNetwork, exportGenesis } from "@pyralog/node/validator/app";
import { alice, bob, coins, crypto } from "@pyralog/testnet/kit";
import { shieldedWires } from "#notes";
import {
  AcrossChain,
  agentOf,
  aPart,
} from "../../../chain/test/modules/cross-cluster/an-across-chain.ts";
import { Fixture } from "../../../chain/test/merkle/state-model.ts";
import { checkRoom } from "../../src/shielded/accounting.ts";
import { fee, nobody, once, PooledChain } from "./a-pool.ts";

const { outcome, submitShieldedWire: wire } = acrossWires;
const [funds, price] = [10n ** 18n, 12_345_678_901_234_567n];
const anyOf = (value) => ({ typeUrl: `/${wire.name}`, value: wire.encode(value) });
const told = ({ codespace, code }) => (code === 0 ? "ok" : `${codespace} ${code}`);

/** Alice has one note, and pays the second wallet if op0 agrees. */
function aShop(options = {}) {
  const across = new AcrossChain(options);
  const pool = new PooledChain(across.staked.chain);
  const [buyer, seller] = pool.wallets;
  pool.deposit(funds);
  const purchase = (from = alice) => {
    const submit = { sender: from.address, parts: [aPart("op0", from)], payments: [] };
    const pays = { owner: seller.owner, amount: price };
    const shieldedPayment = buyer.payment({ sender: from, pays, binding: bindingOf(submit) });
    return { ...submit, deadline: across.height + 10n, shieldedPayment };
  };
  const signed = (message = purchase(), from = alice) => pool.deposited(anyOf(message), from);
  const check = (tx) => (pool.prove(tx), pool.chain.check(tx, "trial"));
  const transfer = () => once(buyer.transfer({ sender: nobody, fee }));
  const vote = (isYes: boolean) => {
    across.answers("op0", { isYes, reason: isYes ? "" : "price" });
    pool.sync();
  };
  return { across, pool, buyer, seller, purchase, signed, check, transfer, vote };
}

function reservationsIn({ chain }) {
  const value = chain.value("/pyralog.shielded.v1.Query/Reservations");
  return shieldedWires.queryWires.Reservations.response.decode(value).reservations;
}

function exported({ chain }, change = (_appState) => {}) {
  const time = createTime(1_000_000_000n * (chain.height + 1n));
  const document = finish(exportGenesis({ state: chain.state.latest(), time, validators: [] }));
  const appState = JSON.parse(document.appState);
  change(appState);
  return { ...document, appState: JSON.stringify(appState) };
}

/** An application that has loaded a snapshot of the chain's state, as state sync does. */
function synced({ state, height: version }) {
  const restored = new Fixture();
  for (const chunk of state.snapshot(version, () => false)) {
    if (chunk !== undefined) restored.table.write(writesOfChunk(chunk.bytes));
  }
  const pairs = BigInt(restored.table.entries.size);
  restored.table.write(writesOfRestored({ version, root: state.latest().root, pairs }));
  restored.restart();
  return createApplication({ state: restored.state, crypto, node: { invariants: true } });
}

/** Makes the EndBlock of the modules in `failing` throw after its work. */
const failingIn = (failing: ReadonlySet<string>) => (network) => ({
  ...network,
  compose(versions) {
    const composition = network.compose(versions);
    const modules = composition.modules.map((module) => ({
      ...module,
      *endBlock(context) {
        const updates = (yield* module.endBlock?.(context) ?? []) ?? [];
        if (failing.has(module.name)) throw new Error("a bug");
        return updates;
      },
    }));
    return { ...composition, modules };
  },
});

describe("a shielded payment in a cross-cluster transaction", () => {
  it("reserves its notes at once, and makes its outputs only at the commit", () => {
    const { across, pool, buyer, seller, purchase, signed, check, transfer, vote } = aShop();
    const [message, late, again] = [purchase(), transfer(), purchase(bob)];
    const tx = signed(message);
    const results = pool.block(tx);
    assert.deepEqual(results.map(told), ["ok"]);
    const { nullifiers, outputs } = message.shieldedPayment;
    assert.deepEqual(reservationsIn(pool), [{ id: 1n, nullifiers }]);
    assert.deepEqual(
      [pool.pool().reservations, pool.pool().transfers, seller.balance],
      [1n, 1n, 0n],
    );
    const { submitted } = readHeightEvents({ height: 1n, txs: [tx], results, events: [] });
    assert.deepEqual(submitted[0]?.shielded, { outputs, isOnlyPart: true });
    assert.match(check(late).log, /until cross-cluster transaction 1 .*a note is reserved/);
    assert.equal(told(check(signed(again, bob))), "shielded 11");

    vote(true);
    assert.equal(across.transaction(1n).outcome, outcome.committed);
    assert.deepEqual([buyer.balance, seller.balance], [funds - price, price]);
    assert.deepEqual([pool.pool().balance, reservationsIn(pool)], [String(funds), []]);
    assert.equal(told(check(late)), "shielded 4");
    const withdrawal = { sender: nobody, fee, leaves: price - fee, receiver: bob };
    assert.equal(told(pool.block(once(seller.transfer(withdrawal)))[0]), "ok");
    assert.ok(!hexFromBytes(tx).includes(price.toString(16)));
  });

  for (const cause of ["a vote", "the deadline"]) {
    it(`frees its notes when ${cause} aborts it`, () => {
      const { across, pool, seller, signed, transfer, vote } = aShop();
      pool.block(signed());
      if (cause === "a vote") vote(false);
      while (across.transactions().length > 0) across.staked.block();
      assert.equal(across.transaction(1n).outcome, outcome.aborted);
      assert.deepEqual([reservationsIn(pool), pool.pool().transfers], [[], 1n]);
      assert.deepEqual([told(pool.block(transfer())[0]), seller.balance], ["ok", 0n]);
    });
  }

  it("has a proof that holds in no other transaction", () => {
    const { pool, buyer, purchase, signed, check } = aShop();
    const message = purchase();
    const { shieldedPayment } = message;
    const inPool = (poolWire, fields) => ({
      typeUrl: `/${poolWire.name}`,
      value: poolWire.encode({ ...shieldedPayment, ...fields }),
    });
    const plain = { sender: alice.address, receiver: "", amount: "0" };
    const [first, second] = shieldedPayment.outputs;
    const garbled = [{ ...first, ciphertext: first.ciphertext.map(() => 1) }, second];
    const unbound = buyer.payment({ sender: alice });
    const lifted = [
      signed({ ...message, sender: bob.address }, bob),
      signed({ ...message, parts: [aPart("op1")] }),
      signed({ ...message, parts: [...message.parts, aPart("op1")] }),
      signed({ ...message, payments: [{ to: bob.address, amount: coins(1n) }] }),
      signed({ ...message, shieldedPayment: { ...shieldedPayment, outputs: garbled } }),
      signed({ ...message, shieldedPayment: unbound }),
      once(inPool(shieldedWires.transferWire, plain), { signers: [alice] }),
      pool.deposited(inPool(shieldedWires.depositWire, { depositor: alice.address, amount: "1" })),
    ];
    assert.deepEqual(
      lifted.map((tx) => told(check(tx))),
      lifted.map(() => "proof 2"),
    );
    assert.equal(told(check(signed(message))), "ok");
  });

  it("cannot be nested, where its proof would not be checked", () => {
    const { pool, purchase } = aShop();
    const value = authz.msgExecWire.encode({ grantee: alice.address, msgs: [anyOf(purchase())] });
    const tx = pool.deposited({ typeUrl: `/${authz.msgExecWire.name}`, value });
    assert.match(pool.block(tx)[0]?.log ?? "", /can stand in a transaction only/);
  });

  it("is no plain transfer either on a chain without fees", () => {
    const { purchase, check } = aShop({ options: { genesis: { gasPriceMin: 0n } } });
    const { transferWire } = shieldedWires;
    const fields = {
      ...purchase().shieldedPayment,
      sender: alice.address,
      receiver: "",
      amount: "0",
    };
    const message = { typeUrl: `/${transferWire.name}`, value: transferWire.encode(fields) };
    assert.equal(told(check(once(message, { signers: [alice], fee: [] }))), "proof 2");
  });

  it("spends a note once, whoever else spends it in the block or the transaction", () => {
    const { pool, purchase, signed, transfer } = aShop();
    const rivals = [signed(), signed(purchase(bob), bob), transfer()];
    pool.prove(...rivals);
    assert.equal(pool.chain.prepare(rivals).txs.length, 1);
    assert.equal(pool.chain.process(rivals.slice(0, 2)), false);
    assert.equal(pool.chain.process(rivals.slice(1)), false);
    assert.equal(pool.chain.process(rivals.slice(1).toReversed()), false);
    const messages = [anyOf(purchase()), anyOf(purchase())];
    const sequences = [pool.chain.account(alice).sequence];
    const twice = pool.chain.tx({ messages, signers: [alice], sequences, gas: 10_000_000n });
    assert.deepEqual([pool.block(twice).map(told), reservationsIn(pool)], [["shielded 11"], []]);
  });

  it("reserves nothing if the submission fails, and is refused if it is malformed", () => {
    const { pool, purchase, signed, check } = aShop();
    const message = purchase();
    const short = { ...message.shieldedPayment, nullifiers: [] };
    assert.equal(told(check(signed({ ...message, shieldedPayment: short }))), "shielded 2");
    const results = pool.block(signed({ ...message, deadline: 1n }));
    assert.deepEqual([results.map(told), reservationsIn(pool)], [["across 6"], []]);
  });

  it("has its room in the tree from the submission on", () => {
    const almostFull = { entered: 0n, left: 0n, transfers: 2n ** 31n - 2n, reservations: 0n };
    checkRoom(almostFull);
    assert.throws(() => checkRoom({ ...almostFull, reservations: 1n }), { code: "POOL_FULL" });
  });

  it("stays reserved through an export, and commits on the new chain", () => {
    const { across, pool, seller, signed, transfer } = aShop();
    const late = transfer();
    pool.block(signed());
    const next = new PooledChain({ document: exported(pool) }, pool.proofs);
    next.block();
    assert.deepEqual(reservationsIn(next), reservationsIn(pool));
    assert.equal(told(next.chain.check(late)), "shielded 11");
    const answer = across.answer("op0", {});
    assert.equal(told(next.chain.deliver(agentOf("op0"), answer)), "ok");
    next.sync(seller);
    assert.equal(seller.balance, price);
  });

  it("stays reserved through state sync, and commits to the same hash", () => {
    const { across, pool, signed, transfer } = aShop();
    const { chain } = pool;
    const late = transfer();
    pool.block(signed());
    const application = synced(chain);
    assert.equal(told(application.checkTx({ tx: late, kind: "new" })), "shielded 11");
    const txs = [chain.tx({ messages: [across.answer("op0")], signers: [agentOf("op0")] })];
    const request = { ...chain.blockRequest(txs), decidedLastCommit: { round: 0, votes: [] } };
    const { appHash } = finish(application.finalizeBlock(request));
    pool.block(...txs);
    assert.deepEqual([hexFromBytes(appHash), pool.pool().transfers], [chain.appHash, 2n]);
  });

  for (const module of ["across", "shielded"]) {
    it(`is paid once, although the EndBlock of ${module} fails until after the deadline`, () => {
      const failing = new Set<string>();
      const { across, pool, seller, signed, check, transfer } = aShop({
        options: { changeNetwork: failingIn(failing) },
      });
      const late = transfer();
      pool.block(signed());
      failing.add(module);
      assert.equal(told(pool.chain.deliver(agentOf("op0"), across.answer("op0"))), "ok");
      for (let count = 0; count < 11; count++) pool.chain.block();
      assert.match(told(check(late)), /^shielded (?:4|11)$/);
      failing.clear();
      across.staked.block({ seconds: 100n });
      pool.sync();
      assert.deepEqual([seller.balance, pool.pool().anchorTransfers], [price, 2n]);
      assert.equal(across.transaction(1n).outcome, outcome.committed);
    });
  }

  it("keeps its transaction's record, if votes arrive while EndBlock fails", () => {
    const failing = new Set<string>();
    const { across } = aShop({ options: { changeNetwork: failingIn(failing) } });
    const id = across.submit();
    failing.add("across");
    for (const name of ["op0", "op1"]) {
      const answer = across.answer(name, { isYes: false, reason: "price" });
      const { chain } = across.staked;
      assert.equal(told(chain.deliver(agentOf(name), answer)), "ok");
    }
    failing.clear();
    for (let count = 0; count < 11; count++) across.staked.block({ seconds: 100n });
    assert.equal(across.transaction(id).outcome, outcome.aborted);
  });

  it("is refused in a genesis whose transactions and reservations differ", () => {
    const { pool, signed } = aShop();
    pool.block(signed());
    const changes = [
      ({ shielded }) => (shielded.reservations = []),
      ({ across }) => (across.transactions[0].has_shielded_payment = false),
      ({ shielded }) => shielded.reservations.push(shielded.reservations[0]),
      ({ shielded }) => (shielded.reservations[0].nullifiers = shielded.transfers[0].nullifiers),
      ({ upgrade }) => (upgrade.modules.shielded = 2),
    ];
    for (const change of changes) {
      assert.throws(
        () => new PooledChain({ document: exported(pool, change) }),
        (error) => error instanceof GenesisError && /reservations|has_shielded/.test(error.message),
      );
    }
  });

  it("begins with the upgrade `recovery`, which keeps the parameters and the notes", () => {
    const modules = {
      ...Object.fromEntries(createNetwork().versionsNewest),
      across: 2,
      shielded: 2,
    };
    const upgrades = [{ name: "recovery", height: createHeight(4n) }];
    const { across, pool, signed, check, seller, vote } = aShop({
      sections: { upgrade: { modules } },
      options: { node: { upgrades } },
    });
    assert.match(check(signed()).log, /unable to resolve type URL/);
    while (across.height < 4n) across.staked.block();
    assert.equal(JSON.parse(exported(pool).appState).across.params.answer_gas, "200000");
    pool.block(signed());
    vote(true);
    assert.equal(seller.balance, price);
  });
});
