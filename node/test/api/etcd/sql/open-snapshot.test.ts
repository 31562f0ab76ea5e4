import assert from "node:assert/strict";
import { textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { describe, it } from "mocha";
import { openSnapshot } from "../../../../src/api/etcd/sql/open-snapshot.ts";
import { activePassive, federated, remote } from "../../../federation/replication/a-federation.ts";

const caller = { header: () => undefined };
const open = ({ handler }, { prefixes, revisions = [] }) =>
  openSnapshot(handler, { prefixes: prefixes.map((one) => Buffer.from(one)), revisions, caller });

async function records(snapshot, prefix) {
  const pages = await Array.fromAsync(snapshot.pages(prefix));
  return pages
    .flatMap((page) => etcd.rangeResponseWire.decode(page).kvs)
    .map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`);
}

describe("the snapshot of a query", () => {
  it(
    "reads all pages at one revision, through later writes and a compaction",
    federated(async ({ c0 }) => {
      const written = Array.from({ length: 2100 }, (_, at) => `/a/${1000 + at}=old`);
      for (const record of written) await c0.put(record);
      const snapshot = await open(c0, { prefixes: ["/a/", "/b/"] });
      await c0.delete("/a/3099");
      const { header } = await c0.put("/b/1=new");
      await c0.backend.propose({ compaction: { revision: header.revision, physical: false } });
      for (let step = 0; step < 10; step++) c0.backend.machine.clean(1000);
      assert.deepEqual([await records(snapshot, 0), await records(snapshot, 1)], [written, []]);
      const at = (revision) =>
        open(c0, { prefixes: ["/a/"], revisions: [{ shard: "", revision }] });
      await assert.rejects(at(2n), { code: "REVISION_COMPACTED" });
      await assert.rejects(at(9999n), { code: "REVISION_FUTURE" });
    }),
  );

  it(
    "reads a remote prefix at its home, with one revision for each home",
    federated(async ({ c0, c1, share }) => {
      await share([activePassive, remote]);
      const written = Array.from({ length: 2100 }, (_, at) => `/p/${1000 + at}=old`);
      for (const record of written) await c0.put(record);
      await c1.put("/a=local");
      await c1.put("/z=local");
      const snapshot = await open(c1, { prefixes: ["/p/", "/"] });
      const revisions = [
        { shard: "c0", revision: BigInt(c0.backend.machine.revision) },
        { shard: "root", revision: BigInt(c1.backend.machine.revision) },
      ];
      await c0.put("3099=new");
      assert.deepEqual(snapshot.revisions, revisions);
      assert.deepEqual(await records(snapshot, 0), written);
      assert.deepEqual(await records(snapshot, 1), ["/a=local", ...written, "/z=local"]);
      const again = await open(c1, { prefixes: ["/"], revisions });
      assert.deepEqual(await records(again, 0), await records(snapshot, 1));
      const unnamed = { prefixes: ["/"], revisions: [{ shard: "", revision: 2n }] };
      await assert.rejects(open(c1, unnamed), { message: /reads the shards root, c0/ });
    }),
  );

  it(
    "takes the root shard's revision under `root` and under its cluster's name",
    federated(async ({ c0, c1 }) => {
      const { header } = await c0.put("/a=old");
      await c0.put("/a=new");
      await c1.replicator.sharding.join("c0");
      const added = { shard: "c1", prefix: new Uint8Array(), sampleMs: 0 };
      await c0.replicator.sharding.administer("add", added);
      const at = (...shards) => {
        const revisions = shards.map((shard) => ({ shard, revision: header.revision }));
        return open(c0, { prefixes: ["/a"], revisions });
      };
      for (const name of ["root", "c0"]) {
        assert.deepEqual(await records(await at(name), 0), ["/a=old"]);
      }
      await assert.rejects(at("root", "c0"), { message: /at most one revision/ });
    }),
  );
});
