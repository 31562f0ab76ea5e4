import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { memberIdOf, peerUrl } from "#cluster/machine";
import { loadMembership, membershipFileName, restoreState } from "#cluster/drivers";
import { ACluster, addressOf, get, put } from "../a-cluster.ts";

const idOf = (name: string) => BigInt(memberIdOf(name));
const codeAt = (cluster: ACluster, name: string) => cluster.member(name).outOfService?.code;

const linesOf = ({ logged }: ACluster, pattern: RegExp) =>
  logged.filter(({ node, level, message }) => pattern.test(`${node} ${level} ${message}`)).length;

const recorded = (cluster: ACluster) =>
  cluster
    .member("m0")
    .members()
    .find(({ id }) => id === idOf("m1"))?.peerUrls;
const at = (address: string) => [peerUrl({ node: "m1", address })];

class Members extends ACluster {
  async announce(name: string, listen = "127.0.0.1:2380") {
    await this.start(name);
    const peer = { listen, reachable: listen };
    this.member(name).announce({ name, clientUrls: [`http://${name}:2379`], peer });
  }

  async restart(name: string, how: { wipes?: boolean; listen?: string } = {}) {
    this.world.crash(name, "kill");
    if (how.wipes === true) this.world.wipe(name);
    await this.announce(name, how.listen);
    await this.sleep(3_000);
  }

  async restore(
    name: string,
    { backup, ...options }: { backup: Uint8Array[] } & Partial<Parameters<typeof restoreState>[0]>,
  ) {
    this.world.crash(name, "kill");
    this.world.wipe(name);
    const ports = this.world.boot(name);
    const member = { ...etcd.memberWire.empty(), id: idOf(name), peerUrls: [addressOf(name)] };
    const table = ports.table("cluster");
    const file = ReadableStream.from(backup);
    const restored = await restoreState({ ...ports, table, member, file, ...options });
    await table.close();
    await this.restart(name);
    return restored;
  }
}

/** Runs the work on a cluster whose members have announced themselves and hold one record. */
async function withCluster(size: number, work: (cluster: Members) => Promise<void>) {
  const cluster = new Members({ size });
  await cluster.world.finish(async () => {
    await Promise.all(cluster.names.map((name) => cluster.announce(name)));
    await put(cluster.member("m0"), ["colour", "red"]);
    await cluster.sleep(2_000);
    await work(cluster);
  });
  assert.deepEqual(cluster.failures, []);
}

async function backupOf(cluster: ACluster, name: string) {
  const pieces: Uint8Array[] = [];
  for await (const piece of cluster.member(name).snapshot()) pieces.push(piece);
  return pieces;
}

/** As if the home were of an earlier release, or set up again with the same node key. */
function forgetMembership(cluster: ACluster, name: string) {
  const other = bytesFromText('{"member_id":"1"}');
  return cluster.machines.homeOf(name).replace(membershipFileName, other);
}

describe("a member that has lost its data", () => {
  it("MEMBER_DATA_LOST: founds no second cluster, alone or as the founder of a grown one", () =>
    withCluster(1, async (cluster) => {
      await cluster.restart("m0", { wipes: true });
      assert.equal(await put(cluster.member("m0"), ["colour", "blue"]), "MEMBER_DATA_LOST");
      await assert.rejects(get(cluster.member("m0"), "colour"), /only member.*--new-cluster/);
    }));

  it("votes for no member that lacks a write which it had acknowledged", () =>
    withCluster(3, async (cluster) => {
      cluster.world.crash("m2", "kill");
      await cluster.sleep(5_000);
      await put(cluster.member("m0"), ["colour", "green"]);
      cluster.world.crash("m0", "kill");
      await cluster.restart("m1", { wipes: true });
      await cluster.restart("m2");
      await assert.rejects(get(cluster.member("m2"), "colour"), { code: "TIMEOUT" });
      await cluster.restart("m0");
      assert.equal(await get(cluster.member("m2"), "colour"), "green");
      assert.equal(codeAt(cluster, "m1"), "MEMBER_DATA_LOST");
    }));

  it("rejoins once it is removed and added again, each time", () =>
    withCluster(3, async (cluster) => {
      for (const isLearner of [false, true]) {
        await cluster.restart("m1", { wipes: true });
        assert.match(cluster.member("m1").outOfService?.message ?? "", /member remove m1/);
        const other = cluster.member("m0");
        await other.changeMembers({ kind: "remove", id: idOf("m1") });
        await other.changeMembers({ kind: "add", peerUrls: [addressOf("m1")], isLearner });
        await cluster.sleep(3_000);
        assert.equal(await get(cluster.member("m1"), "colour"), "red");
      }
    }));

  it("logs the loss once, with or without peers to tell it", async () => {
    for (const [size, stopped] of [
      [1, []],
      [3, []],
      [3, ["m1", "m2"]],
    ]) {
      await withCluster(size, async (cluster) => {
        for (const name of stopped) cluster.world.crash(name, "kill");
        await cluster.restart("m0", { wipes: true });
        await cluster.sleep(10_000);
        assert.equal(linesOf(cluster, /^m0 error .*lost its data/), 1);
      });
    }
  });

  it("logs a state transfer and no loss if it starts after it was added again", () =>
    withCluster(3, async (cluster) => {
      cluster.world.crash("m1", "kill");
      await cluster.sleep(5_000);
      const other = cluster.member("m0");
      await other.changeMembers({ kind: "remove", id: idOf("m1") });
      await other.changeMembers({ kind: "add", peerUrls: [addressOf("m1")], isLearner: true });
      await cluster.restart("m1", { wipes: true });
      await cluster.sleep(10_000);
      assert.equal(await get(cluster.member("m1"), "colour"), "red");
      assert.equal(linesOf(cluster, /^m1 error/), 0);
      assert.equal(linesOf(cluster, /^m1 info receiving a state transfer/), 1);
    }));

  it("learns of the loss from the others where its config directory is new too", () =>
    withCluster(3, async (cluster) => {
      cluster.world.crash("m1", "kill");
      await forgetMembership(cluster, "m1");
      await cluster.restart("m1", { wipes: true });
      assert.equal(codeAt(cluster, "m1"), "MEMBER_DATA_LOST");
    }));

  it("takes another cluster id if it was alone and its config directory is new too", () =>
    withCluster(1, async (cluster) => {
      const { clusterId } = cluster.member("m0").header();
      await forgetMembership(cluster, "m0");
      await cluster.restart("m0", { wipes: true });
      assert.notEqual(cluster.member("m0").header().clusterId, clusterId);
    }));

  it("is protected from its first start if the home has no membership file", () =>
    withCluster(1, async (cluster) => {
      await forgetMembership(cluster, "m0");
      await cluster.restart("m0");
      assert.equal(await get(cluster.member("m0"), "colour"), "red");
      await cluster.restart("m0", { wipes: true });
      assert.equal(codeAt(cluster, "m0"), "MEMBER_DATA_LOST");
    }));

  it("is fenced where only its log is gone", () =>
    withCluster(3, async (cluster) => {
      await cluster.member("m1").stop();
      const { disk } = cluster.world.boot("m1");
      for (const file of await disk.list("raft")) await disk.remove(`raft/${file}`);
      await cluster.restart("m1");
      assert.match(cluster.member("m1").outOfService?.message ?? "", /its log lacks/);
    }));

  it("is fenced where an old copy of its data is put back", () =>
    withCluster(3, async (cluster) => {
      const home = cluster.machines.homeOf("m1");
      const text = new TextDecoder().decode(await home.read(membershipFileName));
      cluster.world.crash("m1", "kill");
      await home.replace(
        membershipFileName,
        bytesFromText(text.replace(/"index": \d+/, '"index": 99')),
      );
      await cluster.restart("m1");
      assert.match(cluster.member("m1").outOfService?.message ?? "", /its log lacks/);
    }));

  it("reads its file with a byte-order mark and Windows line ends, and heeds a damaged one", () =>
    withCluster(1, async (cluster) => {
      const home = cluster.machines.homeOf("m0");
      const clean = await loadMembership(home, memberIdOf("m0"));
      const text = new TextDecoder().decode(await home.read(membershipFileName));
      const marked = [
        Uint8Array.of(0xef, 0xbb, 0xbf),
        bytesFromText(text.replaceAll("\n", "\r\n")),
      ];
      await home.replace(membershipFileName, concatBytes(marked));
      assert.deepEqual(await loadMembership(home, memberIdOf("m0")), clean);
      for (const damaged of ["", "null", "[]", "{", text.replace(/"index": \d+/, '"index": -1')]) {
        await home.replace(membershipFileName, bytesFromText(damaged));
        await cluster.restart("m0", { wipes: true });
        assert.equal(codeAt(cluster, "m0"), "MEMBER_DATA_LOST");
      }
    }));

  it("MEMBER_JOINING: a new node serves nothing before it has the cluster's users", () =>
    withCluster(1, async (cluster) => {
      await cluster.announce("new");
      assert.equal(await put(cluster.member("new"), ["colour", "blue"]), "MEMBER_JOINING");
    }));
});

describe("members from before a restore", () => {
  it("MEMBER_SUPERSEDED: are fenced although they are a majority, and stay so", () =>
    withCluster(3, async (cluster) => {
      await cluster.restore("m0", { backup: await backupOf(cluster, "m0") });
      cluster.world.crash("m0", "kill");
      for (const name of ["m1", "m2"]) await cluster.restart(name);
      assert.equal(await put(cluster.member("m1"), ["colour", "blue"]), "MEMBER_SUPERSEDED");
      await assert.rejects(get(cluster.member("m2"), "colour"), /pyralogd cluster reset/);
    }));

  it("notify each other that they are superseded", () =>
    withCluster(3, async (cluster) => {
      cluster.world.crash("m2", "kill");
      await cluster.restore("m0", { backup: await backupOf(cluster, "m0") });
      cluster.world.crash("m0", "kill");
      await cluster.restart("m2");
      assert.equal(codeAt(cluster, "m2"), "MEMBER_SUPERSEDED");
    }));

  it("include an earlier restore of the same backup", () =>
    withCluster(3, async (cluster) => {
      const backup = await backupOf(cluster, "m0");
      for (const name of ["m0", "m1"]) await cluster.restore(name, { backup });
      const codes = cluster.names.map((name) => codeAt(cluster, name));
      assert.deepEqual(codes, ["MEMBER_SUPERSEDED", undefined, "MEMBER_SUPERSEDED"]);
    }));

  it("go on beside a copy, which has another id", () =>
    withCluster(3, async (cluster) => {
      const backup = await backupOf(cluster, "m0");
      assert.equal((await cluster.restore("stranger", { backup })).unfenced.length, 3);
      await cluster.restore("m0", { backup, fence: false });
      assert.equal(await get(cluster.member("m1"), "colour"), "red");
      const ids = ["m0", "m1", "stranger"].map((name) => cluster.member(name).header().clusterId);
      assert.equal(new Set(ids).size, 3);
    }));

  it("go on beside a copy on a removed member, whether or not that knew of its removal", () =>
    withCluster(3, async (cluster) => {
      const unaware = await loadMembership(cluster.machines.homeOf("m2"), memberIdOf("m2"));
      assert.ok(unaware !== undefined);
      const older = await backupOf(cluster, "m0");
      cluster.world.crash("m2", "kill");
      await cluster.sleep(5_000);
      await cluster.member("m0").changeMembers({ kind: "remove", id: idOf("m2") });
      await put(cluster.member("m0"), ["colour", "green"]);
      const backup = await backupOf(cluster, "m0");
      const aware = { ...unaware, peerUrls: ["m0", "m1"].map(addressOf), revision: 1_000 };
      const supersedesCluster = async (
        name: string,
        options: Partial<Parameters<Members["restore"]>[1]>,
      ) => {
        await cluster.restore(name, { backup, ...options });
        const { origins } = cluster.member(name).standing.lineage;
        return origins.some(({ clusterId }) => clusterId === unaware.clusterId);
      };
      assert.equal(await supersedesCluster("m2", { replaced: [unaware] }), false);
      assert.equal(await supersedesCluster("m2", { replaced: [aware] }), false);
      assert.equal(await supersedesCluster("m2", { replaced: [aware], fence: true }), true);
      const addedSince = { ...aware, peerUrls: ["m0", "m1", "m3"].map(addressOf) };
      assert.equal(await supersedesCluster("m3", { replaced: [addedSince], backup: older }), true);
    }));
});

describe("revisions after a restore", () => {
  const range = { ...etcd.rangeRequestWire.empty(), key: bytesFromText("colour") };
  const watchFrom = (cluster: ACluster, revision: number) => {
    const request = {
      ...etcd.watchCreateRequestWire.empty(),
      key: range.key,
      startRevision: BigInt(revision),
    };
    return cluster
      .member("m0")
      .machine.watch(request, () => undefined)
      .take(1_000);
  };
  const readAt = (cluster: ACluster, revision: number) => {
    const answer = cluster.member("m0").machine.range({ ...range, revision: BigInt(revision) });
    return answer.kind === "ok" ? answer.value.count : answer.error.code;
  };

  it("rise over repeated restores of one backup, and the dropped ones count as compacted", () =>
    withCluster(1, async (cluster) => {
      const [backup, saved] = [
        await backupOf(cluster, "m0"),
        cluster.member("m0").machine.revision,
      ];
      for (let times = 0; times < 3; times++) {
        await put(cluster.member("m0"), ["colour", "dropped"]);
        const seen = cluster.member("m0").machine.revision;
        const { revision } = await cluster.restore("m0", { backup });
        assert.ok(revision > seen);
        await put(cluster.member("m0"), ["colour", "new"]);
        assert.deepEqual(watchFrom(cluster, seen + 1), {
          kind: "compacted",
          compactRevision: revision,
        });
        assert.equal(watchFrom(cluster, revision)?.kind, "events");
        assert.deepEqual(
          [seen, saved].map((one) => readAt(cluster, one)),
          ["REVISION_COMPACTED", 1n],
        );
      }
    }));

  it("stay above what the home knows when the clock is behind, and skip more when asked", () =>
    withCluster(1, async (cluster) => {
      const backup = await backupOf(cluster, "m0");
      const known = { lineage: { origins: [], restoredMs: 0 }, peerUrls: [], revision: 2 ** 52 };
      const asked = { backup, replaced: [known], bumpRevision: 7, markCompacted: true };
      assert.equal((await cluster.restore("m0", asked)).revision, 2 ** 52 + 2 ** 32 + 7);
      assert.equal(readAt(cluster, 2), "REVISION_COMPACTED");
      assert.equal(await get(cluster.member("m0"), "colour"), "red");
    }));
});

describe("a member's address", () => {
  it("follows its listen address at a restart, but an operator's update stands", () =>
    withCluster(3, async (cluster) => {
      await cluster.restart("m1", { listen: "10.0.0.1:2390" });
      assert.deepEqual(recorded(cluster), at("10.0.0.1:2390"));
      await cluster
        .member("m0")
        .changeMembers({ kind: "update", id: idOf("m1"), peerUrls: at("db:1") });
      await cluster.restart("m1", { listen: "10.0.0.1:2390" });
      assert.deepEqual(recorded(cluster), at("db:1"));
    }));

  it("MEMBER_URLS_INVALID: is never a wildcard", () =>
    withCluster(3, async (cluster) => {
      for (const peerUrls of [at("0.0.0.0:2380"), at("[::]:2380")]) {
        const answer = await cluster
          .member("m0")
          .changeMembers({ kind: "update", id: idOf("m1"), peerUrls });
        assert.equal(answer.kind === "refused" && answer.error.code, "MEMBER_URLS_INVALID");
      }
    }));
});
