import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { quotaOf } from "#cluster/drivers";
import { aCompaction, aDelete } from "../mvcc/a-cluster.ts";
import { ACluster, put } from "./a-cluster.ts";

describe("the quota", () => {
  for (const size of [1, 3]) {
    it(`stops writes at once, until delete, compact and disarm, in a cluster of ${size}`, async () => {
      const cluster = new ACluster({ size, space: { quotaBytes: 30_000 } });
      await cluster.world.finish(async () => {
        await cluster.startAll();
        const member = cluster.member("m0");
        let stored = 0;
        const value = "v".repeat(1_000);
        while (stored < 99 && (await put(member, [`k/${stored}`, value])) !== "SPACE_EXCEEDED")
          stored++;
        assert.equal(stored, 30);
        await member.propose(aDelete(["k/", "k0"]));
        await member.propose(aCompaction(member.machine.revision));
        await member.defragment();
        assert.ok(member.machine.sizeBytes < 3_000);
        assert.equal(await put(member, ["again", "1"]), "SPACE_EXCEEDED");
        for (const alarm of member.machine.alarms.raised()) {
          await member.propose({ alarm: { ...alarm, action: etcd.alarmAction.deactivate } });
        }
        await cluster.sleep(6_000);
        for (const other of cluster.members.values()) {
          assert.equal(typeof (await put(other, ["again", "1"])), "object");
          assert.ok(other.machine.sizeBytes < 3_000);
        }
      });
      assert.deepEqual(cluster.failures, []);
    });
  }

  it("is a quarter of the disk unless it is set, and never less than it used to be", () => {
    const quotas = [
      [0, 400],
      [0, 4],
      [1, 400],
    ].map(([configured, disk]) =>
      quotaOf({ configured: configured * 2 ** 30, diskBytes: disk * 2 ** 30 }),
    );
    assert.deepEqual(quotas, [100 * 2 ** 30, 2 * 2 ** 30, 2 ** 30]);
  });

  it("raises the alarm for a full disk without waiting for a compaction's cleaning", async () => {
    let free = 2 ** 40;
    const cluster = new ACluster({ size: 1, space: { freeBytes: () => Promise.resolve(free) } });
    await cluster.world.finish(async () => {
      await cluster.startAll();
      const member = cluster.member("m0");
      for (const value of ["old", "new"]) await put(member, ["key", value]);
      cluster.tableStalls.set("m0", cluster.sleep(60_000));
      await member.propose(aCompaction(member.machine.revision));
      free = 1_000;
      await cluster.sleep(10_000);
      assert.equal(member.machine.alarms.raised().length, 1);
    });
  });

  it("refuses a defragmentation that would fill the disk", async () => {
    const cluster = new ACluster({ size: 1, space: { freeBytes: () => Promise.resolve(1_000) } });
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await assert.rejects(cluster.member("m0").defragment(), { code: "DEFRAGMENT_NO_ROOM" });
    });
  });
});
