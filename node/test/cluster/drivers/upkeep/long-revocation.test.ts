import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ClusterError } from "#cluster/mvcc";
import { aGrant, aPut, aRange } from "../../mvcc/a-cluster.ts";
import { ACluster, put } from "../a-cluster.ts";

const keys = 10_500;
const revocation = { leaseRevoke: { id: 7n } };

async function withLease(cluster: ACluster, level?: number): Promise<void> {
  await cluster.start("m0", level);
  await cluster.sleep(3000);
  await cluster.member("m0").propose(aGrant(7, 1000));
  for (const sequence of [1n, 2n, 3n]) {
    const puts = Array.from(
      { length: keys / 3 },
      (_, at) => aPut(`k${sequence}/${at}`, { lease: 7n }).put,
    );
    await cluster.member("m0").propose({ bulkBatch: { client: 1n, sequence, puts } });
  }
}

function stateOf(cluster: ACluster) {
  const { machine } = cluster.member("m0");
  const { count } = machine.range({ ...aRange(["k", "l"]), countOnly: true }).value;
  return { count: Number(count), hasLease: machine.leases.get(7n) !== undefined };
}

describe("revoking a lease with very many keys", () => {
  for (const level of [1, 2]) {
    it(`${level === 1 ? "is one revision" : "lets a put pass"} at level ${level}`, async () => {
      const cluster = new ACluster({ size: 1 });
      await cluster.world.finish(async () => {
        await withLease(cluster, level);
        const member = cluster.member("m0");
        const before = member.machine.revision;
        const revoking = member.propose(revocation);
        const { revision } = await put(member, ["other", "1"]);
        const revoked = (await revoking).value;
        assert.deepEqual(stateOf(cluster), { count: 0, hasLease: false });
        assert.deepEqual([revision - before, revoked.revision - before], [2, level === 1 ? 1 : 3]);
        assert.deepEqual(cluster.failures, []);
      });
    });
  }

  it("is completed after a restart, and no renewal saves the lease", async () => {
    const cluster = new ACluster({ size: 1 });
    await cluster.world.finish(async () => {
      await withLease(cluster);
      const member = cluster.member("m0");
      member.keepAlive = async () => {
        await member.stop();
        throw new ClusterError("STOPPED");
      };
      assert.equal((await member.propose(revocation)).kind, "refused");
      assert.deepEqual(stateOf(cluster), { count: 500, hasLease: true });
      cluster.world.crash("m0", "kill");
      await cluster.start("m0");
      await cluster.sleep(3000);
      assert.deepEqual(stateOf(cluster), { count: 0, hasLease: false });
      assert.equal(await cluster.member("m0").keepAlive(7n), 0n);
    });
  });
});
