import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { describe, it } from "mocha";
import { createPrng } from "@pyralog/chain/base";
import { tableKeyBytesMax } from "#cluster/mvcc";
import { openTable } from "#io";
import { GroupTable } from "#cluster/stores";

const prng = createPrng(1);

describe("a group's table in RocksDB", () => {
  it("takes the longest keys of a machine, and frees their space when defragmented", async () => {
    const directory = mkdtempSync(join(tmpdir(), "pyralog-table-"));
    const path = join(directory, "data.db");
    const size = (): number =>
      readdirSync(path).reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
    const table = await openTable(path);
    try {
      const group = await GroupTable.open(table);
      const [kept, ...others] = Array.from({ length: 40 }, (_, byte) => ({
        key: new Uint8Array(tableKeyBytesMax).fill(byte),
        value: prng.bytes(100_000),
      }));
      assert.ok(kept !== undefined);
      await group.write([kept, ...others]);
      await group.defragment();
      assert.ok(size() > 4_000_000);
      await group.write(others.map(({ key }) => ({ key })));
      await group.defragment();
      assert.ok(size() < 1_000_000, `${size()} bytes are left`);
      assert.deepEqual(group.reader().getSync(kept.key), kept.value);
      for (const length of [100_000, 65_536, 3000, 1, 0]) {
        const value = prng.bytes(length);
        await group.write([{ key: kept.key, value }]);
        assert.deepEqual(group.reader().borrowSync(kept.key), value);
      }
      assert.equal(group.reader().borrowSync(Uint8Array.of(0xff)), undefined);
    } finally {
      await table.close();
      rmSync(directory, { recursive: true });
    }
  });
});

describe("reading many entries on another thread", () => {
  it("gives each key's value in order, and ends before the table closes", async () => {
    const directory = mkdtempSync(join(tmpdir(), "pyralog-table-"));
    const table = await openTable(join(directory, "data.db"));
    try {
      const writes = [0, 1, 3000, 100_000].map((length, at) => ({
        key: Uint8Array.of(9 - at),
        value: prng.bytes(length),
      }));
      await table.write(writes);
      const keys = [...writes.map(({ key }) => key), Uint8Array.of(1)];
      const values = [...writes.map(({ value }) => value), undefined];
      assert.deepEqual(await table.getMany(keys), values);
      await table.defragment();
      assert.deepEqual(await table.getMany(keys.slice(2, 3)), values.slice(2, 3));
      const reading = table.getMany(keys);
      await table.close();
      assert.deepEqual(await reading, values);
      await assert.rejects(table.getMany(keys), { code: "CLOSED" });
    } finally {
      await table.close();
      rmSync(directory, { recursive: true });
    }
  });
});

describe("a scan of a table in RocksDB", () => {
  it("yields to the event loop between entries that each take long", async () => {
    const directory = mkdtempSync(join(tmpdir(), "pyralog-table-"));
    const table = await openTable(join(directory, "data.db"));
    try {
      await table.write([1, 2, 3].map((at) => ({ key: Uint8Array.of(at), value: prng.bytes(1) })));
      const seen = [];
      for await (const [[key]] of table.scan({ from: Uint8Array.of(1) })) {
        seen.push(key);
        setImmediate(() => seen.push("turn"));
        for (const endMs = performance.now() + 5; performance.now() < endMs;);
      }
      assert.deepEqual(seen, [1, "turn", 2, "turn", 3, "turn"]);
    } finally {
      await table.close();
      rmSync(directory, { recursive: true });
    }
  });
});

/** Writes 300 KB to a buffer of 1 MB, and counts the sorted files before it is closed. */
async function filesAfter(batches: number): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "pyralog-table-"));
  const path = join(directory, "data.db");
  const writes = Array.from({ length: 300 }, (_, at) => ({
    key: Uint8Array.of(at >> 8, at % 256),
    value: prng.bytes(at % 10 === 0 ? at % 66 : 1_100),
  }));
  const table = await openTable(path, { bufferBytes: 1024 * 1024 });
  try {
    const size = writes.length / batches;
    for (let at = 0; at < writes.length; at += size) await table.write(writes.slice(at, at + size));
    const count = (): number => readdirSync(path).filter((name) => name.endsWith(".sst")).length;
    if (batches > 1) while (count() === 0) await setTimeout(5);
    for (const { key, value } of writes) assert.deepEqual(table.getSync(key), value);
    assert.equal(table.isCongested, false);
    return count();
  } finally {
    await table.close();
    rmSync(directory, { recursive: true });
  }
}

describe("a table in RocksDB", () => {
  it("writes out a buffer early only if many small batches fill it", async () => {
    assert.equal(await filesAfter(1), 0);
    assert.equal(await filesAfter(300), 1);
  });
});
