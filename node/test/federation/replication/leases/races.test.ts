import assert from "node:assert/strict";
import { commitCommandWire } from "#cluster/shards";
import { put, threeShards } from "../commit/three-shards.ts";
import { addUsers, clientOf } from "./a-client.ts";

/** Keeps the site's parts prepared. After the returned call, its next read barrier ends that. */
function delayFinishes({ backend }, sleep) {
  const [propose, barrier] = [backend.propose.bind(backend), backend.readBarrier.bind(backend)];
  const asked = Promise.withResolvers();
  backend.propose = async (request) => {
    const { topic, body } = request.shardEntry ?? {};
    if (topic === "commit" && commitCommandWire.decode(body).finishes.length > 0) {
      await asked.promise;
    }
    return propose(request);
  };
  return () =>
    (backend.readBarrier = (request) => {
      void sleep(200).then(asked.resolve);
      return barrier(request);
    });
}

describe("a user without permission for a key that is being attached to a shared lease", () => {
  for (const action of ["revoke", "renew"]) {
    it(
      `cannot ${action} it once the transaction is acknowledged`,
      threeShards(async ({ c0, c1, c2, sleep }) => {
        await addUsers(c0);
        const [root, ann] = ["root", "ann"].map((user) => clientOf(c1, { user }));
        const lease = await ann.grant();
        await root.put("d1=1", lease);
        await root.put("d1=2");
        const arm = delayFinishes(c2, sleep);
        await root.call("/Txn", { success: [put("b1=1"), put("d1=3", { lease })] });
        arm();
        await assert.rejects(ann[action](lease), { code: "PERMISSION_DENIED" });
        assert.equal((await root.get("d1")).lease, lease);
      }),
    );
  }

  it(
    "cannot revoke it if the key comes between the check and the commit",
    threeShards(async ({ c0, c1, c2 }) => {
      await addUsers(c0);
      const [root, ann] = [clientOf(c2, { user: "root" }), clientOf(c1, { user: "ann" })];
      const lease = await ann.grant();
      await root.put("d1=1", lease);
      await root.put("d1=2");
      const { coordinator } = c1.replicator.sharding.transactions;
      const run = coordinator.run.bind(coordinator);
      coordinator.run = (makePlan) => root.put("d1=3", lease).then(() => run(makePlan));
      await assert.rejects(ann.revoke(lease), { code: "PERMISSION_DENIED" });
      assert.equal((await root.get("d1")).lease, lease);
    }),
  );
});

describe("a lease with a chosen id", () => {
  it(
    "needs only the shard whose node grants it",
    threeShards(async ({ c0, c1, c2, isolate, network }) => {
      const client = clientOf(c1);
      await client.grant(7n);
      isolate(c1);
      await client.grant(9n);
      for (const id of [7n, 9n]) {
        await assert.rejects(client.grant(id), { code: "LEASE_EXISTS" });
        await client.put(`b${id}=1`, id);
        assert.equal(await client.renew(id), 600n);
      }
      await client.revoke(7n);
      network.heal();
      assert.equal(await clientOf(c2).renew(9n), 600n);
      await assert.rejects(clientOf(c0).grant(9n), { code: "LEASE_EXISTS" });
    }),
  );

  it(
    "is granted once among the shards that answer",
    threeShards(async ({ c0, c1, c2, isolate }) => {
      isolate(c0);
      const grants = [c1, c2].map((site) =>
        clientOf(site).call("/LeaseGrant", { id: 7n, ttl: 5n }),
      );
      const codes = (await Promise.allSettled(grants)).map(({ reason }) => `${reason?.code ?? ""}`);
      assert.deepEqual(codes.toSorted(), ["", "LEASE_EXISTS"]);
      await assert.rejects(clientOf(c1).call("/LeaseGrant", { id: 9n, ttl: 1n << 40n }), {
        code: "LEASE_TTL_TOO_LARGE",
      });
      assert.equal([c1, c2].filter(({ backend }) => backend.machine.leases.timed(7n)).length, 1);
    }),
  );
});
