import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { memberIdOf } from "#cluster/machine";
import { ACluster, get, put } from "../a-cluster.ts";

/** The shortest election timeout is a second, and a lost read is repeated after half of one. */
const waitMsMax = 400;

function forAnyCluster(work, sizes = [3, 5]) {
  const property = fc.asyncProperty(fc.nat(), fc.constantFrom(...sizes), async (seed, size) => {
    const cluster = new ACluster({ seed, size });
    cluster.world.network.rules.latencyMsMax = 5;
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await put(cluster.member("m0"), ["colour", "red"]);
      await cluster.sleep(2_000 + (seed % 1_000));
      const id = cluster.member("m0").status().leader;
      const leader = cluster.names.find((name) => BigInt(memberIdOf(name)) === id);
      const others = cluster.names.filter((name) => name !== leader);
      await work({ cluster, leader, id, others, member: cluster.member(others[0]) });
    });
    assert.deepEqual(cluster.failures, []);
  });
  return fc.assert(property, { numRuns: 20 });
}

/** A put that went to the old leader fails, and a client sends it again. */
async function putRetried(member, key) {
  const first = await put(member, [key, "1"]);
  const answer = first === "TIMEOUT_LEADER_FAILED" ? await put(member, [key, "1"]) : first;
  assert.equal(answer.kind, "put");
}

const departures = {
  "is stopped": ({ cluster, leader }) => cluster.member(leader).stop(),
  "is killed": ({ cluster, leader }) => cluster.world.crash(leader, "kill"),
  "is removed": ({ member, id }) => member.changeMembers({ kind: "remove", id }),
  "removes itself": ({ cluster, leader, id }) =>
    cluster.member(leader).changeMembers({ kind: "remove", id }),
};

describe("a cluster", () => {
  for (const [name, depart] of Object.entries(departures)) {
    it(`serves well within an election timeout when its leader ${name}`, () =>
      forAnyCluster(async (given) => {
        const { cluster, member, id } = given;
        await depart(given);
        const startMs = cluster.world.nowMs;
        const [value] = await Promise.all([get(member, "colour"), putRetried(member, "a")]);
        assert.equal(value, "red");
        assert.notEqual(member.status().leader, id);
        assert.ok(cluster.world.nowMs - startMs < waitMsMax);
      }));
  }

  it("replaces the leader of each partition as quickly", () =>
    forAnyCluster(async ({ cluster, leader, id, member }) => {
      assert.equal((await member.partitions.split(bytesFromText("m"))).leader, id);
      await cluster.member(leader).stop();
      await cluster.sleep(waitMsMax);
      for (const partition of member.partitions.list()) {
        assert.ok(![0n, id].includes(partition.leader));
      }
      await putRetried(member, "z");
    }));

  it("fails a renewal at once that was forwarded to a leader that died", () =>
    forAnyCluster(async ({ cluster, leader, member }) => {
      const startMs = cluster.world.nowMs;
      cluster.world.crash(leader, "kill");
      await assert.rejects(member.keepAlive(7n), { code: "TIMEOUT" });
      assert.ok(cluster.world.nowMs - startMs < waitMsMax);
    }));

  it("keeps its leader and term when a minority loses its connections to the leader", () =>
    forAnyCluster(async ({ cluster, leader, id, others, member }) => {
      const { network } = cluster.world;
      const { raftTerm } = member.header();
      network.rules.silenceMs = 1;
      for (const name of others.slice(0, others.length / 2)) network.cut(leader, name);
      await cluster.sleep(waitMsMax);
      assert.equal(member.status().leader, 0n);
      network.healAll();
      await cluster.sleep(3_000);
      assert.deepEqual([member.status().leader, member.header().raftTerm], [id, raftTerm]);
    }));
});

describe("a leader that does not know of its successor", () => {
  for (const call of ["keepAlive", "timeToLive"]) {
    it(`LEADER_CHANGED: does not answer ${call} from its own clock`, () =>
      forAnyCluster(async ({ cluster, leader, others, member }) => {
        const { network } = cluster.world;
        await member.propose({ leaseGrant: { id: 7n, ttl: 5n } });
        Object.assign(network.rules, { silenceMs: 1, redialMs: 50 });
        for (const name of others) network.cut(leader, name);
        await cluster.sleep(waitMsMax);
        network.healAll();
        await assert.rejects(cluster.member(leader)[call](7n), { code: "LEADER_CHANGED" });
      }));
  }

  it("does not confirm a read with the late responses to a repeated one", () =>
    forAnyCluster(
      async ({ cluster, leader, id, others }) => {
        const { network } = cluster.world;
        const [reader, writer, ...late] = others;
        for (const name of [writer, ...late]) network.cut(name, leader);
        const repeated = get(cluster.member(reader), "colour");
        await cluster.sleep(30);
        network.cut(reader, leader);
        for (const name of others) network.cut(leader, name);
        await cluster.sleep(650);
        // The first request is confirmed while its repetition and two responses are delayed.
        network.heal(writer, leader);
        await cluster.sleep(150);
        network.cut(writer, leader);
        while ([0n, id].includes(cluster.member(writer).status().leader)) await cluster.sleep(5);
        await putRetried(cluster.member(writer), "colour");
        const reading = get(cluster.member(leader), "colour");
        await cluster.sleep(1);
        network.heal(reader, leader);
        await cluster.sleep(110);
        for (const name of late) network.heal(name, leader);
        await cluster.sleep(300);
        network.healAll();
        assert.equal(await reading, "1");
        await repeated;
      },
      [5],
    ));
});
