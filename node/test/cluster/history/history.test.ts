import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromLatin1, bytesFromText, hexFromBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historyLeafHash } from "@pyralog/chain/history";
import { verifyConsistency, verifyInclusion } from "@pyralog/chain/merkle";
import { changesOf, historyMethods, proveChange } from "@pyralog/sdk/history-log";
import { historyLimits } from "#cluster/history";
import { kindOfEntry } from "#cluster/mvcc";
import { aCompaction, aDelete, aGrant, aPut, aTxn, putInside } from "../mvcc/a-cluster.ts";
import { assertAudited, enabling, erasing, Logged, prefix, storyOf } from "./a-log.ts";

const ann = { header: { id: 0n, username: "ann", authRevision: 1n } };
const raw = (key, value) => aPut("", { key: bytesFromLatin1(key), value: bytesFromLatin1(value) });

function aBatch(keys, sequence = 1n) {
  const puts = keys.map((key) => ({ ...aPut(`${key}=old`).put }));
  return { bulkBatch: etcd.PackedBatch.from({ client: 1n, sequence, puts }) };
}

const inside = (range) => ({
  ...etcd.requestOpWire.empty(),
  requestDeleteRange: aDelete(range).deleteRange,
});
const numbered = (count) => Array.from({ length: count }, (_, at) => `/p/${1000 + at}`);
const tableText = (cluster) =>
  cluster
    .entries()
    .map(([key, value]) => latin1FromBytes(key) + latin1FromBytes(value))
    .join();

describe("a history", () => {
  it("logs each kind of write under its prefix, with its author and time", async () => {
    const cluster = new Logged();
    cluster.tell(aPut("/p/a=0"));
    cluster.tell(enabling());
    cluster.tell({ ...aPut("/p/a=1"), ...ann, proposedAtMs: 77 });
    cluster.tell(aTxn({ success: [putInside("/p/a=2"), putInside("/q=2")] }));
    cluster.tell({ ...aDelete(["/", "0"]), ...ann });
    cluster.tell({ ...aBatch(["/p/a"]), forUser: "bob" });
    for (const revoke of [ann, { decidedAt: 1000 }]) {
      cluster.tell(aGrant(255));
      cluster.tell(aPut("/p/a=3", { lease: 255n }));
      cluster.tell({ leaseRevoke: { id: 255n }, ...revoke });
    }
    assert.deepEqual(await storyOf(cluster.port(), "/p/a"), [
      "existing 0 by cluster",
      "put 1 by client ann",
      "put 2 by client",
      "delete by client ann",
      "put old by client bob",
      "put 3 by client",
      "delete by lease 00000000000000ff ann",
      "put 3 by client",
      "delete by lease 00000000000000ff",
    ]);
    const { record } = await proveChange(cluster.port(), {
      key: aPut("/p/a").put.key,
      revision: 3,
    });
    assert.deepEqual([record.entry.revision, record.entry.timeMs], [3, 77]);
    assert.equal(cluster.head.size, 10);
    await assertAudited(cluster.port());
  });

  it("imports each record once, also one that is written meanwhile", async () => {
    const cluster = new Logged();
    cluster.tell(aBatch(numbered(600)));
    cluster.tell(enabling());
    assert.equal(cluster.head.state, "importing");
    for (const request of [aPut("/p/1500=new"), aDelete("/p/1501"), aPut("/p/9=new")]) {
      cluster.tell(request);
    }
    cluster.save();
    cluster.restart();
    cluster.work();
    const port = cluster.port();
    const existing = "existing old by cluster";
    assert.deepEqual(await storyOf(port, "/p/1500"), [existing, "put new by client"]);
    assert.deepEqual(await storyOf(port, "/p/1501"), [existing, "delete by client"]);
    assert.deepEqual([cluster.head.size, cluster.head.state], [604, "ready"]);
    await assertAudited(port);
  });

  it("is the same on members that save, crash and clean at other times", () => {
    const long = "/p/".padEnd(1024, "x");
    const keys = fc.constantFrom(
      "/p/",
      "/p/a",
      "/p/a\0",
      "/p/a\0b",
      "/p/\xFF",
      "/q",
      long,
      ...["a", "b"].map((end) => long + end.repeat(4000)),
    );
    const values = fc.constantFrom("", "v", "\xFF".repeat(1100));
    const step = fc.oneof(
      { weight: 8, arbitrary: fc.tuple(keys, values).map(([key, value]) => raw(key, value)) },
      keys.map((key) => ({
        deleteRange: { ...aDelete("").deleteRange, key: bytesFromLatin1(key) },
      })),
      keys.map(erasing),
      fc.constantFrom(enabling(), aDelete(["/p/a", "/p/z"]), "compact"),
      fc.constantFrom("save", "restart"),
    );
    const property = fc.asyncProperty(
      fc.array(step, { minLength: 25, maxLength: 45 }),
      async (steps) => {
        const [steady, shaken] = [new Logged({ cacheBytes: 1e6 }), new Logged({ cacheBytes: 1e5 })];
        for (const one of [...steps, enabling()]) {
          const request = one === "compact" ? aCompaction(steady.machine.revision) : one;
          if (typeof request === "string") shaken[request]();
          else for (const cluster of [steady, shaken]) cluster.tell(request);
        }
        assert.deepEqual(shaken.head, steady.head);
        await assertAudited(shaken.port());
      },
    );
    return fc.assert(property, { numRuns: 8 });
  });

  it("proves every entry and every earlier head from its table", async () => {
    const cluster = new Logged();
    cluster.tell(enabling());
    const heads = [cluster.head];
    for (let at = 1; at < 70; at++) {
      cluster.tell(aPut(`/p/${at % 5}=${at}`));
      heads.push(cluster.head);
      if (at % 25 === 0) cluster.save();
    }
    cluster.restart();
    const [port, key] = [cluster.port(), prefix];
    const { records } = await port.call(historyMethods.entries, { key, start: 0, limit: 0 });
    assert.equal(new Set(records.map(({ salt }) => hexFromBytes(salt))).size, 70);
    for (const { index, entry } of records) {
      const [from, head] = [heads[index], heads[index + ((7 * index) % (70 - index))]];
      const { size } = head;
      const { path } = (await port.call(historyMethods.inclusion, { key, index, size })).proof;
      assert.ok(verifyInclusion({ head, index, path, leafHash: historyLeafHash(entry) }));
      const { proof } = await port.call(historyMethods.consistency, { key, from: from.size, size });
      assert.ok(verifyConsistency({ from, to: proof, path: proof.path }));
      assert.deepEqual(proof.root, head.root);
    }
    for (const asked of [
      { index: 70, size: 0 },
      { index: 0, size: 71 },
      { index: 5, size: 5 },
    ]) {
      const call = port.call(historyMethods.inclusion, { key, ...asked });
      await assert.rejects(call, { code: "HISTORY_TOO_SHORT" });
    }
  });

  it("erases a key's values and salts in batches, and keeps the others' proofs", async () => {
    const cluster = new Logged({ cacheBytes: 1e6 });
    cluster.tell(enabling());
    cluster.tell(aPut(`/p/a=${"secret".repeat(500)}`));
    for (let at = 0; at < 300; at++)
      cluster.tell(aPut(`/p/${at % 10 === 0 ? "b=kept" : "a=secret"}`));
    cluster.save();
    const [port, { head }, key] = [cluster.port(), cluster, bytesFromText("/p/a")];
    const salts = (await Array.fromAsync(changesOf(port, { key }))).map(({ salt }) => salt);
    const erasure = etcd.historyErasureWire.decode(
      cluster.tell({ ...erasing("/p/a"), ...ann }).value,
    );
    assert.deepEqual([erasure.isDeleted, cluster.head.state], [true, "erasing"]);
    cluster.tell(aPut("/p/a=again"));
    cluster.restart();
    cluster.work();
    assert.deepEqual((await storyOf(port, "/p/a")).slice(-4), [
      "put (erased) by client",
      "delete (erased) by client ann",
      "erase by client ann",
      "put again by client",
    ]);
    await proveChange(port, { key: bytesFromText("/p/b"), head });
    await assertAudited(port, { heads: [head] });
    cluster.tell(aCompaction(erasure.compactRevision));
    while (cluster.machine.clean(1000));
    cluster.save();
    const table = String(tableText(cluster));
    assert.ok(table.includes("kept") && !table.includes("secret"));
    for (const salt of salts) assert.ok(!table.includes(latin1FromBytes(salt)));
  });

  it("counts toward the quota, and leaves no trace in a cluster without one", () => {
    const [plain, logged] = [new Logged(), new Logged()];
    logged.tell(enabling());
    for (const cluster of [plain, logged]) {
      cluster.tell(aPut(`/p/a=${"v".repeat(5000)}`));
      cluster.save();
      cluster.restart();
    }
    assert.ok(logged.machine.sizeInUseBytes > plain.machine.sizeInUseBytes + 5000);
    assert.ok(plain.entries().every(([key]) => kindOfEntry(key) !== "history"));
  });

  it("HISTORY_DELETION_LARGE: refuses a deletion whose entries would not fit in memory", () => {
    const cluster = new Logged();
    for (let batch = 1; batch <= historyLimits.deletedKeysMax / 1000; batch++) {
      const keys = numbered(1000).map((key) => `${key}/${batch}`);
      cluster.tell(aBatch(keys, BigInt(batch)));
    }
    cluster.tell(aPut("/p/z=1"));
    cluster.tell(enabling());
    const { head, machine } = cluster;
    const { revision } = machine;
    const halves = aTxn({ success: [inside(["/p/", "/p/15"]), inside(["/p/15", "/q"])] });
    for (const request of [aDelete(["/", "0"]), halves]) {
      assert.equal(cluster.tell(request), "HISTORY_DELETION_LARGE");
    }
    assert.deepEqual([cluster.head, machine.revision], [head, revision]);
    cluster.tell(aDelete(["/p/1999", "0"]));
    assert.equal(machine.revision, revision + 1);
  });

  it("refuses bad prefixes and keys, and changes nothing", () => {
    const cluster = new Logged();
    cluster.tell(enabling());
    const { head } = cluster;
    assert.equal(cluster.tell(enabling()).kind, "nothing");
    for (const [request, code] of [
      [enabling("/"), "HISTORY_OVERLAPS"],
      [enabling("/p/a"), "HISTORY_OVERLAPS"],
      [enabling(""), "HISTORY_INVALID"],
      [enabling("x".repeat(1025)), "HISTORY_INVALID"],
      [erasing("/q"), "HISTORY_NOT_FOUND"],
      [erasing("/p/"), "HISTORY_KEY_UNKNOWN"],
    ]) {
      assert.equal(cluster.tell(request), code);
    }
    assert.deepEqual(cluster.head, head);
    for (let at = 1; at < 256; at++) cluster.tell(enabling(`/${at}/`));
    assert.equal(cluster.tell(enabling("/last/")), "HISTORY_INVALID");
  });
});
