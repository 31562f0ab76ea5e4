import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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
    } finally {
      await table.close();
      rmSync(directory, { recursive: true });
    }
  });
});
