import assert from "node:assert/strict";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { describe, it } from "mocha";
import { backupMetrics, checkFiles, type Target } from "#backup";
import { memberIdOf } from "#cluster/machine";
import { put } from "../cluster/drivers/a-cluster.ts";
import { ABackup, recordsOf } from "./a-backup.ts";

const latest: Target = { kind: "latest" };
const must = <Value>(value: Value | undefined): Value => defined(value, "the file exists");

async function within(backup: ABackup, work: () => Promise<void>): Promise<void> {
  await backup.cluster.world.finish(async () => {
    await backup.cluster.startAll();
    await backup.shipped();
    await work();
  });
  assert.deepEqual(backup.cluster.failures, []);
}

async function write(backup: ABackup, value: string): Promise<void> {
  while (typeof (await put(backup.cluster.member("m0"), ["key", value])) === "string");
}

async function restored(backup: ABackup, target: Target & { from?: string }): Promise<string> {
  return recordsOf((await backup.restore(target, target.from)).state.machine).join();
}

async function timelinesOf(backup: ABackup): Promise<readonly string[]> {
  return (await backup.catalog()).flat().map(({ head }) => head.timeline);
}

describe("the shipper", () => {
  it("restores to the millisecond, and refuses a point outside the window", async () => {
    const backup = new ABackup({ size: 1 });
    await within(backup, async () => {
      await write(backup, "before");
      const timeMs = backup.nowMs;
      await backup.cluster.sleep(1);
      await write(backup, "after");
      await backup.shipped();
      assert.equal(await restored(backup, { kind: "time", timeMs }), "key=before");
      assert.equal(await restored(backup, { kind: "revision", revision: 2 }), "key=before");
      assert.equal(await restored(backup, latest), "key=after");
      const outside = { code: "POINT_UNAVAILABLE", message: /2026-.* to .* revisions 1 to 3/ };
      await assert.rejects(backup.restore({ kind: "revision", revision: 4 }), outside);
      await assert.rejects(backup.restore({ kind: "time", timeMs: timeMs + 60_000 }), outside);
      await assert.rejects(backup.restore({ kind: "time", timeMs: 0 }), outside);
    });
  });

  it("keeps one timeline through a split, a new leader and a crash of all", async () => {
    const backup = new ABackup({ size: 3 });
    const { cluster } = backup;
    await within(backup, async () => {
      for (const name of cluster.names) {
        if (name === "m2") await cluster.member(name).partitions.split(bytesFromText("a"));
        await write(backup, name);
        await cluster
          .member(name)
          .moveLeader(BigInt(memberIdOf(name)))
          .catch(() => undefined);
        for (const each of cluster.names) cluster.world.crash(each, "power");
        await cluster.startAll();
        await backup.shipped();
        assert.equal(await restored(backup, latest), `key=${name}`);
      }
      assert.equal((await timelinesOf(backup)).length, 1);
    });
  });

  it("ships at feature level 1", async () => {
    const backup = new ABackup({ size: 1 });
    await backup.cluster.world.finish(async () => {
      await backup.cluster.start("m0", 1);
      await backup.shipped();
      await write(backup, "old");
      await backup.shipped();
      const { machine } = (await backup.restore(latest)).state;
      assert.deepEqual([machine.features.level, recordsOf(machine)], [1, ["key=old"]]);
    });
  });

  it("takes writes while the bucket is down, and then begins a new timeline", async () => {
    const backup = new ABackup({ size: 1, limits: { journalBytesMax: 4_000 } });
    await within(backup, async () => {
      backup.weather = "down";
      const { shippedMs } = backup;
      for (let count = 0; count < 200; count++) await write(backup, String(count));
      await backup.cluster.sleep(3_000);
      assert.equal(backup.shippedMs, shippedMs);
      assert.match(backupMetrics(backup.shippers.get("m0")?.status), /^\w+_failures_total [1-9]/m);
      backup.weather = "fine";
      await backup.shipped();
      assert.equal(await restored(backup, latest), "key=199");
      assert.equal((await timelinesOf(backup)).length, 2);
    });
  });

  it("deletes what is older than the retention, and nothing that the window needs", async () => {
    const backup = new ABackup({
      size: 1,
      config: { snapshotIntervalMs: 5_000, retentionMs: 10_000 },
    });
    await within(backup, async () => {
      const times: number[] = [];
      for (let second = 0; second < 60; second++) {
        await write(backup, String(second));
        times.push(backup.nowMs);
        await backup.cluster.sleep(1_000);
        const timeMs = times[second - 9];
        if (timeMs === undefined) continue;
        assert.equal(await restored(backup, { kind: "time", timeMs }), `key=${second - 9}`);
      }
      assert.ok(backup.files.size < 35, `${backup.files.size} files`);
      await assert.rejects(backup.restore({ kind: "revision", revision: 30 }), /outside/);
    });
  });

  it("begins again if its files disappear", async () => {
    const backup = new ABackup({ size: 1, config: { retentionMs: 20_000 } });
    await within(backup, async () => {
      await write(backup, "kept");
      backup.files.clear();
      await backup.cluster.sleep(8_000);
      assert.equal(await restored(backup, latest), "key=kept");
    });
  });

  for (const size of [1, 3]) {
    it(`keeps two clusters of ${size} apart, even with the same id`, async () => {
      const config = { retentionMs: 2_000, snapshotIntervalMs: 1_000 };
      const first = new ABackup({ size, config, name: "c0" });
      const second = new ABackup({ size, config, name: "s1", seed: 2, files: first.files });
      for (const [index, backup] of [first, second].entries()) {
        await within(backup, async () => {
          const setIdentity = { secretKey: new Uint8Array(32).fill(index), seed: "" };
          await backup.cluster.member("m0").propose({ setIdentity });
          await write(backup, String(index));
          await backup.cluster.sleep(3_000 + 20_000 * index);
        });
      }
      await second.cluster.world.finish(async () => {
        await assert.rejects(second.restore(latest), /several clusters; give --from/);
        await assert.rejects(second.restore(latest), /  c0  .*\n.*  s1  /);
        assert.equal(await restored(second, { ...latest, from: "c0" }), "key=0");
        assert.equal(await restored(second, { ...latest, from: "s1" }), "key=1");
        const found = [];
        for (const name of await timelinesOf(second))
          found.push(await restored(second, { ...latest, from: name }));
        assert.deepEqual(found, ["key=0", "key=1"]);
      });
    });
  }
});

describe("a damaged backup", () => {
  type Damage = (files: Map<string, Uint8Array>, paths: { path: string; next: string }) => unknown;
  const damages: Record<string, Damage> = {
    missing: (files, { path }) => files.delete(path),
    truncated: (files, { path }) => files.set(path, must(files.get(path)).subarray(0, -1)),
    altered: (files, { path }) =>
      files.set(path, must(files.get(path)).with(70, ~must(files.get(path)?.[70]))),
    swapped: (files, { path, next }) => files.set(path, must(files.get(next))),
  };

  it("names each missing, truncated, altered or swapped file, the last one too", async () => {
    const backup = new ABackup({ size: 1 });
    await within(backup, async () => {
      for (const value of ["a", "b", "c"]) await write(backup, value).then(() => backup.shipped());
      await backup.cluster.sleep(3_000);
      await backup.shippers.get("m0")?.stop();
      assert.equal((await backup.restore(latest)).compared.at(-1)?.revision, 4);
      const whole = new Map(backup.files);
      const paths = [...whole.keys()].filter((path) => !path.startsWith("heads/"));
      for (const [index, path] of paths.entries()) {
        for (const damage of Object.values(damages)) {
          damage(backup.files, { path, next: must(paths.at(index - 1)) });
          const named = new RegExp(path.split("-").slice(0, 3).join("-"));
          await assert.rejects(backup.restore(latest), { code: "BACKUP_UNUSABLE", message: named });
          const reader = { store: backup.store(), decrypt: () => assert.fail() };
          const { problems } = await checkFiles((await backup.catalog()).flat(), reader);
          assert.equal(problems.filter((problem) => named.test(problem)).length, 1);
          backup.files.set(path, must(whole.get(path)));
        }
      }
    });
  });

  it("restores the points before a missing segment, and without its leader's head", async () => {
    const backup = new ABackup({ size: 1 });
    const { files } = backup;
    await within(backup, async () => {
      for (const value of ["a", "b", "c"]) await write(backup, value).then(() => backup.shipped());
      await backup.shippers.get("m0")?.stop();
      const head = must([...files.keys()].find((path) => /\.[\da-f]{8}\.head$/.test(path)));
      const whole = must(files.get(head));
      files.set(head, whole.subarray(1));
      await assert.rejects(backup.restore(latest), { message: new RegExp(head) });
      files.delete(head);
      assert.equal(await restored(backup, latest), "key=c");
      files.set(head, whole);
      files.delete(must([...files.keys()].find((path) => path.endsWith("-3.seg"))));
      assert.equal(await restored(backup, { kind: "revision", revision: 2 }), "key=a");
      await assert.rejects(backup.restore({ kind: "revision", revision: 3 }), /is missing/);
    });
  });
});
