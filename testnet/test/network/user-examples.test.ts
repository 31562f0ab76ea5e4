/** The programs of `examples/`, copied into a project of their own and run as its README says. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import type { LocalNetwork } from "../e2e/a-local-network.ts";
import { sharedNetwork } from "./shared-network.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** Installs the package's own `exports`, with the sources in place of their compiled form. */
function install(project: string): void {
  const folder = join(project, "node_modules/pyralog-network");
  mkdirSync(folder, { recursive: true });
  const manifest = readFileSync(join(root, "package.json"), "utf8");
  const linked = manifest.replaceAll(/"\.\/dist\/(.+)\.js"/g, '"./$1.ts"');
  writeFileSync(join(folder, "package.json"), linked);
  symlinkSync(join(root, "sdk"), join(folder, "sdk"));
  symlinkSync(join(root, "node_modules/etcd3"), join(project, "node_modules/etcd3"));
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
}

describe("the examples", function () {
  this.timeout(900_000);
  let network: LocalNetwork;
  let project = "";

  before(async () => {
    project = mkdtempSync(join(tmpdir(), "pyralog-examples-"));
    network = await sharedNetwork();
    install(project);
    cpSync(join(root, "examples"), join(project, "examples"), { recursive: true });
    for (const file of ["network.json", "accounts.json"]) {
      cpSync(join(network.home, file), join(project, ".pyralog", file));
    }
  });

  after(() => rmSync(project, { recursive: true, force: true }));

  async function run(name: string): Promise<string> {
    const options = { cwd: project, env: { ...process.env, PYRALOG_HOME: undefined } };
    const { stdout } = await promisify(execFile)(process.execPath, [`examples/${name}`], options);
    return stdout;
  }

  function atCluster(index: number, ...args: readonly string[]): string {
    const endpoint = network.ready.clusters[index]?.nodes[0]?.etcd ?? "";
    const { status, stdout, stderr } = network.pyralog(...args, "--endpoint", endpoint);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  it("sell goods against payment", async () => {
    atCluster(0, "cluster", "grant", "alice", "/stock/");
    atCluster(1, "cluster", "grant", "alice", "/order/");
    const printed = await run("goods-against-payment.js");
    assert.equal(printed, "The purchase is committed.\nBob received 5pyr.\n");
  });

  it("pay privately", async () => {
    assert.match(
      await run("private-payment.js"),
      /^Carol deposited 5pyr\.\nThe payment is final in block \d+\.\nThe payee holds 2pyr\.\n$/,
    );
  });

  it("find records by a table's index", async () => {
    const printed = await run("tables.js");
    assert.match(printed, /^refused: .* the field "total" must be a number/);
    assert.match(printed, /read 2 by the index on customer: .*'\/invoices\/1'/s);
  });

  it("keep a history, and audit it", async () => {
    const printed = await run("history.js");
    assert.match(
      printed,
      /: put 120\n.*: put 100\n120 was anchored .*; 0 breaks\n6 entries, 2 erased, 0 findings\n$/,
    );
  });

  it("watch a prefix", async () => {
    const printed = (await run("watch.js")).replaceAll(/^revision \d+: /gm, "");
    assert.equal(printed, "/jobs/42 = queued\n/jobs/42 = running\n/jobs/42 deleted\n");
  });
});
