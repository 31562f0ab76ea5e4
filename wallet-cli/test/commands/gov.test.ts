import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { developmentKeyOf } from "@pyralog/circuits/proof-keys";
import {
  cancelProposal,
  depositFor,
  exitCodes,
  joinNetwork,
  leaveNetwork,
  listClusters,
  listProposals,
  propose,
  showCluster,
  showProposal,
  showRules,
  showTally,
  tryOut,
  vote,
  type Context,
} from "@pyralog/wallet-cli/commands";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { assertFits, aWallet, type Wallet } from "./a-wallet.ts";

const upgrading = (name: string, height = "90000"): unknown => ({
  title: "Upgrade",
  summary: "Soon.",
  messages: [{ "@type": "/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade", plan: { name, height } }],
});

describe("pyralog gov and cluster", () => {
  let wallet: Wallet;
  let chain: WholeChain;
  let alice = "";

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "alice"]) accounts.push(await wallet.addKey(name));
    alice = accounts[2] ?? "";
    chain = new WholeChain(accounts);
    wallet.rpc = chain;
  });

  after(() => wallet.remove());

  const file = (content: unknown): string => {
    const path = join(wallet.home, "proposal.json");
    writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
    return path;
  };

  const proposing =
    (content: unknown) =>
    (context: Context): Promise<void> =>
      propose(context, { file: file(content), deposit: undefined });

  const paying = (): string =>
    file({
      title: "Pay alice",
      summary: "For the cake.",
      messages: [
        {
          "@type": "/cosmos.distribution.v1beta1.MsgCommunityPoolSpend",
          recipient: alice,
          amount: [{ denom: "apyr", amount: "5" }],
        },
      ],
    });

  const sign = async (
    from: string,
    command: (context: Context) => Promise<void>,
  ): Promise<string> => {
    const { passwordFile } = wallet;
    const done = await wallet.run(command, { from, passwordFile, yes: true });
    assert.equal(done.exit, exitCodes.done, done.error);
    return done.error;
  };

  const show = async (command: (context: Context) => Promise<void>): Promise<string> => {
    const shown = await wallet.run(command);
    assert.equal(shown.exit, exitCodes.done, shown.error);
    return shown.out;
  };

  it("proposes what a file says, and names the proposal that it became", async () => {
    const path = paying();
    const tried = await show((context) => tryOut(context, path));
    assert.match(tried, /would pass, and change 3 values/);
    assert.match(tried, /^Community pool: [\d.,]+ PYR\n {2}becomes [\d.,]+ PYR$/m);
    assert.match(
      tried,
      new RegExp(`^Balance of ${alice}: 1,000 PYR\n {2}becomes 1,000\\.0+5 PYR$`, "m"),
    );
    const said = await sign("alice", (context) =>
      propose(context, { file: path, deposit: undefined }),
    );
    assert.match(said, /proposes "Pay alice" with a deposit of 10 PYR/);
    assert.match(said, /It is proposal 1: see `pyralog gov show 1`/);
    const list = await show(listProposals);
    assertFits(list);
    assert.match(list, /^1 +voting +\S+Z +Pay alice$/m);
  });

  it("votes, and draws the tally against quorum, threshold and veto", async () => {
    const said = await sign("op0", (context) => vote(context, { id: "1", vote: "yes" }));
    assert.match(said, /votes yes on proposal 1/);
    const parts = { id: "1", vote: "yes=0.7,abstain=0.3" };
    const weighted = await wallet.run((context) => vote(context, parts), {
      from: "op1",
      dryRun: true,
    });
    assert.match(weighted.error, /votes 0\.7 yes, 0\.3 abstain on proposal 1/);
    const shown = await show((context) => showProposal(context, "1"));
    assert.match(shown, /^turnout █{13}\|█{6}·{20} {2}50\.0 %, quorum 33\.4 %$/m);
    assert.match(shown, /^yes {5}█{20}\|█{19} 100\.0 %, threshold 50 %$/m);
    assert.match(shown, /^veto {4}·{13}\|·{26} {3}0\.0 %, veto 33\.4 %$/m);
    assert.match(shown, /^If it passes, the chain\n {2}pays 0\.0+5 PYR out of the community pool/m);
    assert.match(await show((context) => showTally(context, "1")), /^yes +10 PYR$/m);
    assert.match(await show(showRules), /^threshold +50 % +66\.7 %$/m);
  });

  it("shows what became of it", async () => {
    chain.blocks(9);
    const shown = await show((context) => showProposal(context, "1"));
    assert.match(shown, /^passed, ended /m);
    assert.match(shown, /^Turnout and limits are by today's stake and rules\.$/m);
    assert.match(shown, /^It asked that the chain$/m);
    const { out } = await wallet.run((context) => showProposal(context, "1"), { json: true });
    assert.match(out, /^\{"id":"1","title":"Pay alice",.*"status":"passed","failedReason":"",/);
  });

  it("says what cannot be voted on, and where a file is wrong", async () => {
    const spend = { "@type": "/cosmos.distribution.v1beta1.MsgCommunityPoolSpend" };
    const cases: readonly [(context: Context) => Promise<void>, number, RegExp][] = [
      [proposing("{"), exitCodes.usage, /proposal\.json is no JSON/],
      [proposing({ messages: [] }), exitCodes.usage, /write \{"title"/],
      [
        proposing({ title: "a", messages: [{ ...spend, whom: "bob" }] }),
        exitCodes.usage,
        /messages\[0\]\.whom: write one of authority, recipient, amount/,
      ],
      [proposing({ title: "a", messages: [{ "@type": "/a.B" }] }), exitCodes.usage, /@type/],
      [(context) => vote(context, { id: "1", vote: "maybe" }), exitCodes.usage, /write yes, abst/],
      [(context) => vote(context, { id: "one", vote: "yes" }), exitCodes.usage, /gov list/],
      [
        (context) => vote(context, { id: "9", vote: "yes" }),
        exitCodes.failedOnChain,
        /nothing was sent: 9: unknown proposal/,
      ],
      [
        (context) => depositFor(context, { id: "1", amount: "1pyr" }),
        exitCodes.failedOnChain,
        /nothing was sent: 1: inactive proposal/,
      ],
      [(context) => cancelProposal(context, "1"), exitCodes.failedOnChain, /inactive proposal/],
      [(context) => showProposal(context, "9"), exitCodes.failedOnChain, /^pyralog: proposal 9 /],
    ];
    for (const [command, exit, message] of cases) {
      const refused = await wallet.run(command, { from: "alice", yes: true });
      assert.equal(refused.exit, exit, refused.error);
      assert.match(refused.error, message);
    }
  });

  it("proposes other parameters for the shielded pool", async () => {
    const params = { gas: "4000000", anchor_seconds: "600" };
    const messages = [{ "@type": "/pyralog.shielded.v1.MsgUpdateParams", params }];
    const said = await sign("alice", proposing({ title: "Gas", summary: "More.", messages }));
    const [, id = ""] = /It is proposal (\d+)/.exec(said) ?? [];
    const shown = await show((context) => showProposal(context, id));
    assert.match(shown, /changes the parameters of the shielded pool/);
  });

  it("proposes a rollup and a key's revocation, and shows the rollups' parameters", async () => {
    const messages = [
      { "@type": "/pyralog.rollup.v1.MsgOpenRollup", batch_size: 3 },
      { "@type": "/pyralog.proofkeys.v1.MsgRevokeKey", id: developmentKeyOf("joinsplit").id },
    ];
    const said = await sign("alice", proposing({ title: "Keys", summary: "Change.", messages }));
    const [, id = ""] = /It is proposal (\d+)/.exec(said) ?? [];
    const shown = await show((context) => showProposal(context, id));
    assert.match(
      shown,
      /opens a new rollup with batches of 3[^]*revokes the verification key 0f9f/,
    );
    assert.match(await show(showRules), /^rollup +deadline_seconds +600$/m);
  });

  it("shows the metadata, and the deposit that a vote still needs", async () => {
    const soon = { title: "Soon", metadata: "ipfs://CID", deposit: "10pyr", expedited: true };
    const [, id = ""] = /It is proposal (\d+)/.exec(await sign("alice", proposing(soon))) ?? [];
    const shown = await show((context) => showProposal(context, id));
    assert.match(shown, /^expedited\n(?:.*\n)*metadata: ipfs:\/\/CID$/m);
    assert.match(shown, /^deposited: 10 PYR of the 50 PYR that start the vote$/m);
    assert.doesNotMatch(shown, /turnout/);
  });

  it("lets an operator register a cluster, and lists the clusters", async () => {
    const facts = { name: "alices", region: "eu", endpoints: "a:1,b:2", version: "1" };
    const said = await sign("alice", (context) => joinNetwork(context, facts));
    assert.match(said, /asks to join as "alices"/);
    // With --node it asks no data port, where another network may listen.
    const { out: list } = await wallet.run(listClusters, { node: "http://fake" });
    assertFits(list);
    assert.match(list, /^alices +candidate +eu +pyrvaloper1\w+…\w{4}$/m);
    assert.match(list, /^Open: stake suffices to validate\.$/m);
    assert.match(await show((context) => showCluster(context, "alices")), /^endpoints +a:1,b:2$/m);
    const leaving = await wallet.run(leaveNetwork, { from: "alice", dryRun: true });
    assert.match(leaving.error, /leaves the network with its cluster/);
    const unknown = await wallet.run((context) => showCluster(context, "nobody"));
    assert.deepEqual([unknown.exit, /cluster list/.test(unknown.error)], [exitCodes.usage, true]);
  });

  it("warns proposer, reader and voter of an upgrade that no release here has", async () => {
    const warning = /Warning: this node's release has no upgrade "Proofs".* halts at height 90000/;
    const said = await sign("alice", proposing(upgrading("Proofs")));
    assert.match(said, warning);
    const id = /It is proposal (\d+)/.exec(said)?.[1] ?? "";
    assert.match((await wallet.run((context) => showProposal(context, id))).out, warning);
    assert.match(await sign("op0", (context) => vote(context, { id, vote: "no" })), warning);
    assert.match(await sign("alice", proposing(upgrading("proofs"))), /"proofs" is done already/);
  });
});
