import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { parseAmount } from "../../src/library/amounts.ts";
import { explainError } from "../../src/library/client.ts";
import type { Governance, HistoryEntry, Staking } from "../../src/library/types.ts";
import { aHolder, type Holder } from "./a-holder.ts";

const pyr = (amount: number) => parseAmount(`${amount}pyr`);
const sentenceOf = (call: Promise<unknown>) => call.then(() => "no error", explainError);

describe("the calls of a holder", () => {
  let holder: Holder;
  let staking: Staking;
  let governance: Governance;

  before(async () => {
    holder = await aHolder();
    [staking, governance] = await Promise.all([
      holder.client.staking(),
      holder.client.governance(),
    ]);
  });

  it("list validators with a yield that their rewards bear out", async () => {
    const { alice: from, chain } = holder;
    await staking.delegate({ from, validator: "c0", amount: pyr(10) });
    const validators = await staking.validators();
    assert.deepEqual(
      validators.map(({ name, stake, status }) => [name, stake, status]),
      [
        ["c0", pyr(20), "bonded"],
        ["c1", pyr(10), "bonded"],
      ],
    );
    assert.equal(validators[0]?.account, holder.op.address);
    // The test's blocks give both validators the same power, so their stakes must be equal too.
    await staking.delegate({ from, validator: "c1", amount: pyr(10) });
    const earned = async () => (await staking.stakes(from.address)).delegations[0]?.rewards ?? 0n;
    chain.blocks(1);
    const first = await earned();
    chain.blocks(2);
    const yearly = (Number((await earned()) - first) / 2 / Number(pyr(10))) * 31_557_600;
    const stated = (await staking.validators())[0]?.yield ?? 0;
    assert.ok(Math.abs(yearly / stated - 1) < 0.001, `${yearly} and ${stated}`);
  });

  it("move, unbond and restake, and withdraw rewards", async () => {
    const { alice: from } = holder;
    await staking.redelegate({ from, validator: "c1", to: "c0", amount: pyr(10) });
    const { height } = await staking.undelegate({ from, validator: "c0", amount: pyr(5) });
    await staking.cancelUnbonding({ from, validator: "c0", amount: pyr(1), height });
    await staking.withdrawRewards({ from });
    const { delegations, unbondings } = await staking.stakes(from.address);
    const amounts = [delegations, unbondings].map((list) => list.map(({ amount }) => amount));
    assert.deepEqual(amounts, [[pyr(16)], [pyr(4)]]);
    await assert.rejects(staking.withdrawRewards({ from: holder.bob }), { code: "USAGE" });
  });

  it("propose, deposit and vote, and say who voted how, also after the end", async () => {
    const { alice, bob, op, chain } = holder;
    const { deposit } = await governance.rules();
    const typeUrl = "/cosmos.bank.v1beta1.MsgUpdateParams";
    const messages = [{ "@type": typeUrl, params: { default_send_enabled: true } }];
    assert.equal((await governance.simulate(messages)).failedReason, "");
    const text = { title: "Keep sending", summary: "As it is.", messages };
    const { id } = await governance.propose({ from: alice, ...text, deposit: deposit / 2n });
    assert.equal((await governance.proposal(id)).status, "deposit");
    await governance.deposit({ from: bob, id, amount: deposit / 2n });
    await governance.vote({ from: alice, id, option: "veto" });
    await governance.vote({ from: op, id, option: { yes: 0.7, abstain: 0.3 } });
    await governance.vote({ from: alice, id: Number(id), option: "yes" });
    const whileOpen = await governance.votes(id);
    chain.blocks(10);
    assert.deepEqual(new Set(await governance.votes(id)), new Set(whileOpen));
    assert.deepEqual(await governance.votesOf(alice.address), [
      { id, voter: alice.address, option: "yes", weights: { yes: 1 } },
    ]);
    const split = (await governance.votes(id)).find(({ voter }) => voter === op.address);
    assert.deepEqual([split?.option, split?.weights], ["split", { yes: 0.7, abstain: 0.3 }]);
    assert.equal((await governance.tally(id)).yes, pyr(23));
    assert.equal((await governance.proposals())[0]?.status, "passed");
  });

  it("give each module's parameters as a message that changes nothing", async () => {
    for (const module of ["distribution", "gov", "mint", "slashing", "staking"] as const) {
      const { failedReason, changes } = await governance.simulate([
        await governance.parameters(module),
      ]);
      const changed = changes.filter(({ before: old, after }) => String(old) !== String(after));
      assert.deepEqual([failedReason, changed], ["", []], module);
    }
    await assert.rejects(governance.parameters("bank"), { code: "USAGE" });
  });

  it("find a maximum deposit that pays for the start of the vote, at a given gas price", async () => {
    const { alice, bob, client } = await aHolder();
    const own = await client.governance();
    const { id } = await own.propose({ from: alice, title: "T", summary: "S", deposit: pyr(1) });
    const request = { from: bob, id, gasPrice: "1000000000000apyr" };
    await own.deposit({ ...request, amount: await own.maxDeposit(request) });
    const left = await client.balance(bob.address);
    assert.ok(left > pyr(0.01) && left < pyr(1), String(left));
  });

  it("send nothing if the fee is not confirmed", async () => {
    const { alice: from, client } = holder;
    const [balance, fees] = [await client.balance(from.address), [0n]];
    const confirm = ({ fee }: { fee: bigint }) => fees.push(fee) < 0;
    const request = { from, validator: "c0", amount: 1n, confirm };
    await assert.rejects(staking.delegate(request), { code: "REFUSED_BY_USER" });
    assert.ok(Number(fees[1]) > 0);
    assert.equal(await client.balance(from.address), balance);
  });

  it("fail in sentences, with amounts in PYR", async () => {
    const { alice, op, poor, client } = holder;
    const whole = { from: op, validator: "c0", amount: await client.balance(op.address) };
    const sentences = await Promise.all(
      [
        staking.delegate(whole),
        staking.delegate({ ...whole, from: poor }),
        staking.delegate({ ...whole, validator: "c9" }),
        staking.undelegate({ ...whole, from: alice }),
        staking.undelegate({ ...whole, validator: "c1" }),
        governance.vote({ from: alice, id: 1, option: "no" }),
        governance.vote({ from: alice, id: 9, option: "no" }),
        governance.deposit({ from: alice, id: 1, amount: pyr(2000) }),
        client.pay({ from: alice, to: "pyr1", amount: 1n }),
      ].map(sentenceOf),
    );
    assert.match(sentences[0] ?? "", /^The account cannot pay 999\.\d+ PYR and the fee; choose/);
    for (const sentence of sentences) {
      assert.doesNotMatch(sentence, /rpc error|apyr|pyralog|--|gas used|no error|index/);
    }
  });

  it("find a maximum that leaves the fee, and after delegating enough to undelegate", async () => {
    const { op: from, bob, poor, client } = holder;
    const request = { from, validator: "c1" };
    const amount = await staking.maxDelegation(request);
    await staking.delegate({ ...request, amount });
    assert.ok((await client.balance(from.address)) < pyr(0.01));
    await staking.undelegate({ ...request, amount });
    const payment = { from: bob, to: poor.address, memo: "all" };
    assert.equal(await client.maxPayment({ ...payment, from: poor }), 0n);
    await client.pay({ ...payment, amount: await client.maxPayment(payment) });
    assert.ok((await client.balance(bob.address)) < pyr(0.0001));
    assert.equal(await client.maxPayment(payment), 0n);
  });

  it("have a dated history that sums to the balance, on pages of any size", async () => {
    const { alice, bob, op, client, chain } = holder;
    chain.skip((await staking.terms()).unbondingSeconds);
    for (const { address } of [alice, bob, op]) {
      const { entries, next } = await client.history(address, { limit: 1000 });
      const moved = entries.flatMap(({ movements }) => movements);
      const sum = moved.reduce((total, { amount }) => total + amount, pyr(1000));
      assert.deepEqual([sum, next], [await client.balance(address), undefined]);
      assert.ok(entries.every(({ time, height }) => Date.parse(time) === height * 1000));
      const paged: HistoryEntry[] = [];
      let page = await client.history(address, { limit: 3 });
      for (; page.next !== undefined;) {
        paged.push(...page.entries);
        page = await client.history(address, { limit: 3, before: page.next });
      }
      assert.deepEqual([...paged, ...page.entries], entries);
    }
    const { entries } = await client.history(alice.address, { role: "received" });
    const unsigned = entries.filter(({ hash }) => hash === undefined).map(({ summary }) => summary);
    assert.deepEqual(unsigned.map((text) => text.replace(/.* PYR /, "")).toSorted(), [
      "of a proposal's deposit",
      "of unbonded stake",
    ]);
    await assert.rejects(client.history(alice.address, { before: "x" }), { code: "USAGE" });
  });

  it("export a history in which a stranger's memo is no formula", async () => {
    const { alice, poor, client } = holder;
    for (const memo of ["=1+1", " @SUM(A1)", "\r-2", 'a",=b', "x;=1", "y\n=1"]) {
      await client.pay({ from: alice, to: poor.address, amount: pyr(1.5), memo });
    }
    const [, ...rows] = (await client.historyCsv(poor.address)).split("\n");
    assert.match(rows[0] ?? "", new RegExp(`,done,payment,1.5,PYR,${alice.address},sends `));
    assert.deepEqual(
      rows.slice(0, 6).map((row) => row.split(`${poor.address},`)[1]),
      ["y =1", '"x;=1"', '"a"",=b"', "' -2", "' @SUM(A1)", "'=1+1"],
    );
  });
});
