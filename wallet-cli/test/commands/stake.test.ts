import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import {
  cancelUnbonding,
  createValidator,
  delegate,
  editValidator,
  exitCodes,
  listValidators,
  redelegate,
  rotateKey,
  showPositions,
  showRewards,
  showValidator,
  undelegate,
  unjail,
  withdrawRewards,
  type Context,
} from "@pyralog/wallet-cli/commands";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { assertFits, aWallet, type Wallet } from "./a-wallet.ts";

const publicKey = Buffer.alloc(32, 7).toString("base64");
const validator = {
  amount: "50pyr",
  publicKey,
  name: "",
  commission: "0.05",
  commissionMax: "0.2",
  commissionStep: "0.01",
  website: "",
  details: "",
};
const unchanged = { name: undefined, website: undefined, details: undefined };

describe("pyralog stake and validator", () => {
  let wallet: Wallet;
  let chain: WholeChain;

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "alice"]) accounts.push(await wallet.addKey(name));
    chain = new WholeChain(accounts);
    wallet.rpc = chain;
  });

  after(() => wallet.remove());

  const sign = async (command: (context: Context) => Promise<void>): Promise<string> => {
    const { passwordFile } = wallet;
    const done = await wallet.run(command, { from: "alice", passwordFile, yes: true });
    assert.equal(done.exit, exitCodes.done, done.error);
    return done.error;
  };

  /** What would be signed, as the chain simulated it. */
  const preview = async (command: (context: Context) => Promise<void>): Promise<string> => {
    const shown = await wallet.run(command, { from: "alice", dryRun: true });
    assert.equal(shown.exit, exitCodes.done, shown.error);
    return shown.error;
  };

  const show = async (command: (context: Context) => Promise<void>): Promise<string> => {
    const shown = await wallet.run(command);
    assert.equal(shown.exit, exitCodes.done, shown.error);
    assertFits(shown.out);
    return shown.out;
  };

  it("delegates, and shows what is at stake and what it earned", async () => {
    const said = await sign((context) =>
      delegate(context, { validator: "c0", amount: "100.5pyr" }),
    );
    assert.match(said, /alice, pyr1.*\n +delegates 100\.5 PYR \(1005\d+apyr\) to pyrvaloper1/);
    chain.blocks(3);
    assert.match(await show((context) => showPositions(context, "alice")), /^c0 +100\.5 PYR$/m);
    assert.match(await show((context) => showRewards(context, "alice")), /^all +0\.\d+ PYR$/m);
    const { out } = await wallet.run((context) => showRewards(context, "alice"), { json: true });
    assert.match(out, /^\{"address":"pyr1\w+","total":"[1-9]\d+","rewards":\[\{"validator":/);
    const withdraw = { validator: undefined, commission: false };
    assert.match(await preview((context) => withdrawRewards(context, withdraw)), /withdraws the/);
  });

  it("takes stake back, shows when it is paid out, and can leave it after all", async () => {
    await sign((context) => undelegate(context, { validator: "c0", amount: "30pyr" }));
    const positions = await show((context) => showPositions(context, "alice"));
    assert.match(positions, /^c0 +70\.5 PYR\nc0 +30 PYR +\d{4}-\d\d-\d\dT[\d:]+Z$/m);
    const cancel = { validator: "c0", amount: "10pyr", height: undefined };
    assert.match(await preview((context) => cancelUnbonding(context, cancel)), /leaves 10 PYR/);
    const move = { validator: "c0", to: "c1", amount: "20pyr" };
    assert.match(
      await preview((context) => redelegate(context, move)),
      /moves 20 PYR .* from pyrvaloper1\w+ to pyrvaloper1/,
    );
  });

  it("makes a validator, which is called as its key unless it is named", async () => {
    const said = await sign((context) => createValidator(context, validator));
    assert.match(said, /becomes the validator "alice" with 50 PYR .* a commission of 5 %/);
    const list = await show(listValidators);
    assert.match(list, /^alice +50 PYR +bonded +5 % +pyrvaloper1\w+…\w{4}$/m);
    assert.match(await show((context) => showValidator(context, "alice")), /^stake +50 PYR$/m);
    const edit = { ...unchanged, commission: undefined, name: "Alice" };
    assert.match(await preview((context) => editValidator(context, edit)), /what the validator/);
  });

  it("refuses invalid requests, and signs nothing", async () => {
    const cases: readonly [(context: Context) => Promise<void>, number, RegExp][] = [
      [
        (context) => delegate(context, { validator: "nobody", amount: "1pyr" }),
        exitCodes.usage,
        /no validator nobody; there are: .*c0/,
      ],
      [
        (context) => delegate(context, { validator: "c0", amount: "5000pyr" }),
        exitCodes.fundsInsufficient,
        /would need 5,000 PYR/,
      ],
      [
        (context) => undelegate(context, { validator: "c0", amount: "999pyr" }),
        exitCodes.failedOnChain,
        /^pyralog: it would fail, so nothing was sent: invalid shares amount: invalid request\n$/,
      ],
      [
        (context) => cancelUnbonding(context, { validator: "c1", amount: "1pyr", height: "" }),
        exitCodes.usage,
        /nothing of that amount is leaving/,
      ],
      [
        (context) => createValidator(context, { ...validator, publicKey: "AAAA=" }),
        exitCodes.usage,
        /--pubkey is no validator's key.*show-validator/,
      ],
      [(context) => unjail(context), exitCodes.failedOnChain, /nothing was sent: validator not/],
    ];
    for (const [command, exit, message] of cases) {
      const refused = await wallet.run(command, { from: "alice", yes: true });
      assert.equal(refused.exit, exit, refused.error);
      assert.match(refused.error, message);
    }
  });

  it("rotates the key in two steps, and shows it to nobody before it is reserved", async () => {
    const next = Buffer.alloc(32, 8).toString("base64");
    const rotate = (context: Context): Promise<void> => rotateKey(context, next);
    const asOperator = { from: "op0", passwordFile: wallet.passwordFile, yes: true };
    const tried = await wallet.run(rotate, { from: "op0", dryRun: true });
    assert.match(tried.error, /step 1 of 2[^]*not rotated yet/);
    const done = await wallet.run(rotate, { ...asOperator, json: true });
    assert.equal(JSON.parse(done.out).code, 0);
    assert.match(done.error, /step 2 of 2[^]*the chain halts/);
    const address = /with ([\dA-F]{40})/.exec(done.error)?.[1];
    assert.match(await show((context) => showValidator(context, "op0")), RegExp(`key +${address}`));
    assert.match((await wallet.run(rotate, asOperator)).error, /has this key already/);
    const taken = await wallet.run(rotate, { ...asOperator, from: "op1" });
    assert.match(taken.error, /nothing was sent.*make a new one/);
  });
});
