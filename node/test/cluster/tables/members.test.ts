import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { restoreState } from "#cluster/drivers";
import { memberIdOf } from "#cluster/machine";
import { ACluster, addressOf, put } from "../drivers/a-cluster.ts";
import { aTable, defining, equalTo, keysByIndex } from "./a-table.ts";

const table = aTable({ isStrict: true, indexes: ["n"] });
const statusAt = ({ machine }) => machine.tables.describe(table).indexes[0];

async function restore(cluster, { name, pieces }) {
  const id = BigInt(memberIdOf(name));
  const member = { ...etcd.memberWire.empty(), id, name, peerUrls: [addressOf(name)] };
  const ports = cluster.world.boot(name);
  await restoreState({
    ...ports,
    table: ports.table("cluster"),
    file: ReadableStream.from(pieces),
    member,
  });
  await cluster.start(name);
}

describe("an index in a cluster", () => {
  it("is built on by a new leader and after a restore, and reaches a member by a snapshot", async () => {
    const cluster = new ACluster({ size: 3 });
    const until = async (isMet: () => boolean) => {
      while (!isMet()) await cluster.sleep(1);
    };
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await until(() => cluster.member("m0").machine.features.level === 2);
      const leads = (name) => cluster.member(name).status().leader === BigInt(memberIdOf(name));
      const first = cluster.names.find(leads);
      const [leader, other] = [first, cluster.names.find((name) => name !== first)].map((name) =>
        cluster.member(name),
      );
      const puts = Array.from({ length: 4000 }, (_, at) => ({
        key: bytesFromText(`/p/${at}`),
        value: bytesFromText(`{"n":${at % 1000}}`),
        lease: 0n,
      }));
      await leader.propose({ bulkBatch: { client: 1n, sequence: 1n, puts } });
      await leader.propose(defining(leader.machine, table));
      await until(() => statusAt(leader).keysDone > 0);
      await leader.stop();
      const pieces = await Array.fromAsync(other.snapshot());
      assert.equal(statusAt(other).state, "building");

      await until(() => statusAt(other).state === "ready");
      // More entries than the log keeps.
      for (let n = 0; n < 220; n++) await put(other, ["/p/7", `{"n":${-n}}`]);
      await cluster.start(first);
      await restore(cluster, { name: "restored", pieces });
      const [returned, restored] = [cluster.member(first), cluster.member("restored")];
      await until(() => returned.machine.revision === other.machine.revision);
      await until(() => statusAt(restored).state === "ready");
      const later = ["/p/1007", "/p/2007", "/p/3007"];
      assert.deepEqual(keysByIndex(returned.machine, equalTo(7)), later);
      assert.deepEqual(keysByIndex(restored.machine, equalTo(7)), [...later, "/p/7"]);
      for (const member of [returned, restored]) {
        assert.equal(await put(member, ["/p/1", "text"]), "TABLE_MISFIT");
      }
    });
    assert.deepEqual(cluster.failures, []);
  });
});
