/** Three federated clusters, used through the original `etcdctl`. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { findEtcd } from "#processes";
import { connectData } from "../../../sdk/src/library/data.ts";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";

const programs = findEtcd();
const missing =
  programs === undefined ? " (skipped: no etcd 3.6; run testnet/tools/install-programs.sh)" : "";
const clusters = ["c0", "c1", "c2"];
const replicas = [
  { prefix: "/shop/", mode: "active-active", clusters },
  { prefix: "/stock/", mode: "active-active", type: "counter", clusters },
  { prefix: "/tags/", mode: "active-active", type: "set", clusters },
];

function succeeds(done: ReturnType<LocalNetwork["pyralog"]>): string {
  assert.equal(done.status, 0, done.stderr);
  return done.stdout;
}

describe(`replication between three clusters${missing}`, function () {
  const home = aHome();
  let network: LocalNetwork;
  let endpoints: readonly string[] = [];

  const etcdctl = async (cluster: number, ...args: readonly string[]): Promise<string> => {
    const run = promisify(execFile);
    return (await run(programs?.etcdctl ?? "", [`--endpoints=${endpoints[cluster]}`, ...args]))
      .stdout;
  };

  async function converged(prefix: string, lines: readonly string[]): Promise<void> {
    const wanted = clusters.map(() => `${lines.join("\n")}\n`);
    for (const endMs = Date.now() + 60_000; ; await sleep(100)) {
      const held = await Promise.all(
        clusters.map((_, at) => etcdctl(at, "get", prefix, "--prefix")),
      );
      if (held.join() === wanted.join() || Date.now() > endMs)
        return assert.deepEqual(held, wanted);
    }
  }

  before(async function () {
    if (programs === undefined) {
      assert.notEqual(process.env["CI"], "true", "etcd 3.6 must be there under CI=true");
      this.skip();
    }
    network = await startLocalNetwork({ home, clusters: 3, args: ["--mode=federated"] });
    endpoints = network.ready.clusters.map(({ nodes }) => nodes[0]?.etcd ?? "");
    writeFileSync(join(home, "topology.json"), JSON.stringify({ replicas }));
    succeeds(network.pyralog("replica", "apply", join(home, "topology.json")));
  });

  after(async () => {
    await network?.stop();
    removeHome(home);
  });

  it("takes writes on both sides of a partition, and converges with exact counters", async () => {
    for (const key of ["/shop/gone", "/shop/kept"]) await etcdctl(0, "put", key, "old");
    await etcdctl(0, "put", "/stock/7", "100");
    await converged("/s", ["/shop/gone", "old", "/shop/kept", "old", "/stock/7", "100"]);

    succeeds(network.testnet("partition", "c0", "|", "c1,c2"));
    await etcdctl(0, "put", "/shop/left", "c0");
    await etcdctl(0, "put", "/shop/kept", "earlier");
    await etcdctl(0, "put", "/stock/7", "90");
    await etcdctl(1, "put", "/shop/right", "c1");
    await etcdctl(1, "put", "/stock/7", "95");
    await etcdctl(2, "put", "/shop/kept", "later");
    await etcdctl(2, "del", "/shop/gone");
    succeeds(network.pyralog("data", "incr", "/stock/7", "-1"));
    succeeds(network.pyralog("data", "set", "add", "/tags/7", "new", "red"));
    assert.equal(await etcdctl(0, "get", "/shop/right"), "");
    assert.equal(await etcdctl(0, "get", "/stock/7"), "/stock/7\n89\n");

    succeeds(network.testnet("heal"));
    const shop = ["/shop/kept", "later", "/shop/left", "c0", "/shop/right", "c1"];
    await converged("/", [...shop, "/stock/7", "84", "/tags/7", '["new","red"]']);
    assert.match(
      succeeds(network.pyralog("data", "conflicts")),
      /^\/shop\/kept +lost +earlier +c0 /m,
    );
  });

  it("changes nothing when the topology is applied again", () => {
    const again = succeeds(network.pyralog("replica", "apply", join(home, "topology.json")));
    assert.equal(again.match(/ unchanged$/gm)?.length, 9);
  });

  it("lets /client fail over from a dead cluster and from a frozen one", async () => {
    const client = await connectData({ endpoints, timeoutMs: 3_000 });
    try {
      for (const order of ["kill", "pause"]) {
        const failing = client.endpoint ?? assert.fail("no endpoint");
        succeeds(network.testnet(order, `c${endpoints.indexOf(failing)}n0`));
        await client.put("/shop/moved", order);
        assert.notEqual(client.endpoint, failing);
        assert.equal(await client.get("/shop/moved"), order);
      }
      assert.equal(await client.increment("/stock/7", 6n), 90n);
    } finally {
      client.close();
    }
  });
});
