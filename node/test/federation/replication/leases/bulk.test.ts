import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { Notes } from "#cluster/mvcc";
import { bulkLimits } from "#cluster/shards";
import { BulkMarks } from "../../../../src/cluster/shards/bulk/bulk-marks.ts";
import { putOf } from "../a-federation.ts";
import { keysOf, threeShards } from "../commit/three-shards.ts";
import { addUsers, clientOf, move } from "./a-client.ts";

/** Each text is a batch, and names its keys. */
const batchesOf = (texts) =>
  texts.map((text, at) => {
    const puts = text.split(" ").map((name) => putOf(`${name}=${at + 1}`));
    return etcd.PackedBatch.from({ client: 5n, sequence: BigInt(at + 1), puts });
  });

const batches = batchesOf(["b1 b2", "b3", "d1", "a1 b4 d2", "a2", "d3", "d4 f1"]);
const names = "b1 b2 b3 d1 a1 b4 d2 a2 d3 d4 f1".split(" ");

async function assertWrittenOnce(client) {
  const kvs = await Promise.all(names.map((name) => client.get(name)));
  assert.deepEqual(new Set(kvs.map((kv) => kv?.version)), new Set([1n]));
  return kvs;
}

const mark = (client, sequence) => ({ client: BigInt(client), sequence, revision: 1 });

describe("a bulk stream on shards", () => {
  it(
    "writes each batch at one revision, in order, through any node",
    threeShards(async (federation) => {
      const client = clientOf(federation.c2);
      const revisions = (await client.stream("/Ingest", batches)).map(
        ({ header }) => header.revision,
      );
      assert.ok(revisions.every((one, at) => at === 0 || one > revisions[at - 1]));
      for (const { value, modRevision } of await assertWrittenOnce(client)) {
        assert.equal(modRevision, revisions[value[0] - 0x31]);
      }
    }),
  );

  it(
    "resumes at another node from any batch, and refuses a gap",
    threeShards(async (federation) => {
      const clients = federation.sites.map((site) => clientOf(site));
      for (let count = 1; count <= batches.length; count++) {
        const client = clients[count % 3];
        const early = batches.slice(count, count + 1);
        if (early.length > 0)
          await assert.rejects(client.stream("/Ingest", early), { code: "BULK_BATCH_MISSING" });
        await client.stream("/Ingest", batches.slice(count - 1, count));
        await clients[(count + 1) % 3].stream("/Ingest", batches.slice(0, count));
      }
      await assertWrittenOnce(clients[0]);
    }),
  );

  it(
    "writes each batch once although its keys move before or while it is resent",
    threeShards(async ({ c0, c1, sites, sleep }) => {
      await clientOf(c1).stream("/Ingest", batches.slice(0, 2));
      await move(c0, ["b", "c2"]);
      await clientOf(c0).stream("/Ingest", batches.slice(0, 2));
      const moving = { isOver: false };
      const moved = move(c0, ["d", "c0"]).then(() => (moving.isOver = true));
      for (let count = 3; !moving.isOver || count <= batches.length; count++) {
        await clientOf(sites[count % 3]).stream("/Ingest", batches.slice(0, count));
        await sleep(10);
      }
      await moved;
      await assertWrittenOnce(clientOf(c1));
    }),
  );

  it(
    "reads all shards at one revision",
    threeShards(async ({ c1, c2 }) => {
      await clientOf(c2).stream("/Ingest", batches);
      const reads = ["a-z", "d3", "x"].map((text) => ({
        ...etcd.rangeRequestWire.empty(),
        ...keysOf(text),
        limit: 9n,
      }));
      const [{ header, replies }] = await clientOf(c1).stream("/Read", [{ reads }]);
      const shapes = replies.map(({ kvs, count, more }) => [kvs.length, count, more]);
      assert.deepEqual(shapes, [
        [9, 11n, true],
        [1, 1n, false],
        [0, 0n, false],
      ]);
      for (const { modRevision } of replies[0].kvs) assert.ok(modRevision <= header.revision);
    }),
  );

  it(
    "checks permissions for the keys of other shards",
    threeShards(async (federation) => {
      await addUsers(federation.c0);
      const ann = clientOf(federation.c0, { user: "ann" });
      for (const text of ["d1", "b1 d1"]) {
        await assert.rejects(ann.stream("/Ingest", batchesOf([text])), {
          code: "PERMISSION_DENIED",
        });
      }
      await ann.stream("/Ingest", batchesOf(["a1 b1"]));
      const reads = [{ ...etcd.rangeRequestWire.empty(), ...keysOf("d1") }];
      await assert.rejects(ann.stream("/Read", [{ reads }]), { code: "PERMISSION_DENIED" });
    }),
  );

  it("forgets, in a merge of marks, every client whose last batch either shard has forgotten", () => {
    const [full, other] = [new BulkMarks(new Notes()), new BulkMarks(new Notes())];
    for (let client = 1; client <= bulkLimits.clientsMax + 1; client++)
      full.raise(mark(client, 5n));
    for (const one of [mark(1, 2n), mark(5000, 2n), mark(5001, 9n)]) other.raise(one);
    const before = other.encode();
    other.merge(full.encode());
    full.merge(before);
    for (const marks of [full, other]) {
      assert.deepEqual(
        [1n, 5000n, 5001n].map((id) => marks.get(id)?.sequence),
        [undefined, 5n, 9n],
      );
    }
  });
});
