import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { init, validateConfig } from "#commands";
import { homePaths, loadConfig } from "#config";

describe("pyralogd init --mode", () => {
  let home = "";
  beforeEach(() => void (home = mkdtempSync(join(tmpdir(), "pyralog-mode-"))));
  afterEach(() => rmSync(home, { recursive: true }));
  const keys = (): readonly string[] => {
    const { nodeKey, validatorKey, agentKey } = homePaths(home);
    return [nodeKey, validatorKey, agentKey].map((path) => readFileSync(path, "utf8"));
  };

  it("moves a home from single to network with its keys and settings", async () => {
    await init({ home, moniker: "eu", settings: { mode: "single", "federation.region": "west" } });
    const before = keys();
    assert.equal(existsSync(homePaths(home).genesis), false);
    assert.match(await validateConfig(home), /mode single/);
    await init({ home, settings: { mode: "federated" } });
    await init({ home, chainId: "shop-1", settings: { mode: "network" } });
    const { general, federation, cluster } = loadConfig({ home });
    assert.deepEqual(
      [general.mode, general.moniker, federation.region, cluster.token],
      ["network", "eu", "west", "standalone"],
    );
    assert.deepEqual(keys(), before);
    assert.match(await validateConfig(home), /genesis of shop-1/);
  });

  it("opens the PostgreSQL port in a new home, but not in an older one", async () => {
    await init({ home, settings: { mode: "single" } });
    const postgres = () => loadConfig({ home }).sql.postgres;
    assert.deepEqual([postgres().listen?.port, postgres().isMovable], [5432, true]);
    writeFileSync(homePaths(home).configToml, 'mode = "single"\n[sql]\naccess = "on"\n');
    assert.equal(postgres().listen, undefined);
    await init({ home, settings: { mode: "federated" } });
    assert.equal(postgres().listen, undefined);
  });

  it("leaves an existing home alone without a later mode", async () => {
    await init({ home, settings: { mode: "federated" } });
    for (const settings of [{}, { mode: "single" }, { mode: "federated" }]) {
      await assert.rejects(init({ home, settings }), /is there already/);
    }
    assert.equal(loadConfig({ home }).general.mode, "federated");
  });

  it("refuses an unknown mode, and what needs a chain or a cluster in a mode without one", async () => {
    await assert.rejects(init({ home, settings: { mode: "alone" } }), /is no mode/);
    await assert.rejects(
      init({ home, chainId: "c", settings: { mode: "single" } }),
      /need --mode network/,
    );
    await assert.rejects(
      init({ home, settings: { mode: "single", "cluster.laddr": "" } }),
      /has none/,
    );
    await assert.rejects(
      init({ home, settings: { mode: "single", "rollup.sequencer": "true" } }),
      /no chain/,
    );
    assert.equal(existsSync(homePaths(home).configToml), false);
  });
});
