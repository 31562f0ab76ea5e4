import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { concatBytes } from "@pyralog/chain/base";
import { init, resetCluster, restoreCluster } from "#commands";
import { savedSetting, saveSettings } from "#config";
import { backup } from "../../../src/commands/backup/backup.ts";
import { ACluster, put } from "../../cluster/drivers/a-cluster.ts";

/** As `etcdctl snapshot save` writes it. */
async function aBackup(): Promise<Uint8Array> {
  const cluster = new ACluster({ size: 1 });
  return cluster.world.finish(async () => {
    await cluster.startAll();
    await put(cluster.member("m0"), ["colour", "red"]);
    const pieces: Uint8Array[] = [];
    for await (const piece of cluster.member("m0").snapshot()) pieces.push(piece);
    return withHash(concatBytes(pieces));
  });
}

function withHash(bytes: Uint8Array): Uint8Array {
  return concatBytes([bytes, new Uint8Array(createHash("sha256").update(bytes).digest())]);
}

describe("pyralogd cluster restore", () => {
  let root = "";
  let home = "";
  let file = "";

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), "pyralog-restore-"));
    [home, file] = [join(root, "node"), join(root, "backup")];
    await init({ home, moniker: "one", chainId: "restored-1" });
    writeFileSync(file, await aBackup());
  });

  afterEach(() => rmSync(root, { recursive: true }));

  it("fills an empty home", async () => {
    assert.match(await restoreCluster({ home, file }), /only member of a new cluster/);
    assert.ok(existsSync(join(home, "data/cluster/data.db")));
  });

  it("keeps a copy from shipping backups and anchoring in the original's name", async () => {
    const settings = () =>
      ["backup.url", "cluster.anchor_interval"].map((key) => savedSetting(home, key));
    const url = `file://${root}/backups`;
    saveSettings(home, { "backup.url": url });
    await restoreCluster({ home, file });
    assert.deepEqual(settings(), [url, "1m"]);
    const printed = await restoreCluster({ home, file, replace: true, fence: false });
    assert.deepEqual(settings(), ["", "0s"]);
    const undo = `config set --home ${home} backup.url=${url} cluster.anchor_interval=1m`;
    assert.ok(printed.includes(undo), printed);
  });

  it("goes on from the revision that a backup of the stopped node then prints", async () => {
    const [, revision] = /go on after (\d+)/.exec(await restoreCluster({ home, file })) ?? [];
    const printed = await backup({ home, file: join(root, "again.tar") });
    assert.match(printed, new RegExp(`reach revision ${revision}\\.`));
  });

  it("DATA_PRESENT: leaves data that is there, unless it is told to replace it", async () => {
    await restoreCluster({ home, file });
    const present = { code: "DATA_PRESENT", message: /--replace/ };
    await assert.rejects(restoreCluster({ home, file }), present);
    await restoreCluster({ home, file, replace: true });
  });

  it("keeps the replaced records aside, and so does a reset", async () => {
    await restoreCluster({ home, file });
    const replaced = await restoreCluster({ home, file, replace: true });
    const emptied = await resetCluster({ home, newCluster: true });
    const left = await resetCluster({ home });
    for (const printed of [replaced, emptied, left]) {
      const [, previous = ""] = /previous records are in (\S+previous-\w+)/.exec(printed) ?? [];
      assert.ok(existsSync(join(previous, "data.db")), printed);
    }
    assert.match(emptied, /Authentication is off/);
    assert.ok(!existsSync(join(home, "data/cluster")));
  });

  it("ARGUMENT_INVALID: a --bump-revision that is no whole number, or too large", async () => {
    for (const bumpRevision of ["", "-1", "1e6", "1000000000000001"]) {
      await assert.rejects(restoreCluster({ home, file, bumpRevision }), {
        code: "ARGUMENT_INVALID",
      });
    }
  });

  it("BACKUP_UNUSABLE: no file, a cut or changed one, or another program's", async () => {
    const whole = readFileSync(file);
    const changed = Uint8Array.from(whole);
    changed[40] = (changed[40] ?? 0) ^ 1;
    const others = withHash(new Uint8Array(1024).fill(7));
    for (const bytes of [whole.subarray(0, 10), whole.subarray(0, -1), changed, others]) {
      writeFileSync(file, bytes);
      await assert.rejects(restoreCluster({ home, file }), { code: "BACKUP_UNUSABLE" });
    }
    await assert.rejects(restoreCluster({ home, file: root }), { code: "BACKUP_UNUSABLE" });
    assert.ok(!existsSync(join(home, "data/cluster")));
  });

  it("names make-mirror for a snapshot of etcd, and for a copy of its database", async () => {
    const database = new Uint8Array(4096);
    database.set([0xed, 0xda, 0x0c, 0xed], 16);
    for (const bytes of [withHash(database), database]) {
      writeFileSync(file, bytes);
      await assert.rejects(restoreCluster({ home, file }), { message: /make-mirror/ });
    }
  });

  it("takes an epoch for ids above that of the backup and of the data it replaces", async () => {
    assert.match(await restoreCluster({ home, file }), /have epoch 1; .* --min-id-epoch 2$/);
    assert.match(await restoreCluster({ home, file, replace: true }), /have epoch 2;/);
  });

  const restore = (minIdEpoch: string): Promise<string> =>
    restoreCluster({ home, file, replace: true, minIdEpoch });

  it("raises the epoch as far as it is told, and never lowers it", async () => {
    assert.match(await restore("7"), /have epoch 7;/);
    assert.match(await restore("3"), /have epoch 8;/);
    assert.match(await restore("255"), /epoch 255, which is the last/);
    assert.match(await restore("1"), /no ids any more/);
  });

  it("EPOCH_INVALID: what is no number from 1 to 255", async () => {
    for (const minIdEpoch of ["0", "256", "-1", "1.5", "1e1", "next", ""]) {
      await assert.rejects(restoreCluster({ home, file, minIdEpoch }), { code: "EPOCH_INVALID" });
    }
    assert.ok(!existsSync(join(home, "data/cluster")));
  });
});
