import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkTxnRequest, tableKeyBytesMax } from "#cluster/mvcc";
import { memberIdOf } from "#cluster/machine";
import type { ClusterMember } from "#cluster/drivers";
import { aCompare, aDelete, aPut, aRange, aTxn, Cluster, txnInside } from "../mvcc/a-cluster.ts";
import { ACluster, get, put } from "./a-cluster.ts";

type Request = Partial<etcd.InternalRaftRequest>;

const account = new Uint8Array(20);

/** Each request that stores a name; the prefix's bytes double in the table's key. */
function namingRequests(bytes: number): readonly Request[] {
  const name = "n".repeat(bytes);
  const grant = { account, prefix: new Uint8Array(bytes).fill(0xfe), isReadOnly: false };
  return [
    { authRoleAdd: { name } },
    { authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name } },
    { changeGrant: { grant, isRevoked: false } },
  ];
}

async function codeOf(member: ClusterMember, request: Request): Promise<string> {
  const answer = await member.propose(request);
  return answer.kind === "ok" ? "ok" : answer.error.code;
}

async function inCluster(size: number, work: (cluster: ACluster) => Promise<void>): Promise<void> {
  const cluster = new ACluster({ size });
  await cluster.world.finish(async () => {
    await cluster.startAll();
    await put(cluster.member("m0"), ["first", "finds the leader"]);
    await work(cluster);
    await put(cluster.member("m0"), ["last", "written"]);
    for (const member of cluster.members.values())
      assert.equal(await get(member, "last"), "written");
  });
  assert.deepEqual(cluster.failures, []);
}

describe("a request that could stop a member", () => {
  it("is refused before the log if a name in it exceeds 4096 bytes", () =>
    inCluster(1, async (cluster) => {
      const member = cluster.member("m0");
      for (const request of namingRequests(4096)) assert.equal(await codeOf(member, request), "ok");
      const { raftIndex } = member.status();
      for (const request of namingRequests(4097)) {
        assert.equal(await codeOf(member, request), "NAME_TOO_LONG");
      }
      await assert.rejects(member.partitions.split(new Uint8Array(4097)), {
        code: "NAME_TOO_LONG",
      });
      const peerUrls = [`tcp://m1@${"h".repeat(4096)}:1`];
      const added = await member.changeMembers({ kind: "add", peerUrls, isLearner: true });
      assert.equal(added.kind === "refused" && added.error.code, "NAME_TOO_LONG");
      assert.equal(member.status().raftIndex, raftIndex);
    }));

  it("is saved, loaded and removed if an older release logged such a name", () => {
    const cluster = new Cluster();
    const name = "n".repeat(5000);
    for (const request of namingRequests(5000)) cluster.tell(request);
    cluster.save();
    assert.ok(cluster.entries().every(([key]) => key.length <= tableKeyBytesMax));
    cluster.restart();
    assert.equal(cluster.tell({ authRoleAdd: { name } }), "ROLE_EXISTS");
    assert.equal(cluster.machine.across.grants.list()[0]?.prefix.length, 5000);
    cluster.do("auth", { authRoleDelete: { role: name } });
    cluster.save();
    cluster.restart();
    assert.equal(cluster.tell({ authRoleGet: { role: name } }), "ROLE_NOT_FOUND");
    cluster.do("auth", { authUserGet: { name } });
  });

  it("is refused if it makes a role too large for one table entry", () => {
    const cluster = new Cluster();
    cluster.do("auth", { authRoleAdd: { name: "role" } });
    const refusals = [1, 2, 3].map((byte) => {
      const perm = { ...etcd.permissionWire.empty(), key: new Uint8Array(1_500_000).fill(byte) };
      return cluster.tell({ authRoleGrantPermission: { name: "role", perm } });
    });
    assert.deepEqual(
      refusals.filter((one) => typeof one === "string"),
      ["AUTH_RECORD_TOO_LARGE"],
    );
  });

  it("is applied if it is nested as deeply as a client can send it", () =>
    inCluster(1, async (cluster) => {
      let { txn } = aTxn({ compare: [aCompare("key", {})] });
      for (let depth = 1; depth < 32; depth++) ({ txn } = aTxn({ success: [txnInside(txn)] }));
      txn = etcd.txnRequestWire.decode(etcd.txnRequestWire.encode(txn));
      assert.equal(await codeOf(cluster.member("m0"), { txn }), "ok");
    }));

  it("is refused if one operation hides a write behind a read", () => {
    const both = { requestRange: aRange("a"), requestPut: aPut("b=1").put };
    const { txn } = aTxn({ success: [{ ...etcd.requestOpWire.empty(), ...both }] });
    assert.equal(checkTxnRequest(txn)?.code, "OPERATION_AMBIGUOUS");
  });

  it("is refused if it removes the last voter", () =>
    inCluster(1, async (cluster) => {
      const id = BigInt(memberIdOf("m0"));
      const answer = await cluster.member("m0").changeMembers({ kind: "remove", id });
      assert.equal(answer.kind === "refused" && answer.error.code, "MEMBERS_STARTED_TOO_FEW");
    }));

  it("is refused by any member if it names a member id beyond 2^53", () =>
    inCluster(3, async (cluster) => {
      const id = 2n ** 63n;
      for (const member of cluster.members.values()) {
        const answer = await member.changeMembers({ kind: "promote", id });
        assert.equal(answer.kind === "refused" && answer.error.code, "MEMBER_NOT_FOUND");
        await assert.rejects(member.moveLeader(id), { code: "TRANSFEREE_BAD" });
      }
    }));
});

describe("a deletion that pauses", () => {
  it("is saved whole, and followed by the writes behind it, on every member", () =>
    inCluster(3, async (cluster) => {
      const member = cluster.member("m0");
      for (const sequence of [1n, 2n, 3n]) {
        const puts = Array.from({ length: 4000 }, (_, at) => aPut(`k/${sequence}/${at}`).put);
        await member.propose({ bulkBatch: { client: 1n, sequence, puts } });
      }
      const before = put(member, ["before", "answered meanwhile"]);
      const deleted = member.propose(aDelete(["k/", "k0"]));
      const written = put(member, ["k/1/1", "again"]);
      await before;
      assert.ok(member.machine.appliedIndex > member.status().raftAppliedIndex, "it pauses");
      await Promise.all([member.defragment(), deleted, written]);
      for (const other of cluster.members.values()) {
        assert.deepEqual(
          [await get(other, "k/1/1"), await get(other, "k/3/9")],
          ["again", undefined],
        );
      }
    }));
});

describe("a lease id that is granted again", () => {
  const id = 7n;
  const leased = { put: { ...etcd.putRequestWire.empty(), key: bytesFromText("key"), lease: id } };

  it("has its own time", () =>
    inCluster(3, async (cluster) => {
      const member = cluster.member("m1");
      await member.propose({ leaseGrant: { id, ttl: 3n } });
      await cluster.sleep(1_200);
      await member.propose({ leaseRevoke: { id } });
      await member.propose({ leaseGrant: { id, ttl: 600n } });
      await member.propose(leased);
      await cluster.sleep(4_000);
      assert.equal(await get(member, "key"), "");
      assert.ok((await member.timeToLive(id)).ttl > 590n);
    }));

  for (const again of [60n, 600n]) {
    it(`for ${again} s is not mixed with the earlier lease by a concurrent TimeToLive`, () =>
      inCluster(3, async (cluster) => {
        const member = cluster.member("m1");
        await member.propose({ leaseGrant: { id, ttl: 600n } });
        const asked = [];
        const askOften = async () => {
          for (let count = 0; count < 300; count++) {
            for (const each of cluster.members.values()) asked.push(each.timeToLive(id));
            await cluster.sleep(5);
          }
        };
        const grantAgain = async () => {
          await cluster.sleep(500);
          await member.propose({ leaseRevoke: { id } });
          await member.propose({ leaseGrant: { id, ttl: again } });
        };
        await Promise.all([askOften(), grantAgain()]);
        const answers = await Promise.all(asked);
        assert.deepEqual([answers[0].granted, answers.at(-1).granted], [600n, again]);
        for (const { ttl, granted } of answers) {
          assert.ok(ttl <= granted && ttl > granted - 10n, `${ttl} s left of ${granted}`);
        }
      }));
  }

  it("is spared by the expiry and checkpoint of the earlier lease, also after a restart", () => {
    const cluster = new Cluster();
    cluster.tell({ leaseGrant: { id, ttl: 3n } });
    const decidedAt = cluster.machine.appliedIndex;
    cluster.tell({ leaseRevoke: { id } });
    cluster.tell({ leaseGrant: { id, ttl: 600n } });
    cluster.save();
    cluster.restart();
    cluster.tell({ leaseCheckpoint: { checkpoints: [{ id, remainingTtl: 1n }] }, decidedAt });
    assert.equal(cluster.tell({ leaseRevoke: { id }, decidedAt }), "LEASE_NOT_FOUND");
    assert.equal(cluster.machine.leases.get(id)?.remainingTtl, 0);
    cluster.do("leaseRevoke", { leaseRevoke: { id }, decidedAt: cluster.machine.appliedIndex });
  });
});
