/** Real nodes that are told of one seed and of nothing else. */
// Long form only. Its short form: node/test/federation/discovery.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { init, showNodeId } from "@pyralog/node/commands";
import { DataNode, discoveryMethods } from "@pyralog/sdk/data";
import { portOf } from "../e2e/port-of.ts";
import { Shell } from "./a-shell.ts";

const start = "pyralogd start --home node";

async function reachableFrom({ dataPort }: Shell): Promise<string> {
  const node = new DataNode(`127.0.0.1:${dataPort}`);
  const { clusters } = await node.call(discoveryMethods.list, {}).finally(() => node.close());
  return clusters
    .flatMap(({ name, nodes }) => (nodes[0]?.isReachable === true ? [name] : []))
    .join("");
}

describe("discovery from one seed", function () {
  this.timeout(400_000);
  const root = mkdtempSync(join(tmpdir(), "pyralog-discovery-"));
  const shells: Shell[] = [];

  after(async () => {
    for (const shell of shells) await shell.stop();
    rmSync(root, { recursive: true, force: true });
  });

  /** The first node is everybody's seed. */
  async function aNode(
    name: string,
    options: { readonly genesis?: string; readonly mode?: string },
  ): Promise<Shell> {
    const { mode = "network", ...chain } = options;
    const shell = new Shell(join(root, name), portOf(0) + 10 * shells.length);
    const [seed] = shells;
    const seeds =
      seed === undefined
        ? ""
        : `${await showNodeId(join(seed.directory, "node"))}@${seed.environment["FEDERATION"]}`;
    const settings = { mode, "federation.seeds": seeds, "federation.region": `region ${name}` };
    await init({ home: join(shell.directory, "node"), moniker: name, settings, ...chain });
    shells.push(shell);
    return shell;
  }

  it("lets eight nodes find each other, and go on when the seed dies", async () => {
    const seed = await aNode("a", { mode: "federated" });
    const validator = await aNode("b", {});
    const genesis = join(validator.directory, "node/config/genesis.json");
    const follower = await aNode("c", { genesis });
    for (const name of "defgh") await aNode(name, { mode: "federated" });
    for (const shell of shells) shell.start(start);
    for (const shell of shells) {
      await shell.until("all eight", async () => (await reachableFrom(shell)) === "abcdefgh");
    }
    assert.match(
      readFileSync(join(follower.directory, "node/config/config.toml"), "utf8"),
      /^persistent_peers = ""$/m,
    );
    await follower.until(
      "blocks from a discovered peer",
      async () => (await follower.height()) > 2n,
    );

    // The follower comes back at new addresses, and has only its address book to go by.
    await seed.stop();
    await follower.stop();
    const port = portOf(100);
    follower.environment["PYRALOG_FEDERATION_LADDR"] = `tcp://127.0.0.1:${port}`;
    follower.environment["PYRALOG_P2P_LADDR"] = `tcp://127.0.0.1:${port + 1}`;
    follower.start(start);
    for (const shell of shells.slice(1)) {
      await shell.until("the other seven", async () => (await reachableFrom(shell)) === "bcdefgh");
    }
    const height = await validator.height();
    await follower.until("new blocks", async () => (await follower.height()) > height);

    const table = await seed.run(
      `pyralog cluster list --endpoint 127.0.0.1:${shells.at(-1)?.dataPort}`,
    );
    assert.match(table, /^a +region a +no +[0-9a-f]{40}$/m);
    assert.match(table, /^c +region c +yes +\d+\.\d ms +[0-9a-f]{40}$/m);
  });
});
