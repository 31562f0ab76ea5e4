import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { aValidator } from "@pyralog/testnet/kit";
import {
  createValidator,
  delegate,
  exitCodes,
  redelegate,
  undelegate,
  type Context,
} from "@pyralog/wallet-cli/commands";
import { haltingPower, type Candidate } from "../../src/commands/stake/silent-power.ts";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

type Command = (context: Context) => Promise<void>;

const creating =
  (amount: string, key: Uint8Array = Buffer.alloc(32, 7)): Command =>
  (context) => {
    const rates = { commission: "0.1", commissionMax: "0.2", commissionStep: "0.01" };
    const publicKey = Buffer.from(key).toString("base64");
    const texts = { name: "", website: "", details: "" };
    return createValidator(context, { amount, publicKey, ...rates, ...texts });
  };
const leave: Command = (context) => undelegate(context, { validator: "c0", amount: "10pyr" });

describe("the warning before a stake change", () => {
  let wallet: Wallet;
  let chain: WholeChain;

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "alice"]) accounts.push(await wallet.addQuickKey(name));
    chain = new WholeChain(accounts);
    wallet.rpc = chain;
  });

  after(() => wallet.remove());

  const isWarned = async (command: Command, from = "alice"): Promise<boolean> => {
    const { exit, error } = await wallet.run(command, { from, answers: [false] });
    assert.equal(exit, exitCodes.refusedByUser, error);
    return /not signing blocks.*the chain halts/s.test(error);
  };

  it("comes before the question, from exactly a third of the power on", async () => {
    assert.equal(await isWarned(creating("9.9pyr")), false);
    assert.equal(await isWarned(creating("10pyr")), true);
  });

  it("counts a genesis validator that has power without stake", async () => {
    chain.unstaked.add("founder");
    assert.equal(await isWarned(creating("14pyr")), false);
    assert.equal(await isWarned(creating("15pyr")), true);
    chain.unstaked.clear();
  });

  it("lets stake for a genesis validator's key replace its power", async () => {
    const { publicKey } = aValidator("founder");
    chain.unstaked.add("founder");
    assert.equal(await isWarned(creating("500pyr", publicKey)), false);
    chain.silent.add("c1");
    assert.equal(await isWarned(creating("10pyr", publicKey)), false);
    assert.equal(await isWarned(creating("9pyr", publicKey)), true);
    chain.silent.clear();
    chain.unstaked.clear();
  });

  it("covers stake that goes to a silent validator, or leaves a signing one", async () => {
    const more = { validator: "c0", amount: "20pyr" };
    const options = { from: "alice", passwordFile: wallet.passwordFile, yes: true };
    assert.doesNotMatch((await wallet.run((c) => delegate(c, more), options)).error, /warning/);
    chain.silent.add("c1");
    const cases: readonly (readonly [Command, boolean])[] = [
      [(context) => delegate(context, { validator: "c1", amount: "4pyr" }), false],
      [(context) => delegate(context, { validator: "c1", amount: "5pyr" }), true],
      [(context) => undelegate(context, { validator: "c0", amount: "9pyr" }), false],
      [(context) => undelegate(context, { validator: "c0", amount: "10pyr" }), true],
      [(context) => redelegate(context, { validator: "c0", to: "c1", amount: "3pyr" }), false],
      [(context) => redelegate(context, { validator: "c0", to: "c1", amount: "4pyr" }), true],
    ];
    for (const [command, wanted] of cases) assert.equal(await isWarned(command), wanted);
  });

  it("counts all stake of a validator whose operator withdraws the self-delegation", async () => {
    const options = { from: "alice", passwordFile: wallet.passwordFile, yes: true };
    await wallet.run((context) => delegate(context, { validator: "c0", amount: "99pyr" }), options);
    assert.equal(await isWarned(leave), false);
    assert.equal(await isWarned(leave, "op0"), true);
  });
});

function aCandidate(fields: Partial<Candidate>): Candidate {
  const state = { isJailed: false, isAdmitted: true, isSigning: false };
  return { operator: "", name: "", tokens: 100n, ...state, ...fields };
}

describe("haltingPower", () => {
  const rules = { validatorsMax: 2, powerReduction: 10n };
  const signing = aCandidate({ isSigning: true });
  const silentOf = (later: readonly Candidate[]): bigint | undefined =>
    haltingPower({ before: [signing], after: [signing, ...later] }, rules)?.silent;

  it("counts a validator once it is unjailed, admitted and among the largest", () => {
    assert.equal(silentOf([aCandidate({})]), 10n);
    assert.equal(silentOf([aCandidate({ isJailed: true })]), undefined);
    assert.equal(silentOf([aCandidate({ isAdmitted: false })]), undefined);
    assert.equal(silentOf([signing, aCandidate({ tokens: 99n })]), undefined);
  });
});
