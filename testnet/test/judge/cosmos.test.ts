/**
 * One real network for unmodified cosmpy (`testnet/tools/install-programs.sh`), and for the
 * certificates that its validators make by themselves meanwhile.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { defined } from "@pyralog/chain/base";
import { JsonNode } from "@pyralog/chain/types";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { askGrpcurl, delegateWithCosmjs, grpcurl, parties } from "./cosmos/delegate.ts";

const python = join(import.meta.dirname, "../../tools/.bin/cosmpy/bin/python");
const skipped = existsSync(python) ? "" : " (skipped: run testnet/tools/install-programs.sh)";

describe("a local network", function () {
  let home: string;
  let network: LocalNetwork;

  before(async () => {
    home = aHome();
    const patch = join(home, "patch.json");
    writeFileSync(patch, '{"app_state": {"checkpoints": {"params": {"interval": "5"}}}}');
    const args = [`--genesis=${patch}`];
    network = await startLocalNetwork({ home: join(home, "network"), clusters: 2, args });
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  for (const protocol of ["rest", "grpc"]) {
    it(`lets cosmpy pay and stake over ${protocol}${skipped}`, function () {
      if (skipped !== "") {
        assert.notEqual(process.env["CI"], "true", "cosmpy must be there under CI=true");
        this.skip();
      }
      const { chainId, clusters } = network.ready;
      const { rest, grpc } = defined(clusters[0]?.nodes[0], "there is a node");
      const url = protocol === "rest" ? `rest+${rest}` : `grpc+http://${grpc}`;
      const wallet = join(import.meta.dirname, "../../../wallet-cli/bin/pyralog.js");
      const fund = [
        process.execPath,
        wallet,
        `--home=${network.home}`,
        "--from=alice",
        "--yes",
        "tx",
        "send",
      ];
      const script = join(import.meta.dirname, "cosmos/use-cosmpy.py");
      const output = execFileSync(python, [script, url, chainId, ...fund], {
        encoding: "utf8",
        stdio: "pipe",
      });
      assert.deepEqual(JSON.parse(output), {
        received: 1234,
        staked: "3000000000000000000",
        unbonding: "2000000000000000000",
        memos: ["<b>"],
        inBlock: true,
        chainId,
        application: "pyralog",
      });
    });
  }

  const node = (): LocalNetwork["ready"]["clusters"][number]["nodes"][number] =>
    defined(network.ready.clusters[0]?.nodes[0], "there is a node");

  it("lets CosmJS grant, execute, pay from a fee grant and revoke", async () => {
    const { granter, grantee } = parties;
    const paid = network.pyralog("tx", "send", granter, "1pyr", "--from=alice", "--yes");
    assert.equal(paid.status, 0, paid.stderr);
    const rest = async (path: string): Promise<string> =>
      (await fetch(`${node().rest}/cosmos/${path}`)).text();
    await delegateWithCosmjs(node().rpc, async () => {
      const grants = await rest(`authz/v1beta1/grants/granter/${granter}`);
      assert.match(grants, /SendAuthorization".*"amount": ?"6".*"2036-07-18T13:20:00Z"/s);
      const allowance = await rest(`feegrant/v1beta1/allowance/${granter}/${grantee}`);
      assert.match(allowance, /BasicAllowance".*"9000000000000000"/s);
    });
  });

  it("lets grpcurl list, describe and call the services of both ports", function () {
    if (!existsSync(grpcurl)) {
      assert.notEqual(process.env["CI"], "true", "grpcurl must be there under CI=true");
      this.skip();
    }
    const { grpc, etcd } = node();
    assert.match(askGrpcurl(grpc, { asked: "list" }), /^cosmos\.authz\.v1beta1\.Query$/m);
    // Without a symbol it describes every service, and so links every file.
    assert.match(askGrpcurl(grpc, { asked: "describe" }), /rpc BroadcastTx/);
    assert.match(askGrpcurl(etcd, { asked: "describe" }), /rpc Watch \( stream/);
    const accounts = askGrpcurl(grpc, { asked: "cosmos.auth.v1beta1.Query/Accounts" });
    assert.match(accounts, /BaseAccount",\s+"(?:address|accountNumber)"/);
    assert.doesNotMatch(accounts, /@error/);
    const request = { status: "BOND_STATUS_BONDED" };
    const asked = "cosmos.staking.v1beta1.Query/Validators";
    assert.match(askGrpcurl(grpc, { asked, request }), /"status": "BOND_STATUS_BONDED"/);
    const put = { request_put: { key: btoa("/reflected"), value: btoa("yes") } };
    const compare = [{ key: btoa("/reflected"), target: "VERSION", result: "EQUAL", version: 0 }];
    askGrpcurl(etcd, { asked: "etcdserverpb.KV/Txn", request: { compare, success: [put] } });
    const range = { asked: "etcdserverpb.KV.Range", request: { key: btoa("/reflected") } };
    assert.match(askGrpcurl(etcd, range), new RegExp(`"value": "${btoa("yes")}"`));
  });

  function finality(...args: readonly string[]): JsonNode {
    const { status, stdout, stderr } = network.pyralog("proof", "finality", "--json", ...args);
    assert.equal(status, 0, stdout + stderr);
    return new JsonNode(JSON.parse(stdout));
  }

  async function blockHash(height: number): Promise<string> {
    const answer = await fetch(`${network.rpc(1)}/block?height=${height}`);
    return new JsonNode(await answer.json()).get("result").get("block_id").get("hash").text();
  }

  it("answers the tendermint service through abci_query too", async () => {
    for (const name of ["GetNodeInfo", "GetLatestBlock", "GetLatestValidatorSet"]) {
      const path = `"/cosmos.base.tendermint.v1beta1.Service/${name}"`;
      const answer = await fetch(`${network.rpc(1)}/abci_query?path=${path}`);
      const response = new JsonNode(await answer.json()).get("result").get("response");
      assert.ok(response.get("value").base64().length > 0, name);
    }
  });

  it("certifies checkpoints, which the wallet verifies from each kind of trust", async () => {
    const file = join(home, "first.json");
    const first = finality("--poll", "--output", file);
    const height = first.get("height").int32();
    assert.equal(first.get("headerHash").text(), await blockHash(height));
    assert.equal(first.get("trust").text(), "none");
    const signers = first.get("signersHash").text();
    assert.equal(finality("--file", file, "--signers", signers).get("trust").text(), "signers");
    const proved = finality(String(height), "--verify", "--trust", `1:${await blockHash(1)}`);
    assert.equal(proved.get("trust").text(), "light-client");
    assert.equal(
      network.pyralog("stake", "delegate", "c0", "7pyr", "--from=carol", "--yes").status,
      0,
    );
    const later = finality().get("height").int32() + 15;
    const followed = finality(String(later), "--poll", "--after", file);
    assert.equal(followed.get("trust").text(), "certificate");
    assert.notEqual(followed.get("signersHash").text(), signers);
  });

  it("has the wallet refuse a certificate with too little stake, or of other signers", () => {
    const file = join(home, "altered.json");
    finality("--poll", "--output", file);
    const other = network.pyralog("proof", "finality", "--file", file, "--signers", "0".repeat(64));
    assert.match(other.stderr, /not the trusted/);
    writeFileSync(file, readFileSync(file, "utf8").replace('"bitmap": "03"', '"bitmap": "01"'));
    const short = network.pyralog("proof", "finality", "--file", file);
    assert.match(short.stderr, /too little stake/);
    assert.deepEqual([other.status, short.status], [7, 7]);
  });
});
