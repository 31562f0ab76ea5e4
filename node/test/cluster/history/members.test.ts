import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { fetchLog, historyMethods, proveChange } from "@pyralog/sdk/history-log";
import { restoreState } from "#cluster/drivers";
import { memberIdOf } from "#cluster/machine";
import { ACluster, addressOf, put } from "../drivers/a-cluster.ts";
import { assertAudited, findingsOf, portOfMember, prefix } from "./a-log.ts";

async function restore(cluster, { name, pieces }) {
  const id = BigInt(memberIdOf(name));
  const member = { ...etcd.memberWire.empty(), id, name, peerUrls: [addressOf(name)] };
  const ports = cluster.world.boot(name);
  const file = ReadableStream.from(pieces);
  await restoreState({ ...ports, table: ports.table("cluster"), file, member });
  await cluster.start(name);
  while (cluster.member(name).status().leader === 0n) await cluster.sleep(10);
  return cluster.member(name);
}

function played(test) {
  return async () => {
    const cluster = new ACluster({ size: 3 });
    const until = async (isMet: () => boolean) => {
      while (!isMet()) await cluster.sleep(1);
    };
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await until(() => cluster.member("m0").machine.features.level === 2);
      const leads = (name) => cluster.member(name).status().leader === BigInt(memberIdOf(name));
      const first = cluster.names.find(leads);
      const other = cluster.member(cluster.names.find((name) => name !== first));
      await test({ cluster, until, first, leader: cluster.member(first), other });
    });
    assert.deepEqual(cluster.failures, []);
  };
}

const isReady = ({ machine }) => machine.history.served()[0].described.state === "ready";
const headOf = (member) => fetchLog(portOfMember(member), prefix);
const enable = (member) => portOfMember(member).call(historyMethods.enable, { prefix });

describe("a history in a cluster", () => {
  it(
    "is imported on by a new leader and after a restore, and reaches a member by a snapshot",
    played(async ({ cluster, until, first, leader, other }) => {
      const puts = Array.from({ length: 1000 }, (_, at) => ({
        key: bytesFromText(`/p/${at}`),
        value: bytesFromText("old"),
        lease: 0n,
      }));
      await leader.propose({ bulkBatch: { client: 1n, sequence: 1n, puts } });
      await enable(leader);
      await other.readBarrier();
      await leader.stop();
      const pieces = await Array.fromAsync(other.snapshot());
      assert.ok(!isReady(other));
      await until(() => isReady(other));
      await other.partitions.split(bytesFromText("/p/5"));
      // More entries than the log keeps.
      for (let at = 0; at < 220; at++) await put(other, [`/p/${at % 9}`, String(at)]);
      await cluster.start(first);
      const returned = cluster.member(first);
      await until(() => returned.machine.revision === other.machine.revision);
      const head = await headOf(other);
      assert.deepEqual([head.size, await headOf(returned)], [1221, head]);
      await assertAudited(portOfMember(returned), { heads: [head] });
      const restored = await restore(cluster, { name: "restored", pieces });
      await until(() => isReady(restored));
      const findings = await findingsOf(portOfMember(restored), { heads: [head] });
      assert.deepEqual(findings, ["rolled-back"]);
    }),
  );

  it(
    "has salts that a backup cannot predict, and its old id when it is enabled again",
    played(async ({ cluster, other }) => {
      await other.propose({ setIdentity: { secretKey: new Uint8Array(32).fill(1), seed: "" } });
      const before = await Array.fromAsync(other.snapshot());
      await enable(other);
      const pieces = await Array.fromAsync(other.snapshot());
      const records = [];
      for (const member of [other, await restore(cluster, { name: "copy", pieces })]) {
        await put(member, ["/p/a", "1"]);
        records.push(
          (await proveChange(portOfMember(member), { key: bytesFromText("/p/a") })).record,
        );
      }
      assert.notDeepEqual(records[0].salt, records[1].salt);
      assert.ok(records[0].entry.timeMs > 0);
      const older = await restore(cluster, { name: "older", pieces: before });
      await enable(older);
      assert.deepEqual((await headOf(older)).id, (await headOf(other)).id);
    }),
  );
});
