import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Transaction } from "ethers";
import { after, before, describe, it } from "mocha";
import { bytesFromBase64, hexFromBytes } from "@pyralog/chain/base";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import {
  askContract,
  deployContract,
  exitCodes,
  sendToContract,
  showTx,
  type Context,
  type ExitCode,
} from "@pyralog/wallet-cli/commands";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

const token = fileURLToPath(new URL("../../../node/test/api/ethereum/token.json", import.meta.url));
const made = ["Test Token", "TST", "1000"];
/** Keeps what it is paid, and answers nothing. */
const purse = "0x6001600c60003960016000f300";
/** Fails with Solidity's Panic(0x12). */
const panicking =
  "6024600c60003960246000f3" + "634e487b7160e01b600052601260045260246000fd".padEnd(72, "0");
type Run = Awaited<ReturnType<Wallet["run"]>>;

const deploy = (
  context: Context,
  given: { file: string; texts?: readonly string[]; value?: string },
): Promise<void> =>
  deployContract(context, { texts: [], abi: undefined, value: undefined, ...given });

const hexOf = (address: string): string => hexFromBytes(bytesFromBech32(address).bytes);

describe("pyralog contract", () => {
  let wallet: Wallet;
  let chain: WholeChain;
  let [bob, contract] = ["", ""];

  before(async () => {
    wallet = aWallet();
    const accounts: string[] = [];
    for (const name of ["alice", "bob"]) accounts.push(await wallet.addQuickKey(name));
    bob = accounts[1] ?? "";
    await wallet.addQuickKey("poor");
    chain = new WholeChain(accounts);
    wallet.rpc = chain;
    const { out } = await sign((context) => deploy(context, { file: token, texts: made }));
    ({ contract } = JSON.parse(out));
  });

  after(() => wallet.remove());

  const sign = async (
    command: (context: Context) => Promise<void>,
    { exit = exitCodes.done, ...options }: { exit?: ExitCode; from?: string; fees?: string } = {},
  ): Promise<Run> => {
    const { passwordFile } = wallet;
    const signing = { from: "alice", passwordFile, yes: true, json: true, ...options };
    const done = await wallet.run(command, signing);
    assert.equal(done.exit, exit, done.error);
    return done;
  };

  const ask = (called: string, ...texts: readonly string[]): Promise<Run> =>
    wallet.run((context) => askContract(context, { contract, called, texts, abi: token }));

  const send =
    (called: string, ...texts: readonly string[]) =>
    (context: Context): Promise<void> =>
      sendToContract(context, { contract, called, texts, abi: token, value: undefined });

  const file = (name: string, content: string | Uint8Array): string => {
    const path = join(wallet.home, name);
    writeFileSync(path, content);
    return path;
  };

  it("deploys what Hardhat compiled, and calls it by names and by signatures", async () => {
    assert.match(contract, /^0x[0-9a-fA-F]{40}$/);
    assert.equal((await ask("symbol")).out, "TST\n");
    assert.equal((await ask("balanceOf", "alice")).out, "1000\n");
    assert.equal((await ask("balanceOf(address)", bob)).out, "0\n");
    const called = "totalSupply() view returns (uint256 all, bytes)";
    const asked = { contract, texts: [], abi: undefined };
    const bare = await wallet.run(
      (context) => askContract(context, { ...asked, called: "totalSupply()" }),
      { json: true },
    );
    assert.equal(BigInt(JSON.parse(bare.out).data), 1000n);
    const odd = await wallet.run((context) => askContract(context, { ...asked, called }));
    assert.match(odd.error, /the answer 0x0+3e8 does not fit function totalSupply\(\)/);
  });

  it("shows who does what for which fee, and tells the events", async () => {
    const { out, error } = await sign(send("transfer", "bob", "5"));
    assert.match(error, /^ {2}alice, pyr1\w+ \(0x\w+\)\n {2}calls transfer of pyr1\w+ \(0x\w+\)$/m);
    assert.match(error, new RegExp(`^ {4}to = 0x${hexOf(bob)}\n {4}value = 5$`, "im"));
    assert.match(error, /^Highest fee: 0\.\d+ PYR \(\d+apyr\), for \d+ gas\.$/m);
    const { code, gasUsed, events, ethereumHash, hash } = JSON.parse(out);
    assert.deepEqual([code, events[0].event, events[0].arguments[2]], [0, "Transfer", "5"]);
    assert.ok(gasUsed > 21_000 && gasUsed < 100_000, `${gasUsed} of Ethereum's gas`);
    assert.equal((await ask("balanceOf", "bob")).out, "5\n");
    const shown = await wallet.run((context) => showTx(context, hash));
    assert.match(shown.out, new RegExp(`^call {2}${contract} from 0x\\w+, with 68 bytes`, "m"));
    assert.match(shown.out, new RegExp(`^hash {2}${ethereumHash} on`, "m"));
  });

  it("says why a contract refuses, before anything is signed and in a block", async () => {
    const reason = /ERC20InsufficientBalance\(sender = 0x\w+, balance = \d+, needed/;
    const early = await sign(send("transfer", "bob", "2000"), { exit: exitCodes.failedOnChain });
    assert.match(early.error, /it would fail, so nothing was sent: execution reverted: ERC20/);
    assert.equal(JSON.parse(early.out).error.code, "CALL_FAILED");
    const { passwordFile } = wallet;
    const options = { from: "alice", passwordFile, yes: true, json: true, gas: "100000" };
    const late = await wallet.run(send("transfer", "bob", "2000"), options);
    assert.equal(late.exit, exitCodes.failedOnChain);
    assert.match(late.error, reason);
    assert.match(late.error, /its fee is paid/);
    assert.match(JSON.parse(late.out).log, reason);
  });

  it("puts Solidity's own failures into words", async () => {
    const path = file("panic.bin", panicking);
    const { contract: address } = JSON.parse((await sign((c) => deploy(c, { file: path }))).out);
    const asked = { contract: address, called: "f()", texts: [], abi: undefined };
    const failed = await wallet.run((context) => askContract(context, asked));
    assert.equal(failed.exit, exitCodes.failedOnChain);
    assert.match(failed.error, /does not answer: execution reverted: division by zero/);
  });

  it("pays a contract from the account that pays natively", async () => {
    const path = file("purse.bin", `\uFEFF${purse}\r\n`);
    const { out, error } = await sign((context) => deploy(context, { file: path, value: "2pyr" }));
    assert.match(error, /deploys purse\.bin, 13 bytes\n {2}and pays it 2 PYR \(2\d+apyr\)$/m);
    const own = { contract: JSON.parse(out).contract, texts: [], abi: undefined, value: "1pyr" };
    await sign((context) => sendToContract(context, { ...own, called: "keep() payable" }));
  });

  it("reads a contract's JSON as any editor saves it", async () => {
    const text = readFileSync(token, "utf8").replaceAll("\n", "\r\n");
    const path = file("token.json", Buffer.from(`\uFEFF${text}`, "utf16le"));
    const options = { from: "alice", dryRun: true };
    const dry = await wallet.run((c) => deploy(c, { file: path, texts: made }), options);
    assert.equal(dry.out, "Nothing was signed or sent.\n", dry.error);
    assert.match(dry.error, /deploys token, \d+ bytes\n +tokenName = Test Token\n/);
  });

  it("gives equal calls different hashes, and signs again if another used the sequence first", async () => {
    const txs: Transaction[] = [];
    const again = send("transfer", "bob", "1");
    wallet.rpc = {
      url: chain.url,
      async call(method, params = {}) {
        if (method === "broadcast_tx_sync") {
          const tx = hexFromBytes(bytesFromBase64(String(params["tx"])));
          txs.push(Transaction.from(`0x${tx}`));
          if (txs.length === 1) await sign(again);
        }
        return chain.call(method, params);
      },
    };
    await sign(again);
    wallet.rpc = chain;
    const [late, other, later] = txs;
    assert.equal(late?.nonce, other?.nonce);
    assert.notEqual(late?.hash, other?.hash);
    assert.equal(later?.nonce, (other?.nonce ?? 0) + 1);
    assert.equal(new Set(txs.map(({ from }) => from)).size, 1);
  });

  it("asks for confirmation, and accepts a no", async () => {
    const refused = await wallet.run(send("transfer", "bob", "1"), {
      from: "alice",
      answers: [false],
    });
    assert.deepEqual([refused.exit, refused.questions], [4, ["Sign and send it?"]]);
  });

  it("refuses a sender that cannot pay", async () => {
    const options = { from: "poor", exit: exitCodes.fundsInsufficient };
    assert.match((await sign(send("approve", "bob", "1"), options)).error, /poor holds 0 PYR/);
  });

  it("asks the contracts that the chain has built in", async () => {
    const called = "delegation(address,address) view returns (uint256)";
    const staking = `0x${"800".padStart(40, "0")}`;
    const asked = { contract: staking, called, texts: ["alice", "alice"], abi: undefined };
    const { out, error } = await wallet.run((context) => askContract(context, asked));
    assert.equal(out, `${10n * 10n ** 18n}\n`, error);
  });

  it("says where no contract is", async () => {
    const asked = { contract: bob, called: "symbol", texts: [], abi: token };
    const lost = await wallet.run((context) => askContract(context, asked));
    assert.equal(lost.exit, exitCodes.failedOnChain);
    assert.match(lost.error, /there is no contract at 0x\w+ on this chain/);
  });

  const mistakes: readonly (readonly [string, readonly string[], RegExp])[] = [
    ["an unknown function", ["burn"], /token\.json has no function burn; it has allowance\(/],
    ["too few arguments", ["transfer", "bob"], /takes address to, uint256 value, but 1 argum/],
    ["a number that is none", ["transfer", "bob", "5pyr"], /5pyr is no uint256 value/],
    ["a number below zero", ["transfer", "bob", "-5"], /-5 is no uint256 value/],
    ["an address with a typing error", ["transfer", "0x12", "5"], /has not 40 hexadecimal digits/],
    ["a question", ["balanceOf", "bob"], /balanceOf changes nothing: use `pyralog contract call`/],
  ];
  for (const [what, [called = "", ...texts], message] of mistakes) {
    it(`refuses to send ${what}`, async () => {
      const { error } = await sign(send(called, ...texts), { exit: exitCodes.usage });
      assert.match(error, message);
    });
  }

  it("refuses coins that would be stuck, and fees that are too low", async () => {
    const usage = { exit: exitCodes.usage };
    const given = { contract, called: "transfer", texts: ["bob", "1"], abi: token, value: "1pyr" };
    const paid = await sign((context) => sendToContract(context, given), usage);
    assert.match(paid.error, /transfer takes no coins: leave --value out/);
    const cheap = await sign(send("transfer", "bob", "1"), { ...usage, fees: "1apyr" });
    assert.match(cheap.error, /--fees 1apyr is too little for \d+ gas; leave it out, or write/);
  });

  const files: readonly (readonly [string, string, RegExp])[] = [
    ["is an interface", '{"abi":[],"bytecode":"0x"}', /an interface cannot be deployed/],
    ["needs libraries", '{"abi":[],"bytecode":"0x60__$ab$__"}', /needs libraries/],
    ["has no code", '{"abi":[]}', /has no "bytecode"/],
    ["has no ABI", '{"bytecode":"0x00"}', /has no "abi"/],
    [
      "has an odd ABI",
      '{"bytecode":"0x00","abi":[{"type":"x"}]}',
      /the "abi" of .* cannot be read/,
    ],
    ["is half a JSON", '{"abi', /is no JSON/],
    ["is something else", "pragma solidity", /holds no bytecode/],
  ];
  for (const [what, content, message] of files) {
    it(`refuses a file that ${what}`, async () => {
      const path = file("odd.json", content);
      const refused = await sign((c) => deploy(c, { file: path }), { exit: exitCodes.usage });
      assert.match(refused.error, message);
      assert.equal(refused.out.split("\n").length, 2, "one object, and nothing beside it");
    });
  }
});
