/** The explorer in headless Chromium, on a real network of two clusters. The tests are one visit. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import type { Browser } from "playwright-core";
import { findEtcd } from "#processes";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { startProxy, withValue, type Proxy } from "./explorer/a-proxy.ts";
import { chromiumPath, launchBrowser, Visitor } from "./explorer/a-visitor.ts";
import { forgeries, withCertificate } from "./explorer/forgeries.ts";
import { readingPages } from "./explorer/reading-pages.ts";
import { verifiesHistory } from "./explorer/history.ts";
import { installKeplr, installMetaMask } from "./explorer/stand-ins.ts";
import { recordedCommitments, verifiesTotal } from "./explorer/totals.ts";
import { connects, delegates, putKeys, signs, votes } from "./explorer/steps.ts";
import { describeWallet } from "./explorer/wallet.ts";

const programs = findEtcd();
const markup = "<img id=injected src=x onerror=alert(1)>";
/** `EXPLORER_KEYS=1000000` is the long form. */
const keyCount = Number(process.env["EXPLORER_KEYS"] ?? 2_000);
const home = aHome();
let network: LocalNetwork;
let browser: Browser;
let visitor: Visitor;
let payment = { hash: "", height: 0 };

const node = (cluster = 0) => network.ready.clusters[cluster]?.nodes[0] ?? assert.fail("no node");
const account = (name: string) =>
  network.ready.accounts.find((each) => each.name === name) ?? assert.fail(name);

function pyralog(...args: readonly string[]): string {
  const { status, stdout, stderr } = network.pyralog(...args);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

function etcdctl(...args: readonly string[]): string {
  const all = [`--endpoints=${node().etcd}`, ...args];
  return execFileSync(programs?.etcdctl ?? "", all, { encoding: "utf8" });
}

function aFile(name: string, content: object): string {
  writeFileSync(join(home, name), JSON.stringify(content));
  return join(home, name);
}

describe("the explorer in a browser", function () {
  this.timeout(180_000 + keyCount);

  before(async function () {
    if (programs === undefined || chromiumPath === undefined) {
      assert.notEqual(process.env["CI"], "true", "run testnet/tools/install-programs.sh");
      // There is no browser, or no etcdctl.
      this.skip();
    }
    const genesis = aFile("patch.json", {
      app_state: {
        gov: { params: { voting_period: "3600s", max_deposit_period: "3600s" } },
        checkpoints: { params: { interval: "10" } },
        totals: { commitments: recordedCommitments() },
      },
    });
    const args = [`--genesis=${genesis}`];
    network = await startLocalNetwork({ home: join(home, "network"), clusters: 2, args });
    browser = await launchBrowser();
    visitor = await Visitor.of(browser, node().explorer);
  });

  after(async () => {
    await browser?.close();
    await network?.stop();
    removeHome(home);
  });

  describe("reading the chain", reading);
  describe("signing", signing);
  describe("other pages", () => {
    readingPages({ visitor: () => visitor, node, account, pyralog, aFile });
  });
  describe("the wallet", () => describeWallet(() => ({ browser, network, markup })));
  describe("behind a proxy", proxied);
  describe("data", data);
  describe("failures", failures);
});

function reading(): void {
  it("shows a payment of the CLI, after a first load of at most 150 kB", async () => {
    await visitor.page.goto(node().explorer, { timeout: 120_000 });
    await visitor.finds("canvas");
    const args = ["bob", "1.5pyr", "--from=alice", `--memo=${markup}`, "--yes", "--json"];
    payment = JSON.parse(pyralog("tx", "send", ...args));
    await visitor.sees("Sends 1.5 PYR to");
    const bytes = await visitor.page.evaluate(`performance.getEntries()
      .filter(({ name }) => !/rpc$|api\\//.test(name))
      .reduce((sum, { encodedBodySize = 0 }) => sum + encodedBodySize, 0)`);
    assert.ok(Number(bytes) > 30_000 && Number(bytes) <= 150_000, `${String(bytes)} bytes`);
  });

  it("maps the clusters with leader, signer and replication links", async () => {
    const replicas = [{ prefix: "/catalog/", mode: "active-active", clusters: ["c0", "c1"] }];
    pyralog("replica", "apply", aFile("topology.json", { replicas }));
    await visitor.finds(".member.up:has-text('c1n0'):has-text('Leader'):has-text('Signer')");
    await visitor.finds("tr:has-text('c0 → c1'):has-text('/catalog/'):has-text(' ms')");
  });

  it("finds a hash, a height and an address in either spelling, and verifies them", async () => {
    await visitor.searches(payment.hash.toLowerCase());
    await visitor.sees(markup);
    await visitor.audit("transaction", "dark");
    await visitor.searches(String(payment.height));
    await visitor.sees("✓ Verified");
    await visitor.sees("Sends 1.5 PYR to");
    await visitor.audit("block");
    await visitor.searches(await visitor.page.locator("dd code").first().innerText());
    await visitor.page.waitForURL(`**/#/blocks/${payment.height}`);
    for (const spelling of [account("bob").hex, account("bob").address]) {
      await visitor.searches(spelling);
      await visitor.page.waitForURL(`**/#/accounts/${spelling}`);
      await visitor.sees("1,000,001.5 PYR");
      await visitor.sees("✓ Verified");
    }
    await visitor.audit("account", "dark");
    await visitor.searches(markup);
    await visitor.sees("Nothing matches.");
  });

  it("shows a cross-cluster transaction as prepare, votes and outcome", async () => {
    pyralog("cluster", "grant", "carol", "/shop/");
    pyralog("cluster", "grant", "carol", "/shop/", `--endpoint=${node(1).etcd}`);
    const parts = ["--at", "c0", "put /shop/7 sold", "--at", "c1", "put /shop/7 paid"];
    pyralog("data", "across", ...parts, "--pay", "op0", "5pyr", "--from=carol", "--yes");
    await visitor.open(`accounts/${account("carol").address}`);
    await visitor.page.locator("a[href^='#/txs/']").first().press("Enter");
    await visitor.sees("Committed");
    const steps = await visitor.page.locator(".timeline strong").allInnerTexts();
    assert.deepEqual(steps, ["Prepare", "Vote", "Vote", "Committed"]);
    await visitor.audit("across");
  });

  it("lists blocks and transactions, and shows the rollup and the pool", async () => {
    for (const page of ["", "blocks", "txs"]) {
      await visitor.open(page);
      await visitor.finds(page === "blocks" ? "tbody a" : ".words");
      await visitor.audit(page === "" ? "overview" : page);
    }
    await visitor.open("rollup");
    await visitor.sees("Shielded pool size");
    await visitor.sees("This node is the sequencer");
    await visitor.sees("No batches yet.");
    await visitor.audit("rollup", "dark");
  });
}

function signing(): void {
  it("verifies a total, with a module that it loads only then", () => verifiesTotal(visitor));

  it("shows what a proposal would change", async () => {
    const staking = {
      unbonding_time: "60s",
      max_validators: 20,
      max_entries: 7,
      historical_entries: 10000,
      bond_denom: "apyr",
      min_commission_rate: "0",
    };
    const messages = [{ "@type": "/cosmos.staking.v1beta1.MsgUpdateParams", params: staking }];
    const proposal = { title: `More validators ${markup}`, summary: markup, messages };
    pyralog("gov", "propose", aFile("proposal.json", proposal), "--from=alice", "--yes");
    await visitor.open("governance");
    await visitor.sees(proposal.title);
    await visitor.audit("governance");
    await visitor.presses(proposal.title);
    await visitor.finds("tr:has-text('Staking: max validators'):has-text('16'):has-text('20')");
    for (const rule of ["quorum 33.4%", "threshold 50%", "rejected above 33.4%"]) {
      await visitor.sees(rule);
    }
  });

  it("lets a visitor delegate, vote and claim with a throwaway key and the faucet", async () => {
    pyralog("validator", "edit", `--name=${markup}`, "--from=op1", "--yes");
    await visitor.presses("Connect wallet");
    await visitor.sees("Throwaway key");
    await visitor.audit("wallet");
    await visitor.presses("Use a throwaway key");
    await visitor.presses("Get test tokens");
    await visitor.sees("1,000 PYR", "dialog");
    await visitor.presses("Close");
    await delegates(visitor, "100");
    await visitor.sees(markup);
    await visitor.audit("validators", "dark");
    await visitor.presses("Claim rewards");
    await visitor.sees("Sign and send");
    await visitor.audit("review", "dark");
    await signs(visitor);
    await votes(visitor, "yes");
    await visitor.audit("proposal");
    assert.match(pyralog("gov", "tally", "1", "--json"), /"yes\w*": ?"100000000000000000000"/);
  });

  it("adds the network to a stand-in for Keplr, and signs through it", async () => {
    const suggested = await installKeplr(visitor.page, account("bob"));
    await connects(visitor, "Keplr");
    assert.equal(suggested[0]?.rpc, node().rpc);
    const balances = `/cosmos/bank/v1beta1/balances/${account("bob").address}`;
    assert.equal((await fetch(suggested[0].rest + balances)).status, 200);
    assert.ok(suggested[0].features.includes("eth-secp256k1-cosmos"));
    await delegates(visitor, "20");
    await votes(visitor, "no");
  });

  it("adds the network to a stand-in for MetaMask, and signs through it", async () => {
    const disconnect = await installMetaMask(visitor.page, account("carol"));
    try {
      await connects(visitor, "MetaMask");
      await delegates(visitor, "3");
      await votes(visitor, "veto");
      await visitor.open(`accounts/${account("carol").hex}`);
      await visitor.sees("Delegates 3 PYR to c0");
      await visitor.sees("Votes veto on proposal 1");
    } finally {
      disconnect();
    }
  });

  it("pages back to the first payment", async () => {
    await visitor.open("txs");
    await visitor.sees("The newest first.");
    await visitor.finds("tbody .words");
    for (let page = 2; (await visitor.page.getByText("Sends 1.5 PYR to").count()) === 0; page++) {
      await visitor.presses("Next");
      await visitor.sees(`Page ${page}`);
    }
  });
}

function lower(value: Buffer): Buffer {
  return Buffer.from(value.toString("latin1").replace("999", "111"), "latin1");
}

function proxied(): void {
  let proxy: Proxy;
  let misled: Visitor;
  const verdict = (text: string): Promise<void> => misled.sees(text, ".card-head");

  before(async () => {
    proxy = await startProxy(node().explorer);
    misled = await Visitor.of(browser, proxy.origin);
  });

  after(async () => {
    await misled?.page.context().close();
    proxy?.close();
  });

  it("shows a failure for an altered balance, and for an altered proof", async () => {
    await misled.open(`accounts/${account("alice").address}`);
    await verdict("✓ Verified");

    proxy.alter = (asked, answer) => (/Balances/.test(asked) ? withValue(answer, lower) : answer);
    await misled.sees("The node states another balance than its proof shows.");
    await verdict("Verification failed");
    await misled.audit("failed");
    proxy.alter = (asked, answer) =>
      /store\/bank/.test(asked) ? withValue(answer, (value) => value.subarray(1)) : answer;
    await misled.sees("does not match the verified header");
  });

  it("verifies a finality certificate, and refuses too little stake or a rogue key", async () => {
    proxy.alter = (_, answer) => answer;
    await misled.open("verification");
    await misled.sees("The aggregate signature is valid");
    await misled.audit("verification", "dark");
    for (const [reason, forge] of forgeries) {
      proxy.alter = (asked, answer) =>
        /Query\/Certificate/.test(asked) ? withCertificate(answer, forge) : answer;
      await misled.open("blocks");
      await misled.open("verification");
      await misled.sees(reason, "[role=alert]");
    }
  });

  it("goes on from a header that it has verified when the node has pruned the pin", async () => {
    proxy.alter = (_, answer) => answer;
    const commit = await (await fetch(`${node().rpc}/commit?height=2`)).text();
    await misled.types(
      "Pin another header",
      `2:${JSON.parse(commit).result.signed_header.commit.block_id.hash}`,
    );
    await misled.presses("Pin");
    await misled.sees(/Header \d+ checks against the pinned header 2\./);
    const pruned = {
      jsonrpc: "2.0",
      id: 1,
      error: { code: -32_603, data: "height 2 is not available" },
    };
    proxy.alter = (asked, answer) => (/"height":"2"/.test(asked) ? JSON.stringify(pruned) : answer);
    await misled.page.reload();
    await misled.sees(/Header \d+ checks against the pinned header 2\./);
  });

  it("shows a failure for an altered header, and for a pin of another chain", async () => {
    proxy.alter = (asked, answer) =>
      /"blockchain"/.test(asked)
        ? answer.replaceAll(/(?<="app_hash": ?")\w+/g, "AB".repeat(32))
        : answer;
    await misled.open(`blocks/${payment.height}`);
    await verdict("Verification failed");
    proxy.alter = (_, answer) => answer;
    await misled.open("verification");
    await misled.sees("A page from an untrusted node can itself lie.");
    await verdict("✓ Verified");
    await misled.types("Pin another header", `2:${"AB".repeat(32)}`);
    await misled.presses("Pin");
    await verdict("Verification failed");
  });
}

function data(): void {
  it("verifies the history of a key", () => verifiesHistory(visitor, network));

  it("watches and edits a key, and etcdctl sees the edit", async () => {
    await visitor.open("data/%2Fapp%2F");
    await visitor.sees("No keys have this prefix.");
    etcdctl("put", `/app/${markup}`, markup);
    await visitor.presses(`/app/${markup}`);
    await visitor.page.locator("textarea").fill(`édité ${markup}`);
    await visitor.presses("Save");
    await visitor.sees(`édité ${markup}`, ".changes");
    assert.equal(etcdctl("get", `/app/${markup}`, "--print-value-only"), `édité ${markup}\n`);
  });

  it("does not overwrite a value that changed while it was edited", async () => {
    await visitor.sees(`édité ${markup}`, "table");
    await visitor.presses(`/app/${markup}`);
    etcdctl("put", `/app/${markup}`, "theirs");
    await visitor.presses("Save");
    await visitor.sees("Nothing was written.");
    await visitor.audit("editor", "dark");
    assert.equal(etcdctl("get", `/app/${markup}`, "--print-value-only"), "theirs\n");
  });

  it("fetches one page of many keys at a time", async () => {
    await putKeys(node().etcd, keyCount);
    const total = keyCount.toLocaleString("en");
    await visitor.types("Prefix", "/many/");
    await visitor.presses("Browse");
    await visitor.sees(`1–25 of ${total} keys`);
    await visitor.presses("Next");
    await visitor.sees(`26–50 of ${total} keys`);
    assert.equal(await visitor.page.locator("tbody tr").count(), 25);
    await visitor.audit("data");
  });

  it("asks for the visitor's own etcd credentials, and shows only what they permit", async () => {
    for (const command of [
      "user add root:secret",
      "user grant-role root root",
      "user add mia:hers",
      "role add app",
      "role grant-permission app readwrite /app/ --prefix",
      "user grant-role mia app",
      "auth enable",
    ]) {
      etcdctl(...command.split(" "));
    }
    await visitor.presses("Next");
    await visitor.types("User", "mia");
    await visitor.types("Password", "wrong");
    await visitor.presses("Sign in");
    await visitor.sees("Authentication failed");
    await visitor.audit("sign-in");
    await visitor.types("Password", "hers");
    await visitor.presses("Sign in");
    await visitor.sees("Permission denied. Enter a prefix");
    await visitor.open("data/%2Fapp%2F");
    await visitor.presses("New key");
    await visitor.types("Key", "/app/mine");
    await visitor.presses("Save");
    await visitor.sees("/app/mine", ".changes");
    assert.match(etcdctl("--user=mia:hers", "get", "/app/mine"), /^\/app\/mine/);
  });
}

function failures(): void {
  it("turns a killed node red", async () => {
    await visitor.open("");
    await visitor.finds(".member.up:has-text('c1n0')");
    const { status, stderr } = network.testnet("kill", "c1n0");
    assert.equal(status, 0, stderr);
    await visitor.finds(".cluster.down .member.down:has-text('c1n0')");
    await visitor.audit("killed", "dark");
  });

  it("says so when its own node is gone", async () => {
    process.kill(node().pid, "SIGKILL");
    await visitor.sees("Disconnected.");
    await visitor.audit("disconnected");
  });
}
