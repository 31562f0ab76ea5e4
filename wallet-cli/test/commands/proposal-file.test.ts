import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { moduleAddress } from "@pyralog/chain/execution";
import { exitCodes, propose, showProposal, type GlobalOptions } from "@pyralog/wallet-cli/commands";
import { anyFromJson, jsonFromAny, knownType } from "@pyralog/sdk/words";
import { WholeChain } from "../../../sdk/test/client/a-whole-chain.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

const gov = bech32FromBytes({ prefix: "pyr", bytes: moduleAddress("gov") });
const text = { title: "Tabs", summary: "No spaces." };
const upgrade = { "@type": "/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade" };
const staking = { "@type": "/cosmos.staking.v1beta1.MsgUpdateParams" };
const planned = (plan: object): object => ({ messages: [{ ...upgrade, plan }] });
const ruled = (params: object): object => ({ messages: [{ ...staking, params }] });

describe("a proposal file", () => {
  let wallet: Wallet;
  let alice = "";

  before(async () => {
    wallet = aWallet();
    const accounts = [];
    for (const name of ["op0", "op1", "alice"]) accounts.push(await wallet.addQuickKey(name));
    alice = accounts[2] ?? "";
    wallet.rpc = new WholeChain(accounts);
  });

  after(() => wallet.remove());

  const proposing = (
    content: object | string,
    options: GlobalOptions = { dryRun: true },
  ): ReturnType<Wallet["run"]> => {
    const file = join(wallet.home, "proposal.json");
    const json = typeof content === "string" ? content : JSON.stringify({ ...text, ...content });
    writeFileSync(file, json);
    const all = { from: "alice", ...options };
    return wallet.run((context) => propose(context, { file, deposit: undefined }), all);
  };

  it("works as the Cosmos SDK drafts it, and the preview lists its messages", async () => {
    const plan = { name: "v9", time: "0001-01-01T00:00:00Z", height: "900", info: "" };
    const params = {
      signed_blocks_window: "100",
      min_signed_per_window: "0.500000000000000000",
      downtime_jail_duration: "10m0s",
      slash_fraction_double_sign: "0.050000000000000000",
      slash_fraction_downtime: "0.010000000000000000",
    };
    const content = { "@type": "/cosmos.gov.v1beta1.TextProposal", title: "a", description: "b" };
    const messages = [
      { ...upgrade, authority: gov, plan: { ...plan, upgraded_client_state: null } },
      { "@type": "/cosmos.slashing.v1beta1.MsgUpdateParams", params },
      { "@type": "/cosmos.gov.v1.MsgExecLegacyContent", content },
    ];
    const more = { metadata: "ipfs://CID", deposit: "75pyr", expedited: true };
    const { exit, error } = await proposing({ messages, ...more });
    assert.equal(exit, exitCodes.done, error);
    assert.match(error, /proposes "Tabs" with a deposit of 75 PYR .*, for an expedited vote/);
    assert.match(error, /with the metadata "ipfs:\/\/CID"/);
    assert.match(error, /plans the upgrade "v9" for height 900/);
    assert.match(error, /"downtime_jail_duration":"600s"/);
    assert.match(error, /"content":\{.*"description":"b"/);
  });

  it("names the account that must send a message without an authority", async () => {
    const amount = [{ denom: "apyr", amount: "5" }];
    const send = { "@type": "/cosmos.bank.v1beta1.MsgSend", to_address: alice, amount };
    const own = await proposing({ messages: [{ ...send, from_address: gov }] });
    assert.match(own.error, /If it passes, the chain\n +sends 0\.0+5 PYR to pyr1/);
    for (const sender of [{ from_address: alice }, {}]) {
      const { error } = await proposing({ messages: [{ ...send, ...sender }] });
      assert.match(error, new RegExp(`the sender of each message must be ${gov}`));
    }
  });

  it("is refused by the name of an unknown, repeated or mistyped field", async () => {
    const cases: readonly (readonly [object | string, RegExp])[] = [
      [{ message: [] }, /unknown field "message"/],
      [{ expedited: "true" }, /expedited must be true or false/],
      [{ deposit: 25 }, /deposit must be a text/],
      [{ deposit: "25stake" }, /deposit: "stake" is no unit/],
      ['{"title": "a\\"", "summary": "title", "title": "b"}', /"title" appears twice/],
      ["[]", /must be a JSON object/],
      [planned({ time: "2030-01-01T00:00:00Z" }), /plan\.time: .* deprecated/],
      [planned({ "@type": "/a.B" }), /plan\.@type: write one of name/],
      [planned({ height: 2 ** 53 }), /plan\.height: .* in quotes if it is large/],
      [ruled({ max_validators: -1 }), /max_validators: write a whole number from 0/],
      [ruled({ max_entries: 1, maxEntries: 2 }), /maxEntries: this field appears twice/],
      [ruled({ unbonding_time: "3 weeks" }), /unbonding_time: write a duration/],
    ];
    for (const [content, message] of cases) {
      const { exit, error } = await proposing(content);
      assert.equal(exit, exitCodes.usage, error);
      assert.match(error, message);
    }
  });

  it("keeps the paragraphs of its summary, and no control character", async () => {
    const summary = "We pay\r\n\r\nIt is\taudited\rpassed\u001B[2K";
    await proposing({ summary }, { passwordFile: wallet.passwordFile, yes: true });
    const { out } = await wallet.run((context) => showProposal(context, "1"));
    assert.ok(out.includes("\n  We pay\n\n  It is\taudited\n  passed?[2K\n"), out);
  });
});

function read(json: object): string {
  return JSON.stringify(jsonFromAny(anyFromJson({ json, known: knownType, path: "m" }), knownType));
}

describe("anyFromJson", () => {
  it("reads enums by name and by number", () => {
    const vote = { "@type": "/cosmos.gov.v1.MsgVote" };
    for (const option of ["VOTE_OPTION_NO_WITH_VETO", "no_with_veto", 4]) {
      assert.match(read({ ...vote, option }), /"option":4/);
    }
    assert.throws(() => read({ ...vote, option: 9 }), /m\.option: write one of "VOTE_OPTION_YES"/);
  });

  it("reads durations of protobuf and of Go", () => {
    const spellings = {
      "1814400s": "1814400s",
      "1.5s": "1.5s",
      "1h30m": "5400s",
      "250ms": "0.25s",
    };
    for (const [written, wanted] of Object.entries(spellings)) {
      const json = read({ ...staking, params: { unbonding_time: written } });
      assert.ok(json.includes(`"unbonding_time":"${wanted}"`), json);
    }
  });
});
