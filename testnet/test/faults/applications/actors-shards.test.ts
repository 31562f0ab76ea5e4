/** Actors whose prefix moves between two shards, through the commands that a user types. */
// Long form only. Its short form: e2e/applications/actors.test.ts, and judge/shard-commands.test.ts.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { connectActors } from "../../../../sdk/src/library/actors.ts";
import { aHome, removeHome, startLocalNetwork } from "../../e2e/a-local-network.ts";

const program = fileURLToPath(new URL("../../../../wallet-cli/bin/pyralog.js", import.meta.url));
const source = `setInterval(() => {}, 1000);
export const list = {
  initial: [],
  on: { add: (actor, item) => actor.state.push(item), read: (actor) => actor.state },
};`;

const signal = (child, name) => process.kill(-Number(child.pid), name);

describe("actors on shards", () => {
  const children = [];
  let home, module, network, root, other;

  /** In a process group of its own, so that a signal reaches the launcher and the command. */
  function start(endpoint, args) {
    const child = spawn(process.execPath, [program, ...args, "--endpoint", endpoint], {
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    children.push(child);
    const ended = Promise.all([once(child, "exit"), text(child.stderr)]);
    return { child, ended: ended.then(([[status], said]) => ({ status, said })) };
  }

  async function startWorker(endpoint, ...flags) {
    const worker = start(endpoint, ["actors", "run", module, "--lease", "2s", ...flags]);
    await once(worker.child.stdout, "data");
    return worker;
  }

  const move = (prefix, shard) => start(root, ["shard", "move", prefix, shard]).ended;

  before(async () => {
    home = aHome();
    module = join(home, "list.mjs");
    const args = ["--mode=federated", "--shards=2"];
    network = await startLocalNetwork({ home, clusters: 1, args });
    writeFileSync(module, source);
    root = network.ready.clusters[0].nodes[0].etcd;
    other = network.ready.shards[0].nodes[0].etcd;
  });

  after(async () => {
    for (const child of children) {
      if (child.exitCode === null && child.signalCode === null) signal(child, "SIGKILL");
    }
    await network?.stop();
    removeHome(home);
  });

  it("keep the order of their mail over a move, and take it from any node", async () => {
    const actors = await connectActors({ endpoints: [root] });
    try {
      const actor = actors.get("list", "one");
      const items = ["z", "y", "x", "w"];
      for (const id of items) await actor.send("add", { id, payload: id });
      assert.equal((await move("/actors/", "s1")).status, 0);
      const worker = await startWorker(root, "--retention", "1s");
      assert.deepEqual(await actor.call("read"), items);
      const calls = Array.from({ length: 20 }, (_, id) => actors.get("list", `${id}`).call("add"));
      assert.deepEqual(new Set(await Promise.all(calls)), new Set([1]));
      assert.equal((await start(root, ["actors", "call", "list", "one", "read"]).ended).status, 0);

      assert.equal((await move("/actors/state/", "c0")).status, 0);
      assert.equal(await actor.call("add"), items.length + 1);

      // Its lease expires at the root, and its keys go on the other shard.
      signal(worker.child, "SIGKILL");
      await startWorker(other);
      assert.equal(await actor.call("add"), items.length + 2);
    } finally {
      await actors.close();
    }
  });

  it("stop their worker when its shard is removed", async () => {
    const worker = await startWorker(other, "--prefix", "/elsewhere/");
    assert.equal((await move("/actors/", "c0")).status, 0);
    assert.equal((await start(root, ["shard", "remove", "s1", "--yes"]).ended).status, 0);
    const { status, said } = await worker.ended;
    assert.notEqual(status, 0);
    assert.match(said, /not in the shard map/);
  });
});
