import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import { receiptFromText, textFromReceipt } from "@pyralog/circuits/notes";
import {
  depositShielded,
  disclose,
  exitCodes,
  listNotes,
  sendShielded,
  showShieldedAddress,
  showShieldedBalance,
  showTx,
  showViewKey,
  syncShielded,
  withdrawShielded,
  type Context,
  type ExitCode,
  type GlobalOptions,
} from "@pyralog/wallet-cli/commands";
import { FakePool, standInProver } from "../../../sdk/test/client/a-pool.ts";
import { assertFits, aWallet, type Wallet } from "./a-wallet.ts";

const pyr = 10n ** 18n;
const fee = 500_000n * 10n ** 9n;

describe("pyralog shield", () => {
  let wallet: Wallet;
  let pool: FakePool;
  let alice = "";
  let bob = "";

  beforeEach(async () => {
    wallet = aWallet();
    pool = new FakePool(wallet.chain);
    wallet.rpc = pool;
    wallet.prover = standInProver;
    [alice, bob] = [await wallet.addQuickKey("alice"), await wallet.addQuickKey("bob")];
    wallet.chain.fund(alice, 100n * pyr);
  });

  afterEach(() => wallet.remove());

  const run = async (
    command: (context: Context) => Promise<void>,
    { exit = exitCodes.done, ...given }: GlobalOptions & { readonly exit?: ExitCode } = {},
  ): Promise<{ readonly out: string; readonly error: string }> => {
    const own = { from: "alice", passwordFile: wallet.passwordFile, yes: true, json: true };
    const done = await wallet.run(command, { ...own, ...given });
    assert.equal(done.exit, exit, done.error);
    return done;
  };
  const deposit = (amount: string): Promise<unknown> =>
    run((context) => depositShielded(context, amount));
  const addressOf = async (from: string): Promise<string> =>
    JSON.parse((await run(showShieldedAddress, { from })).out).address;
  const balanceOf = async (from: string): Promise<bigint> => {
    const { out } = await run((context) => showShieldedBalance(context, undefined), { from });
    return BigInt(JSON.parse(out).balances[0].amount);
  };
  const notesOf = async (): Promise<string> =>
    (await run((context) => listNotes(context, undefined))).out;
  /** What a scan says where each page of three transfers takes so long. */
  const saidAt = async (pageMs: number, from: string): Promise<string> => {
    const clock = mock.method(performance, "now", () => pool.asked.length * pageMs);
    const synced = run((context) => syncShielded(context, undefined), { from });
    return (await synced.finally(() => clock.mock.restore())).error;
  };

  it("deposits, pays privately and withdraws, with exact balances", async () => {
    const { error } = await run((context) => depositShielded(context, "10pyr"));
    assert.match(error, /pays 10 PYR \(10000000000000000000apyr\) into the shielded pool/);
    assert.match(
      error,
      /Public for ever: your address, the amount \(not what becomes of it\) and the fee\./,
    );
    assert.match(error, /Making the proving key: 50 %\nProving …\n/);
    assert.equal(await balanceOf("alice"), 10n * pyr);

    const to = await addressOf("bob");
    const memo = "for the cake";
    const sent = await run((context) => sendShielded(context, { to, amount: "4pyr" }), {
      memo,
    });
    const { hash, height, code } = JSON.parse(sent.out);
    assert.deepEqual([hash.length, height, code], [64, 9, 0]);
    assert.match(sent.error, /with the memo "for the cake", for the receiver alone/);
    assert.match(sent.error, /Total fee: 0\.0005 PYR \(\d+apyr\), out of the pool/);
    assert.match(sent.error, /Public for ever: that somebody paid somebody, and the fee/);
    assert.equal(await balanceOf("alice"), 6n * pyr - fee);
    assert.equal(await balanceOf("bob"), 4n * pyr);

    const out = await run(
      (context) => withdrawShielded(context, { amount: "1pyr", to: undefined }),
      { from: "bob" },
    );
    assert.match(out.error, /takes 1 PYR .* out of the shielded pool\n +for bob, pyr1/);
    assert.match(out.error, /Public for ever: the amount, its receiver and the fee; not whose/);
    assert.equal(wallet.chain.balance(bob), pyr);
    assert.equal(await balanceOf("bob"), 3n * pyr - fee);
    assert.equal(pool.balance, (await balanceOf("alice")) + (await balanceOf("bob")));
    assert.deepEqual([...new Set(pool.asked)].toSorted(), ["Pool", "Transfers"]);
  });

  it("hides the sender, recipient, amount and memo of a private payment", async () => {
    await deposit("10pyr");
    const to = await addressOf("bob");
    await run((context) => sendShielded(context, { to, amount: "4pyr" }), {
      memo: "cake",
    });
    const tx = hexFromBytes(pool.sent.at(-1) ?? assert.fail("it was sent"));
    const secrets = [
      ...[alice, bob].flatMap((address) => [
        hexFromBytes(bytesFromText(address)),
        hexFromBytes(bytesFromBech32(address).bytes),
      ]),
      hexFromBytes(bytesFromText("cake")),
      hexFromBytes(bytesFromText(String(4n * pyr))),
      (4n * pyr).toString(16),
    ];
    for (const secret of secrets) assert.ok(!tx.includes(secret), secret);
  });

  it("says in plain words what such transactions did", async () => {
    await deposit("10pyr");
    const paid = await run((context) => sendShielded(context, { to: "bob", amount: "4pyr" }));
    const out = await run((context) => withdrawShielded(context, { amount: "1pyr", to: bob }));
    const words = [
      [paid, /does {2}pays privately: who, whom and how much is hidden\nfee {3}0\.0005 PYR/],
      [out, /does {2}takes 1 PYR out of the shielded pool for pyr1/],
    ] as const;
    for (const [{ out: answer }, said] of words) {
      const { hash } = JSON.parse(answer);
      assert.match((await run((context) => showTx(context, hash), { json: false })).out, said);
    }
  });

  it("merges notes where two are not enough, and says so before", async () => {
    for (const amount of ["1pyr", "2pyr", "3pyr", "4pyr"]) await deposit(amount);
    const to = await addressOf("bob");
    const { error } = await run((context) => sendShielded(context, { to, amount: "9pyr" }));
    assert.match(error, /after merging 4 notes in 2 steps\n/);
    assert.match(error, /Total fee: 0\.0015 PYR .* It takes about 36 s\./);
    assert.match(error, /Merging notes: 1 of 2\.\n.*Merging notes: 2 of 2\.\n/s);
    assert.equal(await balanceOf("bob"), 9n * pyr);
    assert.equal(await balanceOf("alice"), pyr - 3n * fee);
  });

  it("counts a commitment that comes twice as two notes, and spends each", async () => {
    await deposit("1pyr");
    const { outputs } = pool.transfers[0] ?? assert.fail("it was deposited");
    pool.append({ outputs, nullifiers: [1, 2].map((byte) => new Uint8Array(32).fill(byte)) });
    for (const held of [2n * pyr, pyr]) {
      assert.equal(await balanceOf("alice"), held);
      await run((context) => withdrawShielded(context, { amount: `${pyr - fee}apyr`, to: bob }));
    }
    assert.equal(await balanceOf("alice"), 0n);
    assert.equal(wallet.chain.balance(bob), 2n * (pyr - fee));
  });

  it("finds notes and payments again from the keys alone, and from a damaged file", async () => {
    await deposit("5pyr");
    const to = await addressOf("bob");
    await run((context) => sendShielded(context, { to, amount: "2pyr" }), { memo: "for the rent" });
    const before = await notesOf();
    const [payment] = JSON.parse(before).payments;
    assert.deepEqual(
      [payment.to, payment.amount, payment.memo],
      [to, String(2n * pyr), "for the rent"],
    );
    const folder = join(wallet.home, "shield");
    for (const file of readdirSync(folder)) {
      const path = join(folder, file);
      assert.equal(statSync(path).mode & 0o777, 0o600);
      assert.ok(!readFileSync(path).includes("for the rent"));
      writeFileSync(path, readFileSync(path).subarray(1));
    }
    assert.equal(await notesOf(), before);
    const { out } = await wallet.run((context) => listNotes(context, undefined), {
      from: "alice",
      passwordFile: wallet.passwordFile,
    });
    assertFits(out);
    assert.match(out, /^number +is +amount +height +to +memo\n/);
  });

  it("goes on where the last scan ended", async () => {
    await deposit("5pyr");
    await run((context) => syncShielded(context, undefined));
    pool.asked.length = 0;
    const { out } = await run((context) => syncShielded(context, undefined));
    assert.deepEqual(pool.asked, ["Pool"]);
    assert.deepEqual(JSON.parse(out), { transfers: 1, height: 8 });
  });

  it("says the height and the time left while a scan is slow, and else nothing", async () => {
    for (const amount of ["1pyr", "2pyr", "3pyr", "4pyr"]) await deposit(amount);
    assert.match(await saidAt(12_000, "bob"), /^Read up to height 10; about 4 s left\.$/m);
    assert.doesNotMatch(await saidAt(100, "alice"), /s left/);
  });

  it("gives an auditor a key that sees all of one person, and nothing of others", async () => {
    await deposit("5pyr");
    const to = await addressOf("bob");
    await run((context) => sendShielded(context, { to, amount: "2pyr" }), { memo: "hi" });
    const file = join(wallet.home, "view");
    const { out, error } = await run(showViewKey);
    assert.match(error, /sees all private payments of alice/);
    writeFileSync(file, JSON.parse(out).viewKey);
    const seen = await wallet.run((context) => listNotes(context, file), { json: true });
    assert.equal(seen.out, await notesOf());
    assert.deepEqual(seen.questions, []);
    const own = await wallet.run((context) => showShieldedBalance(context, file), { json: true });
    assert.equal(BigInt(JSON.parse(own.out).balances[0].amount), 3n * pyr - fee);
    const missing = await wallet.run((context) => listNotes(context, "/nowhere"));
    assert.equal(missing.exit, exitCodes.usage);
  });

  it("lists a withdrawal, for an auditor too, and tells no node which one it is", async () => {
    await deposit("5pyr");
    await run((context) => sendShielded(context, { to: "bob", amount: "1pyr" }));
    const withdrawal = { amount: "2pyr", to: bob };
    const sent = await run((context) => withdrawShielded(context, withdrawal), { memo: "rent" });
    const { hash, height } = JSON.parse(sent.out);
    const [amount, denom] = [String(2n * pyr), "apyr"];
    pool.isPruned = true;
    assert.deepEqual(JSON.parse(await notesOf()).unexplained, [
      { amount: String(fee), denom, height: height - 1 },
      { amount: String(2n * pyr + fee), denom, height },
    ]);
    pool.isPruned = false;
    const file = join(wallet.home, "view");
    writeFileSync(file, JSON.parse((await run(showViewKey)).out).viewKey);
    const audited = await wallet.run((context) => listNotes(context, file));
    assertFits(audited.out);
    assert.match(audited.out, new RegExp(`^2 PYR +${height} +${bob} +rent$`, "m"));
    pool.isPruned = true;
    const { withdrawals, unexplained } = JSON.parse(await notesOf());
    const wanted = { amount, denom, fee: String(fee), height, hash, to: bob, memo: "rent" };
    assert.deepEqual([withdrawals, unexplained], [[wanted], []]);
    const page = "shielded_transfer.index >= 0 AND shielded_transfer.index < 100";
    assert.deepEqual(pool.searched, [page, page]);
  });

  it("proves one payment to a third party, who needs no key", async () => {
    await deposit("5pyr");
    const to = await addressOf("bob");
    await run((context) => sendShielded(context, { to, amount: "2pyr" }), { memo: "hi" });
    const [{ number }] = JSON.parse(await notesOf()).payments;
    const given = await run((context) => disclose(context, String(number)));
    const { receipt } = JSON.parse(given.out);
    const checked = await wallet.run((context) => disclose(context, receipt), { json: true });
    const shown = { to, amount: String(2n * pyr), denom: "apyr", memo: "hi" };
    const identity = { number, height: 9, chainId: wallet.chain.chainId };
    assert.deepEqual(JSON.parse(checked.out), { ...shown, ...identity });
    const respelled = receiptFromText(receipt, "pyr");
    respelled.ephemeralSecret[0] = (respelled.ephemeralSecret[0] ?? 0) ^ 1;
    const again = await run((context) => disclose(context, textFromReceipt(respelled, "pyr")));
    assert.equal(again.out, checked.out);
    await run((context) => disclose(context, "99"), { exit: exitCodes.usage });
    pool.transfers.pop();
    const { exit, error } = await wallet.run((context) => disclose(context, receipt));
    assert.equal(exit, exitCodes.proofFailed);
    assert.match(error, /this receipt proves nothing/);
  });

  it("refuses invalid requests before anything is proved", async () => {
    await deposit("5pyr");
    const to = await addressOf("bob");
    const { usage, fundsInsufficient } = exitCodes;
    const refusals = [
      [{ to: bob, amount: "1pyr" }, usage, /this is a public address; ask the receiver/],
      [
        { to: to.slice(0, -1), amount: "1pyr" },
        usage,
        /no shielded address, or has a typing error/,
      ],
      [{ to, amount: "0pyr" }, usage, /an amount of nothing/],
      [{ to, amount: "6pyr" }, fundsInsufficient, /holds 5 PYR .* in the shielded pool/],
      [{ to, amount: "5pyr" }, fundsInsufficient, /pay something in with `pyralog shield deposit/],
    ] as const;
    for (const [typed, exit, message] of refusals) {
      const { error } = await run((context) => sendShielded(context, typed), { exit });
      assert.match(error, message);
    }
    const long = await run((context) => sendShielded(context, { to, amount: "1pyr" }), {
      exit: usage,
      memo: "é".repeat(300),
    });
    assert.match(long.error, /a memo has at most 512 bytes; this one has 600/);
    const poor = await run((context) => depositShielded(context, "96pyr"), {
      exit: fundsInsufficient,
    });
    assert.match(poor.error, /alice holds 95/);
    assert.equal(pool.sent.length, 1);
  });

  it("shows a plan without proving or sending, where asked", async () => {
    await deposit("5pyr");
    const to = await addressOf("bob");
    const { out } = await run((context) => sendShielded(context, { to, amount: "1pyr" }), {
      dryRun: true,
    });
    const { dryRun, steps, fee: fees } = JSON.parse(out);
    assert.deepEqual([dryRun, steps, fees[0].amount], [true, 1, String(fee)]);
    assert.equal(pool.sent.length, 1);
  });

  it("ends with 7 where there is no proof, and has sent nothing", async () => {
    pool.verificationKey = "cd".repeat(32);
    const other = await run((context) => depositShielded(context, "1pyr"), {
      exit: exitCodes.proofFailed,
    });
    assert.match(other.error, /nothing was sent, because there is no proof\. Install the version/);
    wallet.prover = { ...standInProver, prove: () => Promise.reject(new Error("out of memory")) };
    pool.verificationKey = "ab".repeat(32);
    const { out } = await run((context) => depositShielded(context, "1pyr"), {
      exit: exitCodes.proofFailed,
    });
    assert.equal(JSON.parse(out).error.code, "PROOF_FAILED");
    wallet.prover = { prove: () => Promise.resolve(new Uint8Array(256)) };
    const refused = await run((context) => depositShielded(context, "1pyr"), {
      exit: exitCodes.proofFailed,
    });
    assert.match(refused.error, /did not take the transaction: the proof is not valid/);
    assert.equal(pool.sent.length, 0);
  });

  it("says where a chain has no pool yet", async () => {
    pool.verificationKey = "";
    const { error } = await run((context) => syncShielded(context, undefined), {
      exit: exitCodes.failedOnChain,
    });
    assert.match(error, /this chain has no shielded pool yet; `pyralog tx send` pays openly/);
  });

  it("trusts no node that leaves out transfers", async () => {
    await deposit("1pyr");
    await deposit("2pyr");
    pool.leavesOut = true;
    const { error } = await run((context) => syncShielded(context, undefined), {
      from: "bob",
      exit: exitCodes.nodeUnreachable,
    });
    assert.match(error, /leaves out private transfers; ask another node/);
  });
});
