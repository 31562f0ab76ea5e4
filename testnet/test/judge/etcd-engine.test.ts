/**
 * An embedded cluster, c0, and one on a three-member etcd, c1, with authentication and the roles of
 * docs/guides/operators/external-etcd.md.
 */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { saveSettings } from "@pyralog/node/config";
import { createRpc, fetchBalances } from "@pyralog/sdk/client";
import { controlPath } from "../../src/processes/control.ts";
import { openLocalNetwork } from "../../src/processes/local-network.ts";
import { saveNetworkFile } from "../../src/processes/network-file.ts";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";
import {
  AnEtcd,
  etcdctl,
  fails,
  missing,
  requireEtcd,
  run,
  succeeds,
  until,
  type Ran,
} from "./etcd-engine/an-etcd.ts";

const wallet = fileURLToPath(new URL("../../../wallet-cli/bin/pyralog.js", import.meta.url));
const shared = ["/stock/", "/both/", "/copy/"];
const roles = [
  "user add root:secret",
  "user grant-role root root",
  ...["pyralog", "shop", "reader"].flatMap((name) => [
    `role add ${name}`,
    `user add ${name}:secret`,
    `user grant-role ${name} ${name}`,
  ]),
  "role grant-permission pyralog readwrite /pyralog/ --prefix",
  "role grant-permission shop readwrite /own/ --prefix",
  "role grant-permission reader read /stock/ --prefix",
  ...shared.flatMap((prefix) => [
    `role grant-permission pyralog readwrite ${prefix} --prefix`,
    `role grant-permission shop read ${prefix} --prefix`,
    `role grant-permission shop write /pyralog/writers/${prefix} --prefix`,
  ]),
  "auth enable",
];

const shows = (read: () => Promise<Ran>, text: string): Promise<void> =>
  until(async () => (await read()).text === text);

describe(`an embedded cluster and one on etcd${missing}`, () => {
  const home = aHome();
  const port = `127.0.0.1:${portOf(109)}`;
  let etcd: AnEtcd;
  let network: LocalNetwork;

  const nodeOf = (cluster: number) => network.ready.clusters[cluster]?.nodes[0] ?? assert.fail();
  const embedded = (words: string): Promise<Ran> => etcdctl(nodeOf(0).etcd, words);
  const through = (words: string, user = "shop"): Promise<Ran> =>
    etcdctl(port, `--user=${user}:secret ${words}`);
  const around = (words: string, user = "root"): Promise<Ran> =>
    etcdctl(etcd.endpoints, `--user=${user}:secret ${words}`);
  const pyralog = (...args: readonly string[]): Promise<Ran> =>
    run(process.execPath, [wallet, "--home", home, ...args]);
  const administer = (words: string, user = "root"): Promise<Ran> =>
    pyralog(
      ...words.split(" "),
      "--endpoint",
      port,
      "--user",
      user,
      `--password-file=${home}/password`,
    );

  const log = (): string => readFileSync(join(home, "c1n0/logs/node.log"), "utf8");
  const counted = async (count: number): Promise<boolean> =>
    (await (await fetch(nodeOf(1).metrics)).text()).includes(`bypassing_writes_total ${count}\n`);

  before(async () => {
    requireEtcd(this);
    etcd = new AnEtcd(3);
    // The homes are made without a start, so that c1 never has an embedded engine.
    const made = await openLocalNetwork({
      home,
      clusters: 2,
      reset: false,
      genesisPatch: undefined,
    });
    const { chainId, prefix, denom, mode } = made;
    const stopped = {
      basePort: 0,
      pid: null,
      control: controlPath(home),
      clusters: [],
      accounts: [],
    };
    saveNetworkFile(home, { chainId, prefix, denom, mode, nodesPerCluster: 1, ...stopped });
    await etcd.ready();
    for (const words of roles) await succeeds(etcdctl(etcd.endpoints, words));
    writeFileSync(join(home, "password"), "secret\n");
    // The node begins with etcd's leader, so that it loses its connection too.
    const leader = etcd.urls[await etcd.leader()] ?? "";
    saveSettings(join(home, "c1n0"), {
      "cluster.engine": "etcd",
      "cluster.endpoints": [...new Set([leader, ...etcd.urls])].join(","),
      "cluster.etcd_user": "pyralog",
      "cluster.etcd_password_file": join(home, "password"),
      "cluster.proxy_laddr": `tcp://${port}`,
    });
    network = await startLocalNetwork({ home, clusters: 2 });
    await until(async () => (await through("get /own/")).isOk);
  });

  after(async () => {
    await network?.stop();
    await etcd?.stop();
    removeHome(home);
  });

  it("lets only etcd's root grant, and only what the node may write", async () => {
    await fails(administer("cluster grant alice /stock/", "shop"), /permission denied|root/);
    await fails(administer("cluster grant alice /own/"), /grant-permission ROLE readwrite \/own\//);
    await succeeds(administer("cluster grant alice /stock/"));
    assert.match(await succeeds(around("get /pyralog/state/ --prefix --keys-only")), /grant\//);
  });

  it("takes writes to shared keys through the port alone, by the roles", async () => {
    await succeeds(through("put /stock/7 free"));
    await succeeds(through("put /own/note 1"));
    assert.equal(await succeeds(around("get /stock/7", "shop")), "/stock/7\nfree\n");
    await fails(around("put /stock/7 taken", "shop"), /permission denied/);
    await fails(through("put /stock/7 taken", "reader"), /permission denied/);
    await fails(etcdctl(port, "put /stock/7 taken"), /user name is empty/);
    await fails(through("get /pyralog/log/head"), /permission denied/);
    await fails(through("del /pyralog/ --prefix", "root"), /the node's own keys/);
  });

  it("sells goods once, though etcd's leader dies between prepare and commit", async () => {
    await succeeds(pyralog("cluster", "grant", "alice", "/order/"));
    const earlier = await balanceOfBob();
    const parts = ["--at", "c1", "if /stock/7 = free put /stock/7 sold"];
    const order = ["--at", "c0", "put /order/7 paid", "--pay", "bob", "5pyr"];
    const { token } = await post("auth/authenticate", {
      body: { name: "root", password: "secret" },
    });
    const key = btoa("/pyralog/state/n/across/part/");
    const range = { key, range_end: btoa("/pyralog/state/n/across/part0") };
    const sale = pyralog(
      "data",
      "across",
      "--from=alice",
      "--yes",
      "--json",
      `--node=${network.rpc(1)}`,
      ...parts,
      ...order,
    );
    try {
      // Without etcd c1 cannot vote, and without c0 the chain cannot decide.
      await etcd.pausedDuring(async () => {
        await until(isSubmitted);
        process.kill(nodeOf(0).pid, "SIGSTOP");
      });
      await until(async () => (await post("kv/range", { body: range, token })).count === "1");
      await etcd.kill(await etcd.leader());
      await shows(() => through("get /stock/7"), "/stock/7\nfree\n");
      await fails(through("put /stock/7 taken"), /key is held|not caught up/);
    } finally {
      process.kill(nodeOf(0).pid, "SIGCONT");
    }
    assert.match(await succeeds(sale), /"outcome": ?"committed"/);
    await shows(() => around("get /stock/7"), "/stock/7\nsold\n");
    await shows(() => embedded("get /order/7"), "/order/7\npaid\n");
    await succeeds(through("put /stock/7 shipped"));
    assert.match(await succeeds(around("get /stock/7 -w json")), /"version":3,/);
    assert.match(await succeeds(embedded("get /order/7 -w json")), /"version":1,/);
    assert.equal((await balanceOfBob()) - earlier, 5n * 10n ** 18n);
  });

  it("replicates in both directions", async () => {
    await succeeds(around("put /both/earlier 0"));
    const add = "replica add /both/ --mode active-active --with";
    await succeeds(administer(`${add} c0`));
    await succeeds(pyralog(...`${add} c1`.split(" ")));
    await succeeds(through("put /both/from-etcd 1"));
    await succeeds(embedded("put /both/from-embedded 2"));
    const all = "/both/earlier\n0\n/both/from-embedded\n2\n/both/from-etcd\n1\n";
    await shows(() => around("get /both/ --prefix"), all);
    await shows(() => embedded("get /both/ --prefix"), all);
    await succeeds(through("del /both/from-embedded"));
    await succeeds(embedded("del /both/from-etcd"));
    await shows(() => around("get /both/ --prefix"), "/both/earlier\n0\n");
    await shows(() => embedded("get /both/ --prefix"), "/both/earlier\n0\n");
  });

  it("forwards writes to a passive copy, and takes the home over", async () => {
    const add = "replica add /copy/ --mode active-passive --with";
    await succeeds(pyralog(...`${add} c1`.split(" ")));
    await fails(administer("replica add /copy/ --mode remote --with c0"), /mode remote/);
    await succeeds(administer(`${add} c0`));
    await succeeds(through("put /copy/a 1"));
    assert.equal(await succeeds(around("get /copy/a")), "/copy/a\n1\n");
    assert.equal(await succeeds(embedded("get /copy/a")), "/copy/a\n1\n");
    await succeeds(administer("replica promote /copy/"));
    await succeeds(embedded("put /copy/a 2"));
    assert.equal(await succeeds(around("get /copy/a")), "/copy/a\n2\n");
  });

  it("reports a write that went around the port, and replicates it", async () => {
    assert.ok(await counted(0), log());
    await succeeds(around("put /both/around 3"));
    await until(() => counted(1));
    assert.match(log(), /^(?=.*went around the data port).*\/both\/around/m);
    await shows(() => embedded("get /both/around"), "/both/around\n3\n");
  });

  async function balanceOfBob(): Promise<bigint> {
    const { address } = network.ready.accounts.find(({ name }) => name === "bob") ?? assert.fail();
    const coins = await fetchBalances(createRpc(network.rpc(1)), address);
    return coins.find(({ denom }) => denom === "apyr")?.amount ?? 0n;
  }

  async function isSubmitted(): Promise<boolean> {
    const query = encodeURIComponent('"tx.height>0"');
    const url = `${network.rpc(1)}/tx_search?query=${query}&per_page=100`;
    const txs: readonly { tx: string }[] = JSON.parse(await (await fetch(url)).text()).result.txs;
    return txs.some(({ tx }) => atob(tx).includes("MsgSubmit"));
  }

  async function post(
    route: string,
    { body, token = "" }: { readonly body: object; readonly token?: string | undefined },
  ): Promise<{ readonly token?: string; readonly count?: string }> {
    const headers = token === "" ? {} : { authorization: token };
    const request = { method: "POST", body: JSON.stringify(body), headers };
    return JSON.parse(await (await fetch(`http://${port}/v3/${route}`, request)).text());
  }
});
