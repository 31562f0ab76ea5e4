import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  aGrantOf,
  aHeight,
  anOutcome,
  aPart,
} from "../../cluster/machine/cross-cluster/a-height.ts";
import {
  activePassive,
  eventsOf,
  federated,
  keyOf,
  modIs,
  putOf,
  puts,
  recordOf,
  remote,
} from "./a-federation.ts";

const passive = [activePassive, activePassive];
const sharded = [remote, remote];

describe("an active-passive prefix", () => {
  it(
    "is copied from its home, with the end of a lease",
    federated(async ({ c0, c1, share, settled }) => {
      await c0.put("old=1");
      await c0.put("/other=1");
      await share(passive);
      await c0.backend.propose({ leaseGrant: { id: 7n, ttl: 600n } });
      await c0.putWith({ ...putOf("leased=1"), lease: 7n });
      await settled();
      assert.deepEqual(await c1.records(), ["leased=1", "old=1"]);
      assert.equal((await c1.range({ key: keyOf("/other") })).count, 0n);
      await c0.backend.propose({ leaseRevoke: { id: 7n } });
      await settled();
      assert.deepEqual(await c1.records(), ["old=1"]);
      assert.deepEqual([c0.status?.role, c1.status?.role], ["home", "passive"]);
    }),
  );

  it(
    "answers a forwarded write once it is readable, with local revisions",
    federated(async ({ c0, c1, share }) => {
      await share(passive);
      for (let at = 0; at < 5; at++) await c0.put("/local=1");
      const { header } = await c1.put("k=1");
      const first = await c1.get("k");
      assert.deepEqual([header?.revision, first.modRevision], [2n, 2n]);
      assert.deepEqual((await c1.putWith({ ...putOf("k=2"), prevKv: true })).prevKv, first);
      assert.equal((await c1.delete("k")).deleted, 1n);
      assert.deepEqual(await c1.records(), []);
    }),
  );

  it(
    "translates a compare of a local revision, and sees a write that has not arrived",
    federated(async ({ c0, c1, share }) => {
      await share(passive);
      await c0.put("/local=1");
      await c1.put("k=1");
      const failure = [
        {
          ...etcd.requestOpWire.empty(),
          requestRange: { ...etcd.rangeRequestWire.empty(), key: keyOf("k") },
        },
      ];
      const swap = (revision: bigint): Promise<etcd.TxnResponse> =>
        c1.txn({ compare: [modIs("k", revision)], success: puts("k=swapped"), failure });
      assert.equal((await swap((await c0.get("k")).modRevision)).succeeded, false);
      const { modRevision } = await c1.get("k");
      await c0.put("k=2");
      const lost = await swap(modRevision);
      const current = lost.responses[0]?.responseRange?.kvs[0];
      assert.deepEqual([lost.succeeded, current && recordOf(current)], [false, "k=2"]);
      assert.equal((await swap(current?.modRevision ?? 0n)).succeeded, true);
      const created = { ...modIs("k", 0n), target: etcd.compareTarget.create, createRevision: 2n };
      await assert.rejects(c1.txn({ compare: [created], success: puts("k=3") }), {
        code: "REPLICA_REVISION",
      });
    }),
  );

  it(
    "applies a write once whose answer was lost",
    federated(async ({ c0, c1, share }) => {
      await share(passive);
      c1.losesAnswer = true;
      const { succeeded } = await c1.txn({ compare: [modIs("k", 0n)], success: puts("k=1") });
      assert.deepEqual([c1.losesAnswer, succeeded, (await c0.get("k")).version], [false, true, 1n]);
    }),
  );

  it(
    "serves stale reads without its home, and refuses writes",
    federated(async ({ c0, c1, share, isolate, sleep }) => {
      await c0.put("k=1");
      await share(passive);
      const inFlight = c1.put("k=2");
      await sleep(15);
      isolate(c0);
      await assert.rejects(inFlight, { code: "REPLICA_IN_DOUBT" });
      await assert.rejects(c1.put("k=3"), { code: "REPLICA_UNREACHABLE" });
      assert.deepEqual(await c1.records(), ["k=1"]);
    }),
  );

  it(
    "refuses leases, bulk writes and a write that spans homes",
    federated(async ({ c1, share }) => {
      await share(passive);
      await assert.rejects(c1.putWith({ ...putOf("k=1"), lease: 7n }), { code: "REPLICA_LEASE" });
      await assert.rejects(c1.txn({ success: puts("k=1", "/local=1") }), {
        code: "REPLICA_SPANS_HOMES",
        message: /\/p\/ is served by c0/,
      });
      const bulkBatch = { client: 1n, sequence: 1n, puts: [putOf("k=1")] };
      const answer = await c1.replicator.propose({ bulkBatch });
      assert.equal(answer.kind === "refused" && answer.error.code, "REPLICA_NOT_HOME");
    }),
  );

  it(
    "lets only its home lock keys, and makes forwarded writes wait for them",
    federated(async ({ c0, c1, share, sleep, settled }) => {
      await share(passive);
      const parts = [aPart(1, { success: puts("k=across") })];
      for (const { backend } of [c0, c1]) {
        await backend.propose(aGrantOf(""));
        await backend.propose(aHeight(1, { parts }));
      }
      assert.equal(c1.backend.machine.across.waiting()[0]?.reason, "replica");
      const heard = c1.watch();
      const waiting = c1.put("k=forwarded");
      await sleep(1_000);
      await c0.backend.propose(aHeight(2, { outcomes: [anOutcome(1, true)] }));
      await waiting;
      await settled();
      assert.deepEqual(eventsOf(heard), ["k=across@2", "k=forwarded@3"]);
    }),
  );

  it(
    "stops at the quota of each cluster, and goes on when it is raised",
    federated(async ({ c0, c1, share, until, settled }) => {
      await share(passive, { quotaBytes: 1_000 });
      const large = `k=${"v".repeat(2_000)}`;
      await assert.rejects(c1.put(large), { code: "REPLICA_QUOTA" });
      await c0.put(large);
      await until(() => /quota/.test(c1.status?.peers[0]?.detail ?? ""));
      await assert.rejects(c1.delete("other"), { code: "REPLICA_LAGGING" });
      await c1.add({ mode: activePassive, quotaBytes: 10_000 });
      await settled();
      assert.deepEqual(await c1.records(), [large]);
    }),
  );
});

const user = (name: string) => ({
  authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name },
});

describe("a remote prefix", () => {
  it(
    "is read, written and watched at its home, with the home's revisions",
    federated(async ({ c0, c1, share, until, isolate, settled }) => {
      await c0.put("old=1");
      await share(sharded);
      const heard = c1.watch();
      await until(() => heard.length > 0);
      assert.equal(heard[0]?.header?.revision, 2n);
      assert.equal((await c1.put("k=1")).header?.revision, 3n);
      assert.equal(
        (await c1.txn({ compare: [modIs("k", 3n)], success: puts("k=2") })).succeeded,
        true,
      );
      assert.equal((await c1.txn({ compare: [modIs("k", 4n)] })).succeeded, true);
      assert.deepEqual(await c1.records(), ["k=2", "old=1"]);
      isolate(c0);
      await c0.put("k=3");
      await assert.rejects(c1.records(), { code: "REPLICA_UNREACHABLE" });
      await settled();
      assert.deepEqual(eventsOf(heard), ["k=1@3", "k=2@4", "k=3@5"]);
      assert.equal(c1.backend.machine.sizeBytes, 0);
      assert.equal(c0.backend.machine.replicas.log.position, 1);
    }),
  );

  it(
    "refuses a read and a watch that span homes",
    federated(async ({ c1, share, until }) => {
      await share(sharded);
      const all = { key: bytesFromText("/"), rangeEnd: bytesFromText("0") };
      await assert.rejects(c1.range(all), { code: "REPLICA_SPANS_HOMES" });
      const heard = c1.watch(all);
      await until(() => heard.length > 0);
      assert.match(heard[0]?.cancelReason ?? "", /spans several homes/);
    }),
  );

  it(
    "is closed to a cluster that the home has not named",
    federated(async ({ c2, share }) => {
      await share(sharded);
      await c2.add({ mode: remote, home: "c0" });
      await assert.rejects(c2.records(), { code: "REPLICA_NOT_SHARED" });
      await assert.rejects(c2.put("k=1"), { code: "REPLICA_NOT_SHARED" });
    }),
  );

  it(
    "checks the local user's permissions before it forwards",
    federated(async ({ c0, c1, share, until }) => {
      await c0.put("k=1");
      await share(sharded);
      const perm = {
        permType: etcd.permissionType.read,
        key: keyOf("k"),
        rangeEnd: new Uint8Array(),
      };
      for (const request of [
        user("root"),
        user("reader"),
        { authRoleAdd: { name: "root" } },
        { authRoleAdd: { name: "reads" } },
        { authRoleGrantPermission: { name: "reads", perm } },
        { authUserGrantRole: { user: "root", role: "root" } },
        { authUserGrantRole: { user: "reader", role: "reads" } },
        { authEnable: {} },
      ]) {
        assert.equal((await c1.backend.propose(request)).kind, "ok");
      }
      c1.user = "reader";
      assert.equal(recordOf(await c1.get("k")), "k=1");
      const key = keyOf("k");
      const denied = [c1.put("k=2"), c1.records(), c1.increment({ key }), c1.conflicts()];
      const administered = [c1.add(), c1.list(), c1.remove(), c1.promote()];
      for (const result of await Promise.allSettled([...denied, ...administered])) {
        assert.match(
          result.status === "rejected" ? String(result.reason) : "",
          /permission denied/,
        );
      }
      const heard = c1.watch();
      await until(() => heard.length > 0);
      assert.match(heard[0]?.cancelReason ?? "", /permission denied/);
      c1.user = "root";
      await c1.put("k=2");
      assert.deepEqual(await c0.records(), ["k=2"]);
    }),
  );
});
