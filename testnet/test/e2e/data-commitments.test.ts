/** `pyralog rollup commit | prove | verify`; cluster, chain and sequencer run in this process. */
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { createEtcdServer, type EtcdServer } from "@pyralog/node/api/etcd";
import * as commands from "@pyralog/wallet-cli/commands";
import { createClient } from "../../../sdk/src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../../sdk/src/library/keys.ts";
import { payer, RollupChain } from "../../../sdk/test/client/a-rollup.ts";
import { aWallet, type Wallet } from "../../../wallet-cli/test/commands/a-wallet.ts";
import { LoneCluster } from "../kit/lone-cluster.ts";

type Command = (context: commands.Context) => Promise<void>;
type Json = Readonly<Record<string, unknown>>;
type ProveOptions = Parameters<typeof commands.proveRecord>[1];

class BusyCluster extends LoneCluster {
  onRead: () => Promise<unknown> = () => Promise.resolve();

  override async readBarrier(): Promise<void> {
    await this.onRead();
  }

  async put(key: string | Uint8Array, value: string | Uint8Array): Promise<void> {
    const put = { ...etcd.putRequestWire.empty(), key: bytesOf(key), value: bytesOf(value) };
    assert.equal((await this.propose({ put })).kind, "ok");
  }
}

const { exitCodes } = commands;
const account = await accountFromPhrase(createPhrase());

describe("data commitments", () => {
  let cluster: BusyCluster;
  let server: EtcdServer;
  let node: RollupChain;
  let wallet: Wallet;
  let [alice, endpoint] = ["", ""];

  beforeEach(async () => {
    [wallet, cluster] = [aWallet(), new BusyCluster()];
    const log = { write: () => undefined };
    server = createEtcdServer({ backend: cluster, host: "127.0.0.1", port: 0, log });
    await server.listen();
    endpoint = `127.0.0.1:${server.address.port}`;
    alice = await wallet.addQuickKey("alice");
    wallet.rpc = node = new RollupChain([alice, account.address]);
    await node.startSequencer();
    await cluster.put("/orders/7", "open");
    await cluster.put("/other", "secret");
  });

  afterEach(async () => {
    await node.stopSequencer();
    cluster.stop();
    await server.close();
    wallet.remove();
  });

  const run = async (command: Command, options: Parameters<Wallet["run"]>[1] = {}) => {
    const usual = { passwordFile: wallet.passwordFile, yes: true, json: true };
    const outcome = await wallet.run(command, { ...usual, ...options });
    const json: Json = JSON.parse(outcome.out);
    return { ...outcome, json };
  };
  const done = async (command: Command): Promise<Json> => {
    const { exit, error, json } = await run(command);
    assert.equal(exit, exitCodes.done, error);
    return json;
  };
  const commit = (prefix: string): Command => {
    const asked = { prefix, endpoint, revision: undefined, userPasswordFile: undefined };
    return (context) => commands.commitRecords(context, asked);
  };
  const verify = (proof: Json): Command => {
    const file = join(wallet.home, "proof.json");
    fs.writeFileSync(file, `\uFEFF${JSON.stringify(proof, undefined, 2).replaceAll("\n", "\r\n")}`);
    return (context) => commands.verifyRecord(context, file);
  };
  const kept = (): readonly string[] => fs.readdirSync(join(wallet.home, "commitments"));

  it("prove a record to a stranger, and no changed one", async () => {
    const { root, height } = await done(commit("/orders/"));
    const proof = await done(prove("/orders/7"));
    const stranger = aWallet();
    stranger.rpc = node;
    const { out } = await stranger.run(verify(proof), { json: true });
    stranger.remove();
    const said: Json = JSON.parse(out);
    const facts = { owner: alice, root, height, prefix: "/orders/", revision: "3", count: 1 };
    assert.deepEqual(said, { ...said, ...facts, valid: true, key: "/orders/7", value: "open" });

    const changes = [
      { value: "paid" },
      { key: "/orders/8" },
      { prefix: "/" },
      { revision: "2" },
      { count: 2 },
      { owner: payer.address },
      { rollupId: "2" },
      { root: "f".repeat(64) },
    ];
    for (const change of changes) {
      const { exit, error } = await run(verify({ ...proof, ...change }));
      assert.equal(exit, exitCodes.proofFailed, error);
    }
    for (const change of [{ height: 1 }, { salt: "0" }, { path: 1 }, { format: "v2" }]) {
      assert.equal((await run(verify({ ...proof, ...change }))).exit, exitCodes.usage);
    }
    const folder = join(wallet.home, "commitments", String(root));
    const paths = [folder, ...fs.readdirSync(folder).map((name) => join(folder, name))];
    assert.ok(paths.every((path) => (fs.statSync(path).mode & 0o077) === 0));

    fs.writeFileSync(join(folder, "records"), "/orders/7paid");
    assert.match((await run(prove("/orders/7"))).error, /is damaged/);
    fs.truncateSync(join(folder, "index"), 3);
    assert.match((await run(prove("/orders/7"))).error, /is damaged/);
  });

  it("hold one revision of many pages, with records of any bytes", async () => {
    const binary = Uint8Array.of(...bytesFromText("/orders/"), 0xff);
    const text = `\uFEFF\u202E\u0085 grüße\r\n${"x".repeat(100_000)}`;
    await cluster.put(binary, new Uint8Array(1_400_000));
    await cluster.put("/orders/text", text);
    for (let at = 100; at < 600; at++) await cluster.put(`/orders/${at}`, "");
    let writes = 0;
    cluster.onRead = () => cluster.put("/orders/599", String(++writes));
    assert.equal((await done(commit("/orders/")))["count"], 503);
    assert.ok(writes > 2);
    const valueOf = async (proving: Command): Promise<unknown> => {
      const verified = await done(verify(JSON.parse((await wallet.run(proving)).out)));
      return verified["value"];
    };
    assert.equal(await valueOf(prove("/orders/599")), "1");
    assert.equal(await valueOf(prove("/orders/100")), "");
    assert.equal(await valueOf(prove("/orders/text")), text);
    const asked = prove(Buffer.from(binary).toString("base64"), { isBase64: true });
    assert.equal(await valueOf(asked), "\0".repeat(1_400_000));
  });

  it("stay provable after later ones, and are not provable before they are final", async () => {
    const first = await done(commit("/orders/"));
    await cluster.put("/orders/7", "paid");
    await cluster.put("/orders/8", "open");
    await done(commit(""));
    await cluster.put("/orders/7", "lost");
    node.isProverStuck = true;
    assert.equal((await run(commit("/orders/"), { wait: "pool" })).json["status"], "accepted");

    const newest = await run(prove("/orders/7"));
    assert.deepEqual([newest.json["value"], /not final/.test(newest.error)], ["paid", true]);
    for (const choice of [{ root: String(first["root"]).slice(0, 8) }, { revision: "3" }]) {
      const said = await done(verify(await done(prove("/orders/7", choice))));
      assert.deepEqual([said["value"], said["height"]], ["open", first["height"]]);
    }
    assert.match((await run(prove("/orders/8", { revision: "3" }))).error, /was not among/);
    assert.match((await run(prove("/other", { revision: "3" }))).error, /no matching commitment/);
    const { out } = await wallet.run(commands.listCommitments);
    assert.match(out, /^ROOT.*\n.*not on this chain.*\n.*\n.*\n$/);
  });

  it("keep nothing after a refusal, a dry run or a killed process", async () => {
    fs.mkdirSync(join(wallet.home, "commitments", "draft-99999999-x"), { recursive: true });
    assert.match((await run(commit("/none/"))).error, /no key begins with/);
    assert.equal((await run(commit("/"), { dryRun: true })).json["count"], 2);
    const declined = await run(commit("/"), { yes: false, answers: [false] });
    assert.equal(declined.exit, exitCodes.refusedByUser);
    assert.deepEqual(kept(), []);
  });

  it("read as a user of the cluster, whose password is not the key's", async () => {
    const admin = new Etcd3({ hosts: endpoint });
    await (await admin.user("root").create("other")).addRole("root");
    await admin.auth.authEnable();
    admin.close();
    assert.match((await run(commit("/orders/"))).error, /name one with --user/);
    const userPasswordFile = join(wallet.home, "user-password");
    fs.writeFileSync(userPasswordFile, "other\n");
    const asked = { prefix: "/", endpoint, revision: "2", user: "root", userPasswordFile };
    const { status, count } = await done((context) => commands.commitRecords(context, asked));
    assert.deepEqual([status, count], ["final", 1]);
  });

  it("work from a program", async () => {
    const client = await createClient(node);
    const directory = wallet.home;
    const rollup = await client.rollup(account, { cacheDirectory: directory });
    const committed = await rollup.commit({ prefix: "/orders/", endpoint, directory });
    assert.ok(committed.status === "final");
    const proof = await rollup.prove({ key: "/orders/7", directory });
    const { value, owner, height, root } = await client.verifyRecord(proof);
    assert.deepEqual(
      [textFromBytes(value), owner, height, root],
      ["open", account.address, committed.height, committed.root],
    );
    await done(verify(proof));
    await assert.rejects(client.verifyRecord({ ...proof, value: "paid" }), {
      code: "RECORD_PROOF_FALSE",
    });
  });
});

function prove(key: string, options: Partial<ProveOptions> = {}): Command {
  const asked = { key, isBase64: false, file: undefined, ...options };
  return (context) => commands.proveRecord(context, asked);
}

function bytesOf(given: string | Uint8Array): Uint8Array {
  return typeof given === "string" ? bytesFromText(given) : given;
}
