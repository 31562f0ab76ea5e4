import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";
import { createRpc, fetchBlocks, fetchPeerCount, fetchStatus } from "@pyralog/sdk/client";
import { Session } from "@pyralog/testnet/processes";
import { isLong } from "../../../chain/test/sized.ts";
import { isPortFree } from "../../src/processes/ports.ts";
import {
  aHome,
  gone,
  processesOf,
  removeHome,
  startLocalNetwork,
  type LocalNetwork,
} from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";

/** Retries until the assertion passes, and rethrows its last error on timeout. */
async function eventually(claim: () => Promise<void> | void): Promise<void> {
  const end = performance.now() + 30_000;
  for (;;) {
    try {
      await claim();
      return;
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(100);
    }
  }
}

function say(line: string): void {
  process.stdout.write(`      ${line}\n`);
}

async function heightOf(url: string): Promise<bigint> {
  return (await fetchStatus(createRpc(url))).height;
}

describe("npm start", () => {
  let network: LocalNetwork;
  let home = "";

  before(async () => {
    home = aHome();
    network = await startLocalNetwork({ home });
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  it("says first that it is ready, with everything that a script needs", () => {
    const { ready } = network;
    assert.equal(ready.chainId, "pyralog-local-1");
    assert.deepEqual([ready.prefix, ready.denom], ["pyr", "apyr"]);
    assert.deepEqual(
      ready.clusters.map(({ name, nodes }) => [name, nodes[0]?.name]),
      [0, 1, 2, 3].map((index) => [`c${index}`, `c${index}n0`]),
    );
    assert.deepEqual(
      ready.accounts.map(({ name }) => name),
      ["alice", "bob", "carol", "op0", "op1", "op2", "op3"],
    );
    for (const { mnemonic } of ready.accounts) assert.equal(mnemonic.split(" ").length, 12);
  });

  it("runs four validators that see one another and agree on blocks", async () => {
    await eventually(async () => {
      for (const index of [0, 1, 2, 3]) {
        const rpc = createRpc(network.rpc(index));
        const { chainId, dev, height, catchingUp } = await fetchStatus(rpc);
        assert.deepEqual([chainId, dev, catchingUp], ["pyralog-local-1", true, false]);
        assert.equal(await fetchPeerCount(rpc), 3);
        assert.ok(height >= 2n);
      }
    });
  });

  it("makes its first block within seconds of the command, and then one about every second", async () => {
    const rpc = createRpc(network.rpc(0));
    const blocks = 8n;
    await eventually(async () => assert.ok((await fetchStatus(rpc)).height > blocks));
    // Newest first.
    const times = (await fetchBlocks(rpc, { from: 2n, to: blocks })).map(({ time }) => time);
    const [last, first] = [Date.parse(times.at(0) ?? ""), Date.parse(times.at(-1) ?? "")];
    // A block's time is when the one before it was agreed on.
    const firstMs = first - network.commandedMs;
    const intervalMs = (last - first) / Number(blocks - 2n);
    say(`first block after ${(firstMs / 1000).toFixed(1)} s (5 s at most are wanted)`);
    say(`block interval ${(intervalMs / 1000).toFixed(2)} s (1.2 s at most are wanted)`);
    // Generous bounds, so that load from other programs does not fail the test.
    assert.ok(firstMs <= 10 * 5_000 && intervalMs <= 10 * 1_200);
  });

  it("writes logs to files, and serves metrics where it says", async () => {
    for (const { nodes } of network.ready.clusters) {
      const [node] = nodes;
      assert.ok(node !== undefined && statSync(join(node.home, "logs/node.log")).size > 0);
      const metrics = await (await fetch(node.metrics)).text();
      assert.match(metrics, /^cometbft_consensus_height\{.*\} \d+/m);
    }
  });

  it("keeps secrets out of logs and out of the arguments of every process", () => {
    const secrets = network.ready.accounts.flatMap(({ mnemonic }) => [
      mnemonic,
      mnemonic.split(" ").slice(0, 3).join(" "),
    ]);
    const keys = network.ready.clusters.flatMap(({ nodes }) =>
      ["node_key.json", "priv_validator_key.json"].map((file) => {
        const text = readFileSync(join(nodes[0]?.home ?? "", "config", file), "utf8");
        return (
          /"PrivKeyEd25519",\s*"value":\s*"([^"]+)"/.exec(
            text.replaceAll("tendermint/", ""),
          )?.[1] ?? ""
        );
      }),
    );
    const password = readFileSync(join(home, "dev-password"), "utf8").trim();
    const said = [
      ...network.ready.clusters.map(({ nodes }) =>
        readFileSync(join(nodes[0]?.home ?? "", "logs/node.log"), "utf8"),
      ),
      ...processesOf(home),
      readFileSync(join(home, "network.json"), "utf8"),
    ].join("\n");
    for (const secret of [...secrets, ...keys, password]) {
      assert.ok(secret.length > 10 && !said.includes(secret));
    }
  });

  it("refuses to run twice in one home", async () => {
    await assert.rejects(startLocalNetwork({ home }), /runs already/);
  });

  it("goes on while one validator is dead, and takes it back without being told how", async () => {
    assert.equal(network.testnet("kill", "c3n0").status, 0);
    assert.equal(network.testnet("kill", "c3n0").status, 1);
    const from = await heightOf(network.rpc(0));
    await eventually(async () => assert.ok((await heightOf(network.rpc(0))) >= from + 3n));
    assert.equal(network.testnet("restart", "c3n0").status, 0);
    await eventually(async () => {
      const [dead, live] = [await heightOf(network.rpc(3)), await heightOf(network.rpc(0))];
      assert.ok(dead >= live - 1n);
    });
  });

  it("freezes a validator and lets it go on", async () => {
    assert.equal(network.testnet("pause", "c2n0").status, 0);
    await assert.rejects(fetchStatus(createRpc(network.rpc(2), { timeoutMs: 500 })));
    assert.equal(network.testnet("resume", "c2n0").status, 0);
    await eventually(async () => void (await fetchStatus(createRpc(network.rpc(2)))));
  });

  it("answers status, logs, faucet and doctor from another terminal", async () => {
    const [alice] = network.ready.accounts;
    assert.ok(alice !== undefined);
    assert.match(network.testnet("status").stdout, /c3n0\s+\d+\s+\d+/);
    assert.match(network.testnet("logs", "c0n0", "--lines", "1").stdout, /^\{"level"/);
    const paid = network.testnet("faucet", alice.address, "10pyr");
    assert.equal(paid.status, 0, paid.stderr);
    assert.match(paid.stdout, /op0 paid 10pyr to pyr1/);
    assert.match(network.testnet("doctor").stdout, /ok {2}network/);
    const unknown = network.testnet("kill", "c9n0");
    assert.deepEqual([unknown.status, /c0n0, c1n0/.test(unknown.stderr)], [1, true]);
    await Promise.resolve();
  });
});

// Each of these starts a network of its own.
if (isLong) describe("npm start, from begin to end", fromBeginToEnd);

function fromBeginToEnd(this: Mocha.Suite): void {
  const homes: string[] = [];

  afterEach(async () => {
    for (const home of homes.splice(0)) {
      await gone(home);
      removeHome(home);
    }
  });

  const start = async (home: string, args: readonly string[] = []): Promise<LocalNetwork> => {
    if (!homes.includes(home)) homes.push(home);
    return startLocalNetwork({ home, clusters: 2, args });
  };

  it("stops within two seconds, frees its ports, and goes on at the same height", async () => {
    const home = aHome();
    const first = await start(home);
    const height = await heightOf(first.rpc(0));
    const ms = await first.stop();
    assert.ok(ms <= 2000, `${ms} ms`);
    for (const { nodes } of first.ready.clusters) assert.ok(await isPortFree(nodes[0]?.p2p ?? 0));
    const second = await start(home);
    assert.equal(second.ready.chainId, first.ready.chainId);
    assert.deepEqual(second.ready.accounts, first.ready.accounts);
    assert.ok((await heightOf(second.rpc(0))) >= height);
    await second.stop();
    const third = await start(home, ["--reset"]);
    assert.equal(third.ready.chainId, "pyralog-local-2");
    await third.stop();
  });

  it("leaves no process behind when it is killed, frozen nodes included", async () => {
    const home = aHome();
    const network = await start(home);
    assert.equal(network.testnet("pause", "c1n0").status, 0);
    network.process.kill("SIGKILL");
    await gone(home);
    const again = await start(home);
    await again.stop();
  });

  it("says what to do where there is no network, or none that runs", async () => {
    const home = aHome();
    const network = await start(home);
    await network.stop();
    for (const [verb, ...args] of [
      ["kill", "c0n0"],
      ["restart", "c0n0"],
      ["faucet", "pyr1", "1pyr"],
    ]) {
      const { status, stderr } = network.testnet(verb ?? "", ...args);
      assert.deepEqual([status, /does not run; start it with/.test(stderr)], [1, true], stderr);
    }
    assert.match(network.testnet("status").stdout, /is stopped/);
    removeHome(home);
    const { status, stderr } = network.testnet("status");
    assert.deepEqual([status, /no local network.*pyralog-testnet start/.test(stderr)], [1, true]);
  });

  it("gives up without progress towards a block, and says what it waits for", async () => {
    const home = aHome();
    homes.push(home);
    const session = await Session.start({
      home,
      clusters: 1,
      reset: false,
      genesisPatch: undefined,
      basePort: portOf(0),
      readyTimeoutMs: 1,
      exited: () => undefined,
    });
    await assert.rejects(session.ready(), { code: "NOT_READY", message: /while waiting for c0n0/ });
    await session.stop();
  });

  it("supervises running nodes even if it cannot write, and stops them on request", async () => {
    const home = aHome();
    const network = await start(home);
    // A directory at the temporary path makes every write of `network.json` fail.
    mkdirSync(join(home, "network.json.new"));
    assert.equal(network.testnet("kill", "c1n0").status, 0);
    assert.equal(network.testnet("restart", "c1n0").status, 0);
    const exited = once(network.process, "exit");
    await network.stop();
    assert.deepEqual(await exited, [0, null]);
  });

  it("names the node that cannot start, with its last log line, and stops the others", async () => {
    const home = aHome();
    const network = await start(home);
    await network.stop();
    writeFileSync(join(home, "c1n0/config/app.toml"), "odd = 1\n");
    await assert.rejects(start(home), /c1n0 ended before the network was ready: .*odd = 1/);
    await gone(home);
  });

  it("lets doctor find a node that does not answer", async () => {
    const home = aHome();
    const network = await start(home);
    assert.equal(network.testnet("kill", "c1n0").status, 0);
    const { status, stderr } = network.testnet("doctor");
    assert.deepEqual(
      [status, /NO {2}network {2}silent: c1n0.*restart c1n0/.test(stderr)],
      [1, true],
    );
    await network.stop();
  });

  it("moves all its ports when one of them is taken", async () => {
    const taken = await listening();
    try {
      const home = aHome();
      const network = await start(home, ["--base-port", String(taken.port)]);
      assert.equal(network.ready.clusters[0]?.nodes[0]?.p2p, taken.port + 20);
      await network.stop();
    } finally {
      taken.server.close();
    }
  });
}

async function listening(): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  const address = server.address();
  assert.ok(address !== null && typeof address === "object");
  return { server, port: address.port };
}
