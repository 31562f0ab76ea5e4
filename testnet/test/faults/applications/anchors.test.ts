/** A history on a real node with users: anchored, rolled back by a restore, and declared broken. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { portOf } from "../../e2e/port-of.ts";
import { Shell } from "../a-shell.ts";

const metrics = async () => (await fetch(`http://127.0.0.1:${portOf(0) + 8}/metrics`)).text();

describe("an anchored history", () => {
  let shell: Shell;

  const asRoot = "--user root --password-file root";
  const at = (words) => `pyralog ${words} --endpoint 127.0.0.1:${shell.dataPort} ${asRoot}`;
  const history = (words) => at(`history ${words} --node $RPC`);

  async function start(): Promise<void> {
    shell.start("pyralogd start --home a");
    const isReady = async () => (await fetch(`http://127.0.0.1:${shell.dataPort}/readyz`)).ok;
    await shell.until("the data port", isReady);
  }

  async function trust(): Promise<string> {
    const block = await shell.ask("block");
    const height = block.get("block").get("header").get("height").text();
    return `--trust ${height}:${block.get("block_id").get("hash").text()}`;
  }

  before(async () => {
    shell = new Shell(mkdtempSync(join(tmpdir(), "pyralog-anchors-")), portOf(0));
    writeFileSync(join(shell.directory, "secret"), "long enough", { mode: 0o600 });
    writeFileSync(join(shell.directory, "root"), "another", { mode: 0o600 });
    await shell.run(`
      pyralogd init --home a --consensus.timeout_commit 300ms --cluster.anchor_interval 500ms \\
        --instrumentation.prometheus true
      pyralog keys import founder --private-key --password-file secret < a/config/founder_key.txt`);
    await start();
    await shell.run(`
      agent=$(pyralogd show-agent --home a)
      signed="--from founder --password-file secret --node $RPC --yes"
      pyralog tx send \${agent% *} 10pyr $signed
      pyralog cluster agent $agent $signed
      call() { curl -sf http://127.0.0.1:${shell.dataPort}/v3/$1 -d "$2"; }
      call kv/put '{"key":"${btoa("/l/1")}","value":"${btoa("kept")}"}'
      call auth/user/add '{"name":"root","password":"another"}'
      call auth/role/add '{"name":"root"}'
      call auth/user/grant '{"user":"root","role":"root"}'
      call auth/enable '{}'`);
    await shell.until("the agent", async () => (await metrics()).includes("agent_balance{"));
  });

  after(async () => {
    await shell.stop();
    rmSync(shell.directory, { recursive: true, force: true });
  });

  it("is proved to anyone, by the light client", async () => {
    await shell.run(`
      ${at("history enable /l/")}
      ${history("prove /l/1 --output kept.json")}
      pyralogd backup old.tar --home a --no-chain ${asRoot}
      ${at("data put /l/2 lost")}
      ${history("prove /l/2 --output lost.json")}`);
    const said = await shell.run(`pyralog history verify lost.json --node $RPC ${await trust()}`);
    assert.match(said, /user root {2}put \/l\/2 = lost\nvalid: .* anchored it at height \d+/);
  });

  it("fails its audit after the restore of an old backup, and cannot be anchored", async () => {
    await shell.stop();
    await shell.run("pyralogd restore old.tar --home a --replace | tail -n 1 | bash");
    await start();
    await shell.until("the metric", async () => /unanchorable 1\n/.test(await metrics()));
    const audit = await shell.attempt(history("audit /l/"));
    assert.equal(audit.code, 7, audit.stderr);
    assert.match(audit.stdout, /^rolled-back: the log has 2 entries, fewer than the 3/);
    const against = await shell.attempt(history("audit /l/ --no-anchor --against lost.json"));
    assert.match(against.stdout, /fewer than the 3 entries of lost\.json/);
    assert.match((await shell.attempt("pyralog proof verify lost.json")).stderr, /history verify/);
    const listed = await shell.run(at("history list"));
    assert.match(listed, /cannot be anchored: .*history break/);
    const [id] = /[\da-f]{64}/.exec(listed);
    const loss = await shell.attempt(history(`break --log ${id} --reason x --from founder --yes`));
    assert.match(loss.stderr, /the cluster has this log/);
  });

  it("is anchored again after a public break, which every verifier sees", async () => {
    const said = await shell.run(`
      ${history("break /l/ --reason 'a disk failed' --from founder --yes")} \\
        --password-file secret --user-password-file root
      ${at("data put /l/3 later")}
      ${history("prove /l/3 --output later.json")}
      ${history("audit /l/ --against kept.json")}`);
    assert.match(said, /passed: .*whole log.*BREAK .* kept 2 of 3 entries .*"a disk failed"/s);
    const lost = await shell.json(`pyralog history verify lost.json --node $RPC ${await trust()}`);
    assert.deepEqual([lost.get("isAbandoned").value, lost.get("breaks").list().length], [true, 1]);
  });
});
