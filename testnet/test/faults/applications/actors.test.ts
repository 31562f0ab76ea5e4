/** Actors in real workers that are killed and paused, on a node and, where it is built, on etcd. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Etcd3 } from "etcd3";
import { after, before, describe, it } from "mocha";
import { findEtcd } from "@pyralog/testnet/processes";
import { sized } from "../../../../chain/test/sized.ts";
import { connectActors } from "../../../../sdk/src/library/actors.ts";
import { startOriginal } from "../../../bench/cluster/original.ts";
import { aHome, removeHome, startLocalNetwork } from "../../e2e/a-local-network.ts";
import { portOf } from "../../e2e/port-of.ts";

const fromRoot = (path) => fileURLToPath(new URL(`../../../../${path}`, import.meta.url));
const accounts = 100;

async function until(isReached) {
  while ((await isReached()) !== true) await sleep(50);
}

const stores = {
  async "a node"(home) {
    const network = await startLocalNetwork({ home, clusters: 1, args: ["--mode=single"] });
    return { endpoint: network.ready.clusters[0].nodes[0].etcd, stop: () => network.stop() };
  },
  async etcd() {
    const basePort = portOf(90);
    const side = await startOriginal({ program: findEtcd().etcd, basePort, members: 1 });
    side.client.close();
    return { endpoint: `127.0.0.1:${basePort}`, stop: () => side.stop() };
  },
};

for (const [name, start] of Object.entries(stores)) {
  describe(`actors on ${name}`, function () {
    this.timeout(600_000);
    const home = aHome();
    const workers = [];
    let store;
    let actors;
    let etcd;

    /** In a process group of its own, so that a signal reaches the launcher and the worker. */
    function startWorker(module, ...more) {
      const args = [
        "actors",
        "run",
        module,
        "--endpoint",
        store.endpoint,
        "--lease",
        "2s",
        ...more,
      ];
      const options = { detached: true, stdio: ["ignore", "pipe", "ignore"] };
      const worker = spawn(
        process.execPath,
        [fromRoot("wallet-cli/bin/pyralog.js"), ...args],
        options,
      );
      workers.push(worker);
      return worker;
    }

    async function startBank() {
      const worker = startWorker(fromRoot("examples/bank-actors.js"));
      await once(worker.stdout, "data");
      return worker;
    }

    const countOf = (prefix) => etcd.getAll().prefix(`/actors/${prefix}`).count();

    before(async function () {
      if (name === "etcd" && findEtcd() === undefined && process.env["CI"] !== "true") this.skip();
      store = await start(home);
      actors = await connectActors({ endpoints: [store.endpoint] });
      etcd = new Etcd3({ hosts: `http://${store.endpoint}` });
    });

    after(async () => {
      for (const worker of workers) {
        if (worker.exitCode === null && worker.signalCode === null)
          process.kill(-worker.pid, "SIGKILL");
      }
      etcd?.close();
      await actors?.close();
      await store?.stop();
      removeHome(home);
    });

    it("conserve the total while workers are killed and paused past their lease", async () => {
      const expected = Array.from({ length: accounts }, () => 100);
      const running = await Promise.all([startBank(), startBank()]);
      const timer = { payload: { to: "payee", amount: 7, afterMs: 2000 } };
      await actors.get("account", "payer").call("transferLater", timer);
      const load = { isOn: true, sent: 0 };
      const transfer = async () => {
        while (load.isOn) {
          const turn = load.sent++;
          const [from, to, amount] = [
            (turn * 37) % accounts,
            (turn * turn) % accounts,
            1 + (turn % 9),
          ];
          const options = { payload: { to: String(to), amount }, timeoutMs: 120_000 };
          if ((await actors.get("account", String(from)).call("transfer", options)) !== "sent")
            continue;
          expected[from] -= amount;
          expected[to] += amount;
          await sleep(20);
        }
      };
      const progress = async () => {
        const goal = load.sent + 60;
        await until(() => load.sent >= goal);
      };
      const senders = Array.from({ length: 8 }, transfer);
      for (let round = 0; round < sized({ short: 1, long: 10 }); round++) {
        await progress();
        process.kill(-running[0].pid, "SIGSTOP");
        await until(async () => (await countOf("workers/")) === 1);
        await progress();
        process.kill(-running[0].pid, "SIGCONT");
        await until(async () => (await countOf("workers/")) === 2);
        await progress();
        process.kill(-running.pop().pid, "SIGKILL");
        await until(async () => (await countOf("workers/")) === 1);
        running.unshift(await startBank());
      }
      load.isOn = false;
      await Promise.all(senders);
      await until(async () => (await countOf("mail/")) === 0);
      const balances = expected.map((_, id) => actors.get("account", String(id)).call("balance"));
      assert.deepEqual(await Promise.all(balances), expected);
      assert.deepEqual(await actors.get("account", "payee").state(), { balance: 107 });
      assert.equal(await countOf("dead/"), 0);
      for (const worker of running) worker.kill("SIGTERM");
      assert.deepEqual(
        await Promise.all(running.map(async (one) => (await once(one, "exit"))[0])),
        [0, 0],
      );
    });

    if (name === "etcd") return;

    it("dead-letter a message that crashes every worker", async () => {
      const [module, runs] = [join(home, "crash.mjs"), join(home, "runs")];
      const crash = `appendFileSync(${JSON.stringify(runs)}, "x"); process.exit(9);`;
      const source = `export const bomb = { on: { crash() { ${crash} }, ping: () => "pong" } };`;
      writeFileSync(module, `import { appendFileSync } from "node:fs";\n${source}`);
      const bomb = actors.get("bomb", "1");
      await bomb.send("crash");
      await once(startWorker(module, "--attempts", "1"), "exit");
      startWorker(module, "--attempts", "1");
      assert.equal(await bomb.call("ping", { timeoutMs: 120_000 }), "pong");
      const [letter] = await Array.fromAsync(actors.deadLetters());
      assert.deepEqual(
        [letter.error, readFileSync(runs, "utf8")],
        ["the worker ended while the handler ran", "x"],
      );
    });
  });
}
