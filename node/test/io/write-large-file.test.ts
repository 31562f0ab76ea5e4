import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, it } from "mocha";
import { writeLargeFile } from "#io";
import { WriteBack } from "../../src/io/rocksdb/write-back.ts";

const mebibyte = 2 ** 20;

describe("large files", () => {
  let [directory, handles, datasync] = ["", undefined, undefined];
  /** The size of the file at each sync, in MiB. */
  let synced: number[] = [];
  let failure: Error | undefined;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "pyralog-large-"));
    const probe = await open(join(directory, "probe"), "w");
    await probe.close();
    [handles, synced, failure] = [Object.getPrototypeOf(probe), [], undefined];
    ({ datasync } = handles);
    handles.datasync = async function () {
      const { size } = await this.stat();
      if (size < mebibyte) return datasync.call(this);
      if (failure !== undefined) throw failure;
      synced.push(size / mebibyte);
    };
  });

  afterEach(() => {
    handles.datasync = datasync;
    rmSync(directory, { recursive: true });
  });

  it("are synced while they are written", async () => {
    const path = join(directory, "archive");
    const chunks = Array.from({ length: 9 }, () => new Uint8Array(mebibyte));
    await writeLargeFile({ path }, chunks);
    assert.deepEqual(synced, [4, 8]);
    assert.equal(statSync(path).size, 9 * mebibyte);
    await assert.rejects(writeLargeFile({ path, flag: "wx" }, chunks), { code: "EEXIST" });
  });

  it("of RocksDB are synced while they grow, and a failure is reported", async () => {
    const failures: unknown[] = [];
    const failed = (error: unknown) => failures.push(error);
    const writeBack = new WriteBack({ path: directory, isBusy: () => true, failed });
    const grow = (name: string) =>
      appendFileSync(join(directory, name), new Uint8Array(5 * mebibyte));
    try {
      grow("000007.log");
      writeBack.wake();
      for (const [at, name] of ["000008.blob", "000008.blob", "000009.sst"].entries()) {
        grow(name);
        while (synced.length <= at) await sleep(5);
      }
      assert.deepEqual(synced, [5, 10, 5]);
      failure = new Error("input/output error");
      grow("000009.sst");
      while (failures.length === 0) await sleep(5);
      assert.deepEqual(failures, [failure]);
    } finally {
      await writeBack.close();
    }
  });
});
