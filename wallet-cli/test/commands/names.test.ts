import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { bech32FromBytes, bytesFromBech32 } from "@pyralog/chain/crypto";
import {
  delegate,
  editValidator,
  exitCodes,
  joinNetwork,
  showCluster,
  showKey,
  showValidator,
  type Context,
} from "@pyralog/wallet-cli/commands";
import { hexFromAddress } from "@pyralog/sdk/text";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

function spellingsOf(address: string): readonly [string, string, string, string] {
  const { bytes } = bytesFromBech32(address);
  const operator = bech32FromBytes({ prefix: "pyrvaloper", bytes });
  return [operator, address, hexFromAddress(bytes), address.toUpperCase()];
}

describe("addresses and names", () => {
  let wallet: Wallet;
  let [first, alice] = ["", ""];

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "alice"]) accounts.push(await wallet.addQuickKey(name));
    [first = "", , alice = ""] = accounts;
    wallet.rpc = new WholeChain(accounts);
  });

  after(() => wallet.remove());

  const sign = async (
    from: string,
    command: (context: Context) => Promise<void>,
  ): Promise<void> => {
    const done = await wallet.run(command, { from, passwordFile: wallet.passwordFile, yes: true });
    assert.equal(done.exit, exitCodes.done, done.error);
  };
  const renameSecond = (name: string): Promise<void> => {
    const rest = { website: undefined, details: undefined, commission: undefined };
    return sign("op1", (context) => editValidator(context, { name, ...rest }));
  };
  const previewOf = async (validator: string): Promise<string> => {
    const options = { from: "alice", dryRun: true };
    return (
      await wallet.run((context) => delegate(context, { validator, amount: "1pyr" }), options)
    ).error;
  };

  it("gives stake to the owner of an address, whoever takes it as a name", async () => {
    const spellings = spellingsOf(first);
    for (const spelling of spellings) {
      await renameSecond(spelling);
      assert.match(await previewOf(spelling), new RegExp(`delegates .* to ${spellings[0]}`));
    }
  });

  it("never takes a mistyped or unused address for a name", async () => {
    await renameSecond(alice);
    assert.match(await previewOf(alice), /there is no validator pyr1/);
    const mistyped = first.slice(0, -1);
    await renameSecond(mistyped);
    assert.match(await previewOf(mistyped), /has a typing error/);
  });

  it("refuses a name that two validators have, or a validator and a key", async () => {
    for (const name of ["c0", "op0"]) {
      await renameSecond(name);
      assert.match(await previewOf(name), /several validators .*pyrvaloper1.*, pyrvaloper1/);
    }
    const own = await wallet.run((context) => showValidator(context, undefined), { from: "op0" });
    assert.match(own.out, /^c0 /);
  });

  it("finds a cluster by every spelling of its operator", async () => {
    const facts = { region: "", endpoints: "", version: "" };
    await sign("op0", (context) => joinNetwork(context, { name: "first", ...facts }));
    await sign("op1", (context) => joinNetwork(context, { name: first, ...facts }));
    for (const spelling of spellingsOf(first)) {
      const { out } = await wallet.run((context) => showCluster(context, spelling));
      assert.match(out, /^name +first$/m);
    }
  });

  it("finds a key by its address, and signs with it", async () => {
    for (const spelling of spellingsOf(alice)) {
      assert.match((await wallet.run((context) => showKey(context, spelling))).out, /^name +alice/);
    }
    await sign(alice, (context) => delegate(context, { validator: first, amount: "1pyr" }));
  });
});
