import assert from "node:assert/strict";
import { after, before, beforeEach, describe, it } from "mocha";
import { decryptKeystoreJson } from "ethers";
import { exitCodes, sendTx, showTx } from "@pyralog/wallet-cli/commands";
import { Keystore } from "@pyralog/wallet-cli/keystore";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { addPeople, resetChain, pyr, ready, send } from "./a-payment.ts";
import { aWallet, password, type Wallet } from "./a-wallet.ts";

describe("pyralog tx", () => {
  let wallet: Wallet;
  let alice = "";
  let bob = "";

  before(async () => {
    wallet = aWallet();
    ({ alice, bob } = await addPeople(wallet));
  });

  after(() => wallet.remove());

  beforeEach(() => resetChain(wallet, alice));

  it("sends: the chain accepts the signature and moves the coins and the fee", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      yes: true,
      json: true,
    });
    assert.equal(sent.exit, exitCodes.done, sent.error);
    assert.equal(wallet.chain.balance(bob), (3n * pyr) / 2n);
    const fee = 42_000n * 10n ** 9n;
    assert.equal(wallet.chain.balance(alice), 10n * pyr - (3n * pyr) / 2n - fee);
    const answer: unknown = JSON.parse(sent.out);
    assert.ok(typeof answer === "object" && answer !== null);
    assert.deepEqual(Object.keys(answer).toSorted(), [
      "code",
      "codespace",
      "gasUsed",
      "hash",
      "height",
      "log",
    ]);
  });

  it("shows who does what in both units, the highest fee and what becomes public", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      memo: "for the cake",
      answers: [true],
    });
    assert.equal(sent.exit, exitCodes.done);
    for (const part of [
      "alice, pyr1",
      "bob, pyr1",
      "1.5 PYR (1500000000000000000apyr)",
      "Highest fee: 0.000042 PYR (42000000000000apyr), for 42000 gas",
      'Public for ever: both addresses, the amounts, the fee and the memo "for the cake"',
    ]) {
      assert.ok(sent.error.includes(part), `${sent.error} lacks ${part}`);
    }
    assert.deepEqual(sent.questions, ["Sign and send it?"]);
  });

  it("keeps standard output to one object, and says everything else on standard error", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      yes: true,
      json: true,
    });
    assert.equal(sent.out.trim().split("\n").length, 1);
    assert.match(sent.error, /Highest fee/);
  });

  it("sends nothing if the user declines (exit 4)", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      answers: [false],
    });
    assert.equal(sent.exit, exitCodes.refusedByUser);
    assert.ok(!wallet.chain.asked.includes("broadcast_tx_sync"));
  });

  it("sends nothing in a dry run, and asks nothing", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      from: "alice",
      dryRun: true,
      json: true,
    });
    assert.equal(sent.exit, exitCodes.done);
    assert.deepEqual(sent.questions, []);
    assert.ok(!wallet.chain.asked.includes("broadcast_tx_sync"));
    assert.match(sent.out, /"hash":null.*"gasLimit":42000/);
  });

  it("takes gas and fees as given, without a simulation", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      from: "alice",
      dryRun: true,
      json: true,
      gas: "77",
      fees: "0.5pyr",
    });
    assert.match(sent.out, /"gasUsed":null.*"gasLimit":77.*"amount":"500000000000000000"/);
  });

  it("rounds the gas limit up to 1.4 times what was simulated", async () => {
    wallet.chain.gasUsed = 30_001n;
    const sent = await wallet.run((context) => sendTx(context, send), {
      from: "alice",
      dryRun: true,
      json: true,
    });
    wallet.chain.gasUsed = 30_000n;
    assert.match(sent.out, /"gasLimit":42002/);
  });

  it("does not wait with --wait pool or none", async () => {
    for (const wait of ["pool", "none"]) {
      const sent = await wallet.run((context) => sendTx(context, send), {
        ...ready(wallet),
        yes: true,
        json: true,
        wait,
      });
      assert.equal(sent.exit, exitCodes.done);
      assert.match(sent.out, /"height":null/);
    }
    assert.ok(!wallet.chain.asked.includes("tx"));
  });

  it("pays once for each of several equal payments at once, whatever they wait for", async () => {
    const waits = ["block", "pool", "none", "block"];
    const pay = (wait: string): ReturnType<typeof wallet.run> =>
      wallet.run((context) => sendTx(context, send), {
        ...ready(wallet),
        yes: true,
        json: true,
        wait,
      });
    const sent = await Promise.all(waits.map(pay));
    const hashes = sent.map(({ out }) => /"hash":"(\w+)"/.exec(out)?.[1]);
    assert.deepEqual(
      sent.map(({ exit }) => exit),
      waits.map(() => exitCodes.done),
    );
    assert.equal(new Set(hashes).size, waits.length);
    assert.equal(wallet.chain.balance(bob), 6n * pyr);
  });

  it("refuses a secret as memo before it asks the chain about it, without saying it", async () => {
    const phrase = "test test test test test test test test test test test junk";
    const { privateKey } = await decryptKeystoreJson(
      new Keystore(wallet.home).text("alice"),
      password,
    );
    const foreign = "0b".repeat(32);
    for (const memo of [phrase, privateKey, `key ${privateKey.toUpperCase()}`, foreign]) {
      const sent = await wallet.run((context) => sendTx(context, send), {
        ...ready(wallet),
        memo,
        yes: true,
        json: true,
      });
      assert.equal(sent.exit, exitCodes.usage, memo);
      assert.match(sent.out, /"code":"SECRET_TYPED"/);
      assert.ok(!(sent.out + sent.error).includes(memo));
      assert.ok(!wallet.chain.asked.includes("broadcast_tx_sync"));
    }
  });

  it("takes hashes as memo: in capitals, or with a word before them", async () => {
    for (const memo of ["0B".repeat(32), `invoice sha256:${"0b".repeat(32)}`]) {
      const options = { ...ready(wallet), memo, dryRun: true };
      const sent = await wallet.run((context) => sendTx(context, send), options);
      assert.equal(sent.exit, exitCodes.done, sent.error);
    }
  });

  it("refuses to pay an account that can never spend, whatever --gas says", async () => {
    const validator = `0x${"5a".repeat(20)}`;
    const module = bech32FromAddress(new Uint8Array(20).fill(7), "pyr");
    wallet.chain.fund(module, 1n);
    wallet.chain.modules.add(module);
    wallet.chain.validators.push(validator.slice(2).toUpperCase());
    for (const to of [
      `0x${"00".repeat(20)}`,
      "0x000000000000000000000000000000000000dEaD",
      validator,
      module,
    ]) {
      const options = { ...ready(wallet), yes: true, json: true, gas: "90000" };
      const sent = await wallet.run((context) => sendTx(context, { to, amount: "1pyr" }), options);
      assert.equal(sent.exit, exitCodes.usage, sent.error);
      assert.match(sent.out, /"code":"RECIPIENT_CANNOT_PAY"/);
      assert.ok(!wallet.chain.asked.includes("broadcast_tx_sync"));
    }
  });

  it("refuses a development key on any chain that is not one for development", async () => {
    wallet.chain.dev = false;
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      from: "devon",
      yes: true,
      json: true,
    });
    assert.equal(sent.exit, exitCodes.usage);
    assert.match(sent.out, /DEV_KEY_REFUSED/);
  });

  it("shows in plain words what a transaction did", async () => {
    const sent = await wallet.run((context) => sendTx(context, send), {
      ...ready(wallet),
      yes: true,
      json: true,
      memo: "\u001B[31mred",
    });
    const hash = /"hash":"(\w+)"/.exec(sent.out)?.[1] ?? "";
    const shown = await wallet.run((context) => showTx(context, hash.toLowerCase()));
    assert.equal(shown.exit, exitCodes.done);
    assert.ok(shown.out.includes(`send  1.5 PYR from ${alice} to ${bob}`), shown.out);
    assert.ok(!shown.out.includes("\u001B"), "a memo cannot paint the terminal");
    const unknown = await wallet.run((context) => showTx(context, "00".repeat(32)));
    assert.equal(unknown.exit, exitCodes.failedOnChain);
  });

  it("never prints a password, secret key or mnemonic", async () => {
    const text = new Keystore(wallet.home).text("alice");
    const { privateKey, mnemonic } = await decryptKeystoreJson(text, password);
    const sent = await wallet.run((context) => sendTx(context, send), {
      from: "alice",
      answers: [true, password],
    });
    assert.equal(sent.exit, exitCodes.done, sent.error);
    const said = sent.out + sent.error + sent.questions.join("\n");
    assert.ok(!said.includes(privateKey.slice(2)) && !said.includes(password));
    assert.ok(!said.includes(mnemonic?.entropy.slice(2) ?? "?"));
  });
});
