import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { homePaths, loadConfig } from "@pyralog/node/config";
import { openLocalNetwork, type LocalNetwork } from "#processes";
import type { NetworkOptions } from "../../src/processes/local-network.ts";
import { saveNetworkFile } from "../../src/processes/network-file.ts";
import { aHome, removeHome } from "../e2e/a-local-network.ts";

describe("the modes of a local network", () => {
  let home = "";
  beforeEach(() => void (home = aHome()));
  afterEach(() => removeHome(home));

  async function open(options: Partial<NetworkOptions>): Promise<LocalNetwork> {
    const network = await openLocalNetwork({
      home,
      clusters: undefined,
      reset: false,
      genesisPatch: undefined,
      ...options,
    });
    saveNetworkFile(home, { ...network, basePort: 1, pid: null, control: "", clusters: [] });
    return network;
  }

  it("grow into one another, and keep the first node", async () => {
    const first = homePaths(join(home, "c0n0"));
    const single = await open({ mode: "single" });
    assert.deepEqual([single.clusters, single.accounts, existsSync(first.genesis)], [1, [], false]);
    assert.equal((await open({})).mode, "single");
    assert.equal((await open({ mode: "federated", clusters: 2 })).clusters, 2);
    const network = await open({ mode: "network" });
    assert.equal(network.peerIds.get("c0n0"), single.peerIds.get("c0n0"));
    assert.equal(loadConfig({ home: first.home }).general.mode, "network");
    const key = JSON.parse(readFileSync(first.validatorKey, "utf8")).pub_key.value;
    assert.ok(readFileSync(first.genesis, "utf8").includes(key));
  });

  it("never shrink without --reset", async () => {
    await open({ mode: "federated", clusters: 2 });
    await assert.rejects(open({ mode: "single" }), { code: "NETWORK_DIFFERS" });
    await assert.rejects(open({ mode: "network", clusters: 1 }), { code: "NETWORK_DIFFERS" });
    assert.equal((await open({ mode: "single", reset: true })).clusters, 1);
  });

  it("refuse several single clusters, and a genesis without a chain", async () => {
    await assert.rejects(open({ mode: "single", clusters: 2 }), { code: "OPTION_INVALID" });
    await assert.rejects(open({ mode: "federated", genesisPatch: "patch.json" }), {
      code: "OPTION_INVALID",
    });
  });
});
