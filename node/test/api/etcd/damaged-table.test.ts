import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { memberIdOf } from "#cluster/machine";
import { PortError } from "#ports";
import { LoneCluster } from "../../../../testnet/test/kit/lone-cluster.ts";
import { createEtcdServer } from "../../../src/api/etcd/etcd-server.ts";
import { damageMetrics, DamageWatch } from "../../../src/cluster/drivers/upkeep/damage-watch.ts";
import { ACluster, get, put } from "../../cluster/drivers/a-cluster.ts";

const facts = { path: "data.db", reason: "block checksum mismatch" };
const damage = new PortError({ code: "TABLE_CORRUPT", facts });

describe("a read that meets a damaged table", () => {
  it("fails as data loss, logs the remedy, and raises an alarm until it is disarmed", async () => {
    const backend = new LoneCluster();
    const [lines, table] = [[], {}];
    const log = { write: (...line) => lines.push({ ...line[2] }) };
    backend.damage = new DamageWatch(log, table);
    const server = createEtcdServer({ backend, host: "127.0.0.1", port: 0, log });
    await server.listen();
    const ask = (path: string, body?: object) =>
      fetch(
        `http://127.0.0.1:${server.address.port}${path}`,
        body && { method: "POST", body: JSON.stringify(body) },
      );
    const statuses = () =>
      Promise.all(["/livez", "/readyz", "/health"].map(async (path) => (await ask(path)).status));
    try {
      backend.readBarrier = () => {
        delete backend.readBarrier;
        table.readFailed(damage);
        throw damage;
      };
      const { code, message } = await (await ask("/v3/kv/range", { key: "aw==" })).json();
      assert.equal(code, 15);
      assert.match(message, /data is damaged/);
      const line = lines.find((one) => one.path === facts.path);
      assert.match(line.remedy, /pyralogd cluster reset.*pyralogd restore/);
      assert.deepEqual(await statuses(), [200, 503, 503]);
      assert.match(damageMetrics(backend.damage), /^pyralog_cluster_damaged 1$/m);
      assert.match((await (await ask("/v3/maintenance/status", {})).json()).errors[0], /CORRUPT/);
      const { alarms } = await (await ask("/v3/maintenance/alarm", {})).json();
      assert.equal(alarms[0].alarm, "CORRUPT");
      await ask("/v3/maintenance/alarm", { action: "DEACTIVATE", ...alarms[0] });
      assert.deepEqual(await statuses(), [200, 200, 200]);
    } finally {
      await server.close();
      backend.stop();
    }
  });

  it("makes a leader hand over, and stops nobody", async () => {
    const cluster = new ACluster({ size: 3 });
    cluster.cacheBytes = 2048;
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await cluster.sleep(5000);
      const leads = (name) => cluster.member(name).status().leader === BigInt(memberIdOf(name));
      const name = cluster.names.find(leads);
      const member = cluster.member(name);
      for (const key of "abcd") await put(member, [key, "v".repeat(20_000)]);
      await member.defragment();
      cluster.tableErrors = { read: damage };
      await assert.rejects(get(member, "a"), damage);
      cluster.tableErrors = {};
      await cluster.sleep(3000);
      const damaged = cluster.names.filter((one) => cluster.member(one).damage.isFound);
      assert.deepEqual([damaged, leads(name)], [[name], false]);
      assert.equal(typeof (await put(member, ["e", "1"])), "object");
      assert.deepEqual(cluster.failures, []);
    });
  });
});
