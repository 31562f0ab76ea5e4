import assert from "node:assert/strict";
import {
  appendFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, it } from "mocha";
import { copyDirectory, openDisk, removeGradually, writeLargeFile } from "#io";
import { HeldFiles } from "../../src/io/rocksdb/held-files.ts";
import { WriteBack } from "../../src/io/rocksdb/write-back.ts";

const mebibyte = 2 ** 20;

describe("large files", () => {
  let [directory, handles, datasync, truncate] = ["", undefined, undefined, undefined];
  let sync;
  /** The number of cuts before each full sync, which only directories get while files are freed. */
  let cutsAtSync: number[] = [];
  /** Each size that a file was cut to, in MiB. */
  let cuts: number[] = [];
  /** The size of the file at each sync, in MiB. */
  let synced: number[] = [];
  let failure: Error | undefined;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "pyralog-large-"));
    const probe = await open(join(directory, "probe"), "w");
    await probe.close();
    [handles, synced, failure] = [Object.getPrototypeOf(probe), [], undefined];
    ({ datasync, sync, truncate } = handles);
    [cuts, cutsAtSync] = [[], []];
    handles.sync = async function () {
      await sync.call(this);
      cutsAtSync.push(cuts.length);
    };
    handles.truncate = function (size) {
      cuts.push(size / mebibyte);
      return truncate.call(this, size);
    };
    handles.datasync = async function () {
      const { size } = await this.stat();
      if (size < mebibyte) return datasync.call(this);
      if (failure !== undefined) throw failure;
      synced.push(size / mebibyte);
    };
  });

  afterEach(() => {
    Object.assign(handles, { datasync, sync, truncate });
    rmSync(directory, { recursive: true });
  });

  it("are synced while they are written", async () => {
    const path = join(directory, "archive");
    const chunks = Array.from({ length: 9 }, () => new Uint8Array(mebibyte / 4));
    await writeLargeFile({ path }, chunks);
    assert.deepEqual(synced, [1, 2]);
    assert.equal(statSync(path).size, 2.25 * mebibyte);
    await assert.rejects(writeLargeFile({ path, flag: "wx" }, chunks), { code: "EEXIST" });
  });

  const make = (name: string, size: number) => {
    appendFileSync(join(directory, name), new Uint8Array(size * mebibyte));
    return join(directory, name);
  };

  it("are copied through symbolic links, and LOCKED if they shrink meanwhile", async () => {
    for (const name of ["from", "other/inner"])
      mkdirSync(join(directory, name), { recursive: true });
    symlinkSync(join(directory, "other"), join(directory, "from/linked"));
    const shrinking = make("other/inner/segment", 16);
    await copyDirectory(join(directory, "from"), join(directory, "to"));
    handles.datasync = async () => truncateSync(shrinking, 5 * mebibyte);
    const copying = copyDirectory(join(directory, "from"), join(directory, "short"));
    await assert.rejects(copying, { code: "LOCKED", message: /segment shrank/ });
    rmSync(join(directory, "other"), { recursive: true });
    assert.equal(statSync(join(directory, "to/linked/inner/segment")).size, 16 * mebibyte);
  });

  it("are deleted in steps, except what is linked from elsewhere", async () => {
    mkdirSync(join(directory, "scratch/inner"), { recursive: true });
    make("scratch/inner/records", 7);
    const kept = make("kept", 6);
    linkSync(kept, join(directory, "scratch/hard"));
    symlinkSync(kept, join(directory, "scratch/soft"));
    await removeGradually(join(directory, "scratch"));
    assert.deepEqual(cuts, [5, 3, 1]);
    assert.equal(statSync(kept).size, 6 * mebibyte);
    assert.equal(existsSync(join(directory, "scratch")), false);
    await removeGradually(join(directory, "scratch"));
  });

  it("are deleted in steps one by one too, but never through a symbolic link", async () => {
    mkdirSync(join(directory, "outside"));
    mkdirSync(join(directory, "scratch"));
    const kept = make("outside/kept", 6);
    symlinkSync(kept, join(directory, "file"));
    for (const name of ["folder", "scratch/folder"]) {
      symlinkSync(join(directory, "outside"), join(directory, name));
    }
    make("archive", 5);
    for (const name of ["file", "folder", "scratch", "archive"]) {
      await removeGradually(join(directory, name));
      assert.equal(existsSync(join(directory, name)), false);
    }
    assert.deepEqual(cuts, [3, 1]);
    assert.equal(statSync(kept).size, 6 * mebibyte);
  });

  it("of a member's log are gone at once and freed in steps, but never a copy", async function () {
    if (process.platform !== "linux") this.skip();
    for (const name of ["plain", "copied", "segment"]) make(name, 5);
    linkSync(join(directory, "copied"), join(directory, "copy"));
    await (await openDisk(directory)).remove("plain");
    const disk = await openDisk(directory, { freesGradually: true });
    for (const name of ["absent", "copied", "segment"]) await disk.remove(name);
    assert.deepEqual(await disk.list(""), ["copy", "probe"]);
    while (cuts.length < 2) await sleep(5);
    assert.deepEqual(
      [cutsAtSync, cuts],
      [
        [0, 0, 0, 0],
        [3, 1],
      ],
    );
    assert.equal(statSync(join(directory, "copy")).size, 5 * mebibyte);
  });

  it("of RocksDB are freed in steps once it has deleted them, but never a copy", async function () {
    if (process.platform !== "linux") this.skip();
    const [gone, copied, live] = [make("4.blob", 5), make("5.sst", 6), make("6.sst", 8)];
    const [log, diagnostics] = [make("7.log", 4), make("LOG", 9)];
    linkSync(copied, join(directory, "copy"));
    const held = new HeldFiles(directory);
    await held.refresh();
    for (const path of [gone, copied, log, diagnostics]) rmSync(path);
    await held.freed();
    await held.close();
    assert.deepEqual([cutsAtSync, cuts], [[0], [3, 1, 2]]);
    const sizes = [join(directory, "copy"), live].map((path) => statSync(path).size / mebibyte);
    assert.deepEqual(sizes, [6, 8]);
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
      // A long compaction's file goes on growing behind those of many flushes.
      for (let number = 10; number < 82; number++) {
        appendFileSync(join(directory, `0000${number}.sst`), "flushed");
      }
      grow("000082.sst");
      while (synced.length < 4) await sleep(5);
      grow("000008.blob");
      while (synced.length < 5) await sleep(5);
      assert.deepEqual(synced.slice(3), [5, 15]);
      failure = new Error("input/output error");
      grow("000009.sst");
      while (failures.length === 0) await sleep(5);
      assert.deepEqual(failures, [failure]);
    } finally {
      await writeBack.close();
    }
  });
});
