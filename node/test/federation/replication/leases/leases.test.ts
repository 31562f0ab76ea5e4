import assert from "node:assert/strict";
import { textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sharedLeaseLimits } from "#cluster/shards";
import { sized } from "../../../../../chain/test/sized.ts";
import { putOf } from "../a-federation.ts";
import { administer, keysOf, put, threeShards } from "../commit/three-shards.ts";
import { addUsers, clientOf, move } from "./a-client.ts";

const withClients = (test) =>
  threeShards((federation) =>
    test(Object.assign(federation, { at: federation.sites.map((one) => clientOf(one)) })),
  );

const namesOf = (keys) => keys.map((key) => textFromBytes(key).slice(3));

/** The deletions in a shard's own history, as `key@revision`. */
function deletionsAt({ backend }) {
  const request = { ...etcd.watchCreateRequestWire.empty(), ...keysOf("a-z"), startRevision: 1n };
  const watcher = backend.machine.watch(request, () => undefined);
  const { events = [] } = watcher.take(1 << 24) ?? {};
  watcher.cancel();
  return events.filter(({ kv }) => kv.version === 0n && kv.key.length > 4).map(({ kv }) => kv);
}

describe("a lease on shards", () => {
  for (const chosen of [0n, 7n]) {
    it(
      `with ${chosen === 0n ? "a generated" : "a chosen"} id takes any key through any node`,
      withClients(async ({ at, sites, sleep }) => {
        const id = await at[1].grant(chosen);
        await at[2].put("a1=1", id);
        await at[0].put("b1=1", id);
        await at[1].call("/Txn", {
          success: [put("d1=1", { lease: id }), put("f1=1", { lease: id })],
        });
        await at[0].put("e1=1", id);
        const names = ["a1", "b1", "d1", "e1", "f1"];
        for (const client of at) {
          assert.equal(await client.renew(id), 600n);
          const time = await client.call("/LeaseTimeToLive", { id, keys: true });
          assert.deepEqual([time.grantedTtl, namesOf(time.keys)], [600n, names]);
          assert.deepEqual((await client.call("/LeaseLeases")).leases, [{ id }]);
          await assert.rejects(client.grant(id), { code: "LEASE_EXISTS" });
        }
        const { header } = await at[2].revoke(id);
        await sleep(100);
        const deleted = sites.flatMap((site) => deletionsAt(site));
        assert.deepEqual(namesOf(deleted.map(({ key }) => key)).toSorted(), names);
        assert.deepEqual(new Set(deleted.map((kv) => kv.modRevision)), new Set([header.revision]));
        for (const client of at) {
          assert.equal(await client.renew(id), 0n);
          assert.equal((await client.call("/LeaseTimeToLive", { id })).ttl, -1n);
          await assert.rejects(client.revoke(id), { code: "LEASE_NOT_FOUND" });
          await assert.rejects(client.put("d1=2", id), { code: "LEASE_NOT_FOUND" });
        }
        assert.equal(await at[2].grant(id), id);
      }),
    );
  }

  it(
    "is granted once when several nodes choose its id",
    withClients(async ({ at }) => {
      const results = await Promise.allSettled(at.map((client) => client.grant(7n)));
      const codes = results.map(({ reason }) => String(reason?.code ?? ""));
      assert.deepEqual(codes.toSorted(), ["", "LEASE_EXISTS", "LEASE_EXISTS"]);
    }),
  );

  it(
    "from before the shards were unified is found",
    withClients(async ({ at, c2 }) => {
      await c2.backend.propose({ leaseGrant: { id: 9n, ttl: 600n } });
      await at[0].put("b1=1", 9n);
      await assert.rejects(at[1].grant(9n), { code: "LEASE_EXISTS" });
      await at[0].revoke(9n);
      assert.equal(await at[1].get("b1"), undefined);
    }),
  );

  it(
    "needs only its own shards, and names the one that is unreachable",
    withClients(async ({ at, c0, c2, isolate, network }) => {
      const [own, shared, far] = [await at[1].grant(), await at[1].grant(), await at[2].grant()];
      await at[1].put("b2=1", shared);
      await at[1].put("d2=1", shared);
      network.cut((one) => one !== "id-c1");
      await at[1].put("b1=1", own);
      const unreachable = { code: "REPLICA_UNREACHABLE", message: /c2$/ };
      const asked = [{ id: far }, { id: own }];
      await assert.rejects(at[1].stream("/LeaseKeepAlive", asked), unreachable);
      assert.deepEqual(
        at[1].answers.map(({ id }) => id),
        [own],
      );
      await at[1].revoke(own);
      assert.equal(await at[1].renew(own), 0n);
      await assert.rejects(at[1].revoke(shared), unreachable);
      assert.equal((await at[1].get("b2")).lease, shared);
      isolate(c2);
      await assert.rejects(at[1].call("/LeaseLeases"), unreachable);
      isolate(c0);
      await at[2].revoke(shared);
    }),
  );

  it(
    "needs permission for its keys on every shard",
    withClients(async ({ c0, c2, sites }) => {
      await addUsers(c0);
      const root = clientOf(c2, { user: "root" });
      const id = await clientOf(c0, { user: "ann" }).grant();
      await clientOf(c2, { user: "ann" }).put("b1=1", id);
      await root.put("d1=1", id);
      for (const site of sites) {
        const ann = clientOf(site, { user: "ann" });
        for (const attempt of [
          () => ann.put("a1=1", id),
          () => ann.put("b2=1", id),
          () => ann.renew(id),
          () => ann.revoke(id),
          () => ann.call("/LeaseTimeToLive", { id, keys: true }),
          () => ann.call("/LeaseLeases"),
        ]) {
          await assert.rejects(attempt(), { code: "PERMISSION_DENIED" });
        }
        await assert.rejects(clientOf(site).call("/LeaseLeases"), {
          code: "USER_EMPTY",
        });
      }
      await root.put("d1=2");
      await clientOf(c2, { user: "ann" }).revoke(id);
    }),
  );

  it(
    "with more keys than are locked one by one lists and deletes them all",
    withClients(async ({ at, c1, c2, sleep }) => {
      const id = await at[0].grant();
      const length = sharedLeaseLimits.lockedKeysMax + 1;
      const puts = Array.from({ length }, (_, n) => ({ ...putOf(`b${n}=1`), lease: id }));
      await at[2].stream(
        "/Ingest",
        [{ client: 1n, sequence: 1n, puts }].map((one) => etcd.PackedBatch.from(one)),
      );
      await at[2].put("bz=kept");
      await at[2].put("d1=1", id);
      assert.equal(
        (await at[2].call("/LeaseTimeToLive", { id, keys: true })).keys.length,
        length + 1,
      );
      await at[1].revoke(id);
      await sleep(100);
      assert.deepEqual([deletionsAt(c1).length, deletionsAt(c2).length], [length, 1]);
    }),
  );

  it(
    "follows its keys when they move",
    withClients(async ({ at, c0, c1 }) => {
      const ids = [await at[0].grant(), await at[1].grant(), await at[2].grant()];
      for (const [n, id] of ids.entries()) await at[1].put(`b${n}=1`, id);
      const ended = await at[1].grant();
      await at[1].put("b9=1", ended);
      await at[1].revoke(ended);
      await move(c0, ["b", "c2"]);
      for (const [n, id] of ids.entries()) {
        const { keys } = await at[1].call("/LeaseTimeToLive", { id, keys: true });
        assert.deepEqual(namesOf(keys), [`b${n}`]);
        await at[0].revoke(id);
        assert.equal(await at[0].get(`b${n}`), undefined);
      }
      assert.equal(c1.backend.machine.leases.size, 0);
    }),
  );

  it(
    "cancels a move to a shard that has an older lease of the same id",
    withClients(async ({ at, c0, c1, c2 }) => {
      for (const { backend } of [c1, c2])
        await backend.propose({ leaseGrant: { id: 9n, ttl: 600n } });
      await at[1].put("b1=1", 9n);
      await assert.rejects(move(c0, ["b", "c2"]), /revoke one of the leases: 9/);
      await at[2].revoke(9n);
      await move(c0, ["b", "c2"]);
      assert.equal((await at[0].get("b1")).lease, 9n);
    }),
  );

  it(
    "that has expired waits for an unreachable shard, and holds up no other",
    withClients(async ({ at, c1, c2, isolate, network, sleep, until }) => {
      const { leases } = c1.backend.machine;
      const shared = async (name) => {
        const id = await at[1].grant();
        await at[1].put(`${name}${id}=1`, id);
        return id;
      };
      const expire = (id) => c1.backend.propose({ leaseRevoke: { id }, decidedAt: 1e9 });
      const length = sized({ short: 3, long: 2 * sharedLeaseLimits.revocationsMax + 1 });
      const stuck = await Promise.all(Array.from({ length }, () => shared("d")));
      const free = await shared("a");
      isolate(c2);
      await Promise.all(stuck.map((id) => expire(id)));
      await sleep(8_000);
      await expire(free);
      await sleep(1_000);
      assert.deepEqual([leases.get(free), leases.expired.size], [undefined, length]);
      network.heal();
      await until(() => leases.size + c2.backend.machine.leases.size === 0);
    }),
  );

  for (const isForced of [false, true]) {
    it(
      `goes to the root when its shard is ${isForced ? "lost" : "removed"}`,
      withClients(async ({ at, c0, c2, isolate, sleep }) => {
        const [id, keyless] = [await at[2].grant(), await at[2].grant()];
        await at[2].put("b1=1", id);
        if (isForced) isolate(c2);
        else await move(c0, ["d", "c0"]);
        await administer(c0, { action: "remove", shard: "c2", isForced });
        assert.equal(await at[1].renew(id), 600n);
        assert.equal(await at[1].renew(keyless), isForced ? 0n : 600n);
        await sleep(2 * sharedLeaseLimits.auditMs);
        assert.equal((await at[0].get("b1")).lease, id);
        await at[1].revoke(id);
        assert.equal(await at[0].get("b1"), undefined);
      }),
    );
  }

  it(
    "loses its keys, or finds them again, after its home was restored",
    withClients(async ({ at, c1, c2, until }) => {
      const [lost, kept] = [await at[1].grant(), await at[1].grant()];
      await at[1].put("d1=1", lost);
      await at[1].put("d2=1", kept);
      const { leases } = c1.backend.machine;
      leases.revoke(lost);
      leases.share(leases.get(kept), { guests: [] });
      await until(() => c2.backend.machine.leases.get(lost) === undefined);
      await until(() => leases.get(kept).sharing !== undefined);
      assert.deepEqual([await at[1].get("d1"), (await at[1].get("d2")).lease], [undefined, kept]);
    }),
  );
});
