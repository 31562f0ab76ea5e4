/** The published package as its users meet it: installed in an empty folder, by npm alone. */
import assert from "node:assert/strict";
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import pg from "pg";
import { ownRelease, releaseName } from "@pyralog/node/config";
import { aHome, gone, removeHome } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";
import { describeDapp } from "./applications/a-shop.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const basePort = portOf(0);
const installation = ["install", "--prefer-offline", "--no-audit", "--no-fund", "--loglevel=error"];

/** Drop the variables that an outer npm sets for its scripts. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(?:npm_|INIT_CWD|PYRALOG_)/i.test(name)),
);

function run(cwd: string, command: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8" });
  assert.equal(status, 0, `${command} ${args.join(" ")}: ${stdout}${stderr}`);
  return stdout;
}

function anEmptyFolder(): string {
  const folder = aHome();
  writeFileSync(join(folder, "package.json"), '{"type":"module"}');
  return folder;
}

describe("the installed package", function () {
  this.timeout(600_000);
  let folder = "";
  let rpc = "";
  let explorer = "";
  let postgres = "";
  let network: ChildProcess;

  before(async () => {
    folder = anEmptyFolder();
    const packed = run(root, "npm", "pack", "--silent", "--pack-destination", folder).trim();
    run(folder, "npm", ...installation, join(folder, packed.split("\n").at(-1) ?? ""));
    const args = ["--no", "pyralog-testnet", "start", "--json", "--base-port", String(basePort)];
    network = spawn("npx", args, {
      cwd: folder,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
    });
    assert.ok(network.stdout !== null);
    const lines = createInterface({ input: network.stdout });
    const [line] = await Promise.race([once(lines, "line"), once(lines, "close")]);
    const { clusters } = JSON.parse(line ?? assert.fail("the network ended before it was ready"));
    assert.equal(clusters.length, 4);
    ({ rpc, explorer, postgres } = clusters[0].nodes[0]);
  });

  after(async () => {
    // Signal the whole process group, as Ctrl-C does.
    if (network.exitCode === null) process.kill(-(network.pid ?? assert.fail()), "SIGINT");
    await gone(join(folder, ".pyralog"));
    removeHome(folder);
  });

  it("runs four validators, and its wallet pays", () => {
    const payment = ["tx", "send", "bob", "1.5pyr", "--from", "alice", "--yes", "--json"];
    const paid: unknown = JSON.parse(run(folder, "npx", "--no", "pyralog", ...payment));
    assert.ok(typeof paid === "object" && paid !== null && "code" in paid);
    assert.equal(paid.code, 0);
    const balance = run(folder, "npx", "--no", "pyralog", "account", "balance", "bob");
    assert.match(balance, /1,000,001\.5 PYR/);
  });

  it("names the release that it was packed from, in every program", () => {
    for (const program of ["pyralogd", "pyralog", "pyralog-testnet"]) {
      assert.equal(run(folder, "npx", "--no", program, "version"), `${releaseName()}\n`);
    }
  });

  it("has the Helm chart, with the alert rules", () => {
    const deploy = join(folder, "node_modules/pyralog-network/deploy");
    assert.equal(
      readFileSync(join(deploy, "helm/pyralog/files/alerts.packed.yml"), "utf8"),
      readFileSync(join(deploy, "prometheus/alerts.yml"), "utf8"),
    );
  });

  it("answers SQL with its optional DuckDB", () => {
    run(folder, "npx", "--no", "pyralog", "data", "put", "/orders/1", '{"total":0.10}');
    const query = "select sum(total) from records('/orders/')";
    assert.match(run(folder, "npx", "--no", "pyralog", "sql", query, "--json"), /\[\["0\.10"\]\]/);
  });

  it("answers a PostgreSQL client's catalog query with its optional PGlite", async () => {
    const client = new pg.Client(`${postgres}?user=anybody`);
    await client.connect();
    const asked = client.query("select datname from pg_database").finally(() => client.end());
    assert.deepEqual((await asked).rows, [{ datname: "pyralog" }]);
  });

  it("serves the explorer's built page", async () => {
    const page = await (await fetch(explorer)).text();
    const [script] = /assets\/[\w-]+\.js/.exec(page) ?? assert.fail(page);
    assert.match(await (await fetch(`${explorer}/${script}`)).text(), /Connect wallet/);
  });

  it("proves with its own threads, and has the native prover's sources", () => {
    const deposit = ["shield", "deposit", "1pyr", "--from", "carol", "--yes", "--json"];
    const paid = run(folder, "env", "PYRALOG_PROVER=wasm", "npx", "--no", "pyralog", ...deposit);
    assert.match(paid, /"code":0/);
    // The name of a built prover is the hash of its sources.
    assert.match(run(folder, "npx", "--no", "pyralog", "prover", "status"), /^prover /);
  });

  describeDapp(() => ({ folder, rpc, run: (...command) => run(folder, ...command) }));

  it("comes from a git repository too, and then README's program pays", () => {
    const other = anEmptyFolder();
    run(other, "npm", ...installation, `git+file://${root}`);
    mkdirSync(join(other, ".pyralog"));
    copyFileSync(join(folder, ".pyralog/accounts.json"), join(other, ".pyralog/accounts.json"));
    const readme = readFileSync(join(root, "README.md"), "utf8");
    const [, program = ""] =
      /```js\n(import [^`]*?"pyralog-network\/client".*?)```/s.exec(readme) ?? [];
    assert.ok(program.split("\n").length <= 16, "it has 15 lines");
    writeFileSync(join(other, "pay.js"), program.replace("http://127.0.0.1:26657", rpc));
    assert.match(run(other, "node", "pay.js"), /^[0-9A-F]{64} is final in block \d+\n/);
    const installed = JSON.parse(run(other, "npx", "--no", "pyralogd", "version", "--json"));
    assert.deepEqual(installed, { ...ownRelease(), modified: false });
    removeHome(other);
  });
});
