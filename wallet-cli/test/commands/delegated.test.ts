import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import * as commands from "@pyralog/wallet-cli/commands";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

type Command = (context: commands.Context) => Promise<void> | void;

const voting: Command = (context) => commands.vote(context, { id: "1", vote: "yes" });

function granting(terms: object): Command {
  return (context) => commands.grantPermission(context, { grantee: "hot", ...terms });
}

describe("pyralog authz and feegrant", () => {
  let wallet: Wallet;
  let [operator, hot] = ["", ""];
  const sponsored = { from: "hot", onBehalfOf: "op0", feeGranter: "op0" };

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "hot"]) accounts.push(await wallet.addQuickKey(name));
    [operator = "", , hot = ""] = accounts;
    const params = { voting_period: "600s", expedited_voting_period: "4s" };
    wallet.rpc = new WholeChain(accounts.slice(0, 2), { gov: { params } });
    const terms = { grantee: "hot", period: "1d", periodLimit: "1pyr", messages: "exec" };
    const said = await sign((context) => commands.grantFees(context, terms));
    assert.match(said, /pays the fees of pyr1\w+: up to 1 PYR .* every 86400 s, no total limit/);
  });

  after(() => wallet.remove());

  const run = (command: Command, options: commands.GlobalOptions = {}): ReturnType<Wallet["run"]> =>
    wallet.run(command, { from: "op0", passwordFile: wallet.passwordFile, yes: true, ...options });

  /** Returns the preview. */
  async function sign(command: Command, options?: commands.GlobalOptions): Promise<string> {
    const { exit, error } = await run(command, options);
    assert.equal(exit, commands.exitCodes.done, error);
    return error;
  }

  function file(content: object): string {
    const path = join(wallet.home, "file.json");
    writeFileSync(path, JSON.stringify(content));
    return path;
  }

  it("lets a hot key without coins vote for an operator, until that is revoked", async () => {
    const proposal = { file: file({ title: "Text", summary: "Text" }), deposit: undefined };
    await sign((context) => commands.propose(context, proposal));
    const terms = { grantee: "hot", permission: "vote", expires: "2099-01-01" };
    const said = await sign((context) => commands.grantPermission(context, terms));
    assert.match(said, new RegExp(`lets ${hot} vote in its name .*until 2099-01-01T`));
    const preview = await sign(voting, sponsored);
    assert.match(preview, new RegExp(`on behalf of ${operator}\\n +votes yes.*allowance`, "s"));
    const listed = await run((context) => commands.listDelegated(context, { kind: "grants" }));
    assert.match(listed.out, new RegExp(`^${operator} lets ${hot} cast weighted votes`, "m"));
    await sign((context) => commands.revokePermission(context, terms));
    assert.match((await run(voting, sponsored)).error, /has not granted .*MsgVote/);
  });

  it("tells a key without coins who can pay its fee", async () => {
    const alone = await run(voting, { from: "hot", onBehalfOf: "op0" });
    assert.match(alone.error, /hot has no coins for the fee; .*--fee-granter/);
    assert.equal(alone.exit, commands.exitCodes.fundsInsufficient);
    const visitor = await wallet.addQuickKey("visitor");
    const { error } = await run(voting, { from: "visitor", feeGranter: "op0" });
    assert.match(error, new RegExp(`${operator} must first grant .*feegrant grant ${visitor}`));
  });

  it("sends and stakes within the limits, and lists what is left", async () => {
    for (const [permission, allow] of [
      ["send", "op1"],
      ["delegate", "c1"],
    ]) {
      const terms = { grantee: "hot", permission, allow, limit: "5pyr" };
      await sign((context) => commands.grantPermission(context, terms));
    }
    await sign((context) => commands.sendTx(context, { to: "op1", amount: "2pyr" }), sponsored);
    const stake = { validator: "c1", amount: "1pyr" };
    await sign((context) => commands.delegate(context, stake), sponsored);
    const amount = [{ denom: "apyr", amount: "1" }];
    const message = { "@type": "/cosmos.bank.v1beta1.MsgSend", from_address: operator, amount };
    const path = file({ messages: [{ ...message, to_address: hot }] });
    const refused = await run((context) => commands.executeFile(context, path), sponsored);
    assert.match(refused.error, /cannot send to/);
    const list = (kind: "grants" | "allowances"): ReturnType<typeof run> =>
      run((context) => commands.listDelegated(context, { kind, account: hot }), { json: true });
    assert.match((await list("grants")).out, /"3000000000000000000".*"4000000000000000000"/s);
    assert.match((await list("allowances")).out, /"seconds": ?86400/);
  });

  it("refuses terms and flags that it would otherwise ignore", async () => {
    const cases: readonly (readonly [Command, RegExp])[] = [
      [granting({ permission: "vote", limit: "1pyr" }), /take a limit/],
      [granting({ permission: "send" }), /needs a limit/],
      [granting({ permission: "everything" }), /write one of vote/],
      [granting({ permission: "vote", expires: "2099-02-30" }), /is not a duration/],
      [(context) => commands.grantFees(context, { grantee: "hot", period: "1d" }), /go together/],
      [(context) => commands.assertDelegable(context, "shield send"), /works only with/],
    ];
    for (const [command, expected] of cases) {
      assert.match((await run(command, { onBehalfOf: "op1" })).error, expected);
    }
  });
});
