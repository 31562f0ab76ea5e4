/** `--verify` on the whole application in memory, behind a proxy that alters what it answers. */
import assert from "node:assert/strict";
import { createServer, type Server } from "node:http";
import { json as readJson } from "node:stream/consumers";
import { after, before, describe, it } from "mocha";
import { base64FromBytes, bytesFromBase64, bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import { storeKeysWire } from "@pyralog/chain/execution";
import {
  commitToJson,
  createHeight,
  createTime,
  hashHeader,
  hashValidatorSet,
  headerToJson,
  JsonNode,
  validatorToJson,
  type Header,
} from "@pyralog/chain/types";
import { govWires } from "@pyralog/governance/gov";
import { alice, bob, Chain, coins, stranger } from "@pyralog/testnet/kit";
import { createRpc } from "@pyralog/sdk/client";
import * as commands from "@pyralog/wallet-cli/commands";
import { aBlockId, aCommit, aHeader, aValidatorSet } from "../../../chain/test/types/values.ts";
import { connect } from "../../../sdk/src/library/client.ts";
import { aWallet } from "../../../wallet-cli/test/commands/a-wallet.ts";

type Answer = Record<string, unknown>;
type Alter = (answer: Answer, request: { method: string; path: string; data: string }) => Answer;
type Read = (context: commands.Context) => Promise<void>;

const { set, signers } = aValidatorSet([10n]);
const validator = { name: "one", operator: alice.bytes, power: 10n };
const publicKey = set.proposer.publicKey.bytes;

class Node {
  readonly chain = new Chain({ genesis: { validators: [{ ...validator, publicKey }] } });
  readonly headers: Header[] = [];
  readonly #servers: Server[] = [];
  readonly #startNs = BigInt(Date.now() - 10_000) * 1_000_000n;

  /** Runs the block that `decide` makes, and records its header. */
  block(decide: () => unknown = () => this.chain.block()): void {
    const height = createHeight(this.chain.height + 1n);
    const validatorsHash = hashValidatorSet(set);
    const appHash = bytesFromHex(this.chain.appHash);
    const sets = { validatorsHash, nextValidatorsHash: validatorsHash };
    this.headers.push(
      aHeader({ height, time: createTime(this.#startNs + height), appHash, ...sets }),
    );
    decide();
  }

  /** Resolves with the URL of a proxy. */
  async serve(alter: Alter = (answer) => answer): Promise<string> {
    const server = createServer((request, response) => {
      void readJson(request).then((body) => {
        const method = new JsonNode(body).get("method").text();
        const params = new JsonNode(body).get("params");
        const asked = { method, path: params.get("path").text(), data: params.get("data").text() };
        const result = alter(this.#answer(method, params), asked);
        return response.end(JSON.stringify({ jsonrpc: "2.0", id: 1, result }));
      });
    });
    this.#servers.push(server);
    await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    return `http://127.0.0.1:${typeof address === "object" ? address?.port : address}`;
  }

  close(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }

  #answer(method: string, params: JsonNode): Answer {
    const height = params.get("height").int64();
    const header = this.headers.at(Number(height) - 1);
    assert.ok(header !== undefined);
    if (method === "status") return this.#status();
    if (method === "validators")
      return { validators: set.validators.map(validatorToJson), total: "1" };
    if (method === "commit") return signedHeader(header);
    const query = { data: params.get("data").hex(), height, prove: params.get("prove").flag() };
    const { code, log, value, proofOps } = this.chain.query(params.get("path").text(), query);
    const ops = proofOps.map(({ data }) => ({ data: base64FromBytes(data) }));
    return { response: { code, log, value: base64FromBytes(value), proofOps: { ops } } };
  }

  /** Each status request produces a block, so that no test waits for one. */
  #status(): Answer {
    this.block();
    return {
      node_info: { network: "values-1", moniker: "", version: "", id: "" },
      sync_info: {
        latest_block_height: `${this.chain.height}`,
        latest_block_time: new Date().toISOString(),
        latest_app_hash: "",
      },
      validator_info: { address: "", voting_power: "0" },
    };
  }
}

function signedHeader(header: Header, hash = hashHeader(header)): Answer {
  const commit = aCommit(signers, { height: header.height, blockId: { ...aBlockId(), hash } });
  return { signed_header: { header: headerToJson(header), commit: commitToJson(commit) } };
}

/** Changes the values of one path's answers. */
function altering(path: string, change: (value: Uint8Array, data: string) => Uint8Array): Alter {
  return (answer, request) => {
    if (request.path !== path) return answer;
    const response = new JsonNode(answer).get("response");
    const value = change(bytesFromBase64(response.get("value").text()), request.data);
    const proofOps = response.get("proofOps").value;
    return { response: { code: 0, value: base64FromBytes(value), proofOps } };
  };
}

const ofBalance = (change: (value: Uint8Array) => Uint8Array): Alter =>
  altering("/store/bank/key", (value, data) => (data.startsWith("02") ? change(value) : value));
const hiding: Alter = (answer, { path }) =>
  path.endsWith("/keys") ? { response: { code: 0, value: "" } } : answer;
const tally: Read = (context) => commands.showTally(context, "1");
const richer = ofBalance((value) => Uint8Array.of(0x39, ...value));
const balanceOf =
  (address: string): Read =>
  (context) =>
    commands.showBalance(context, address);

describe("the wallet with --verify", () => {
  const wallet = aWallet();
  let node: Node;
  let trust: string;
  let honest: string;

  before(async () => {
    node = new Node();
    node.block();
    const proposal = govWires.submitWire.encode({
      ...govWires.submitWire.empty(),
      proposer: alice.address,
      initialDeposit: coins(10n ** 20n),
      title: "A title",
      summary: "A summary",
      metadata: "none",
    });
    const typeUrl = `/${govWires.submitWire.name}`;
    node.block(() => assert.equal(node.chain.deliver(alice, { typeUrl, value: proposal }).log, ""));
    assert.ok(node.headers[0] !== undefined);
    trust = `1:${hexFromBytes(hashHeader(node.headers[0]))}`;
    honest = await node.serve();
  });

  after(() => {
    node.close();
    wallet.remove();
  });

  async function run(
    read: Read,
    given: commands.GlobalOptions & { readonly alter?: Alter; readonly name?: string } = {},
  ): Promise<{ readonly exit: number; readonly json: Answer; readonly error: string }> {
    const { alter, name = "account balance", ...options } = given;
    wallet.rpc = createRpc(alter === undefined ? honest : await node.serve(alter));
    const { exit, out, error } = await wallet.run(
      async (context) => read(await commands.verifyIfAsked(context, name)),
      { json: true, verify: true, trust, ...options },
    );
    return { exit, json: JSON.parse(out), error };
  }

  const reads: readonly (readonly [string, Read])[] = [
    ["account balance", balanceOf(bob.address)],
    ["account balance", balanceOf(stranger.address)],
    ["account show", (context) => commands.showAccount(context, alice.address)],
    ["account show", (context) => commands.showAccount(context, stranger.address)],
    ["stake validators", (context) => commands.listValidators(context)],
    ["stake positions", (context) => commands.showPositions(context, alice.address)],
    ["validator show", (context) => commands.showValidator(context, "one")],
    ["gov list", (context) => commands.listProposals(context)],
    ["gov params", (context) => commands.showRules(context)],
    ["cluster list", (context) => commands.listClusters(context)],
  ];

  it("answers as without it, also where the node lists no keys", async () => {
    for (const [name, read] of reads) {
      const { exit, json, error } = await run(read, { name, alter: hiding });
      assert.equal(exit, 0, error);
      const { verified, ...answer } = json;
      assert.equal(new JsonNode(verified).get("height").uint32(), Number(node.chain.height) - 1);
      assert.deepEqual(answer, JSON.parse((await wallet.run(read, { json: true })).out), name);
    }
  });

  it("shows a payment of the latest block", async () => {
    node.block(() => node.chain.block(node.chain.send({ from: bob, to: alice })));
    const { json } = await run(balanceOf(bob.address));
    const [coin] = new JsonNode(json).get("balances").list();
    assert.equal(coin?.get("amount").text(), `${node.chain.balance(bob)}`);
  });

  for (const [what, address, alter] of [
    ["a changed balance", bob.address, richer],
    ["a balance that is absent", stranger.address, richer],
    ["the absence of a balance that exists", bob.address, ofBalance(() => new Uint8Array(0))],
    [
      "a listed key that is absent",
      bob.address,
      altering("/store/bank/keys", () => storeKeysWire.encode({ suffixes: [Uint8Array.of(97)] })),
    ],
    ["no proof", bob.address, (answer, { path }) => (path === "" ? answer : { response: {} })],
  ] satisfies [string, string, Alter][]) {
    it(`exits with 7 behind a proxy that answers with ${what}`, async () => {
      const { exit, json } = await run(balanceOf(address), { alter });
      assert.deepEqual([exit, Object.keys(json)], [7, ["error"]]);
    });
  }

  it("exits with 7 for a forged header, a wrong or expired trust, and a lying witness", async () => {
    const forging: Alter = (answer, { method }) => {
      const header = node.headers.at(-1);
      const height = new JsonNode(answer).get("signed_header").get("header").get("height").int64();
      if (method !== "commit" || height !== header?.height) return answer;
      return signedHeader({ ...header, appHash: new Uint8Array(32) }, hashHeader(header));
    };
    const read = balanceOf(bob.address);
    assert.equal((await run(read, { witness: [await node.serve()] })).exit, 0);
    for (const [given, message] of [
      [{ alter: forging }, /does not verify/],
      [{ trust: `1:${"0".repeat(64)}` }, /not the trusted one/],
      [{ trustPeriod: "1s" }, /older than the trusting period/],
      [{ witness: [await node.serve(forging)] }, /the witness .* has another header/],
    ] as const) {
      const { exit, error } = await run(read, given);
      assert.equal(exit, 7);
      assert.match(error, message);
    }
  });

  it("refuses by name what it cannot prove, and options that do not fit", async () => {
    for (const [given, message] of [
      [{ name: "stake rewards" }, /cannot prove `stake rewards`/],
      [{ name: "gov tally" }, /the tally of a proposal that is still being voted on cannot/],
      [{ verify: false }, /need --verify/],
      [{ trust: "7" }, /HEIGHT:HASH/],
      [{ witness: [honest] }, /another node/],
    ] as const) {
      const { exit, error } = await run(tally, given);
      assert.equal(exit, 2);
      assert.match(error, message);
    }
  });

  it("proves a program's balances, and refuses its other calls", async () => {
    const client = await connect(honest, { verify: { trust } });
    assert.equal(await client.balance(bob.address), node.chain.balance(bob));
    await assert.rejects(client.wait("AB".repeat(32)), { code: "NOT_PROVABLE" });
    const fooled = await connect(await node.serve(richer), { verify: { trust } });
    await assert.rejects(fooled.balance(bob.address), { code: "PROOF_FAILED" });
  });
});
