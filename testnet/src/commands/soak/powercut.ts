/**
 * Power cuts for a sole validator on a loop-mounted ext4: the file system is shut down during
 * payments and puts, losing unsynced data. The node is frozen first, since a sync that races the
 * cut may succeed and still lose its data. Needs root, loop devices and gcc.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createPrng } from "@pyralog/chain/base";
import { Fleet, PowerCuts, RecordWrites, tinyCache } from "#scenarios";
import type { SoakOptions, SoakReport } from "./suite.ts";

const cuts = 50;
/** Sparse. With under 512 MiB free, a member refuses puts. */
const imageBytes = "2G";
const momentMsMax = 700;
const basePort = 24_356;
const settings = {
  "consensus.timeout_commit": "10ms",
  "consensus.timeout_propose": "1s",
  ...tinyCache,
};
const source = fileURLToPath(new URL("../../../tools/cut-power.c", import.meta.url));

export async function soakPowerCuts({ seed, say }: SoakOptions): Promise<SoakReport> {
  const seeds = String(seed);
  const root = mkdtempSync(join(tmpdir(), "pyralog-power-"));
  const missing = prepare(root);
  if (missing !== undefined) {
    say(`skipped: ${missing}`);
    return { seeds, counts: `skipped: ${missing}`, failures: [] };
  }
  const place = (name: string): string => join(root, name);
  const [image, disk, program] = [place("disk.img"), place("disk"), place("cut-power")];
  const mount = (): void => void execFileSync("mount", ["-o", "loop", image, disk]);
  const prng = createPrng(seed);
  mount();
  const fleet = await Fleet.create({
    home: join(disk, "net"),
    clusters: 1,
    basePort,
    settings,
    servesData: true,
  });
  // Sync the new keys and genesis, since a cut right after set-up is not under test.
  execFileSync("sync", ["-f", disk]);
  const scene = await PowerCuts.create(fleet, prng.fork());
  const records = new RecordWrites(fleet);
  try {
    for (let cut = 1; cut <= cuts; cut++) {
      await scene.goOn();
      await sleep(prng.below(momentMsMax));
      process.kill(fleet.pidOf(0), "SIGSTOP");
      execFileSync(program, [disk]);
      await fleet.kill();
      execFileSync("umount", [disk]);
      mount();
      await scene.seeDisk();
      say(`cut ${cut}: height ${scene.height}, ${scene.acknowledged} payments acknowledged`);
    }
    await scene.check();
    await records.check();
    await fleet.stop();
    const { acknowledged, height, signatures } = scene;
    const counts =
      `${cuts} power cuts on ext4, ${height} heights, ` +
      `${acknowledged} payments and ${records.acknowledged} puts kept, ${signatures} signatures`;
    return { seeds, counts, failures: [] };
  } catch (error) {
    await scene.end();
    return {
      seeds,
      counts: "",
      failures: [error instanceof Error ? error.message : String(error)],
    };
  } finally {
    records.end();
    await fleet.stop();
    spawnSync("umount", ["-l", disk]);
    rmSync(root, { recursive: true, force: true });
  }
}

/** Builds the file system and the helper program. Returns a missing prerequisite, if any. */
function prepare(root: string): string | undefined {
  if (process.getuid?.() !== 0) return "it needs root";
  const image = join(root, "disk.img");
  mkdirSync(join(root, "disk"));
  const steps: readonly (readonly [string, ...string[]])[] = [
    ["gcc", "-O2", "-o", join(root, "cut-power"), source],
    ["truncate", "-s", imageBytes, image],
    ["mkfs.ext4", "-q", "-F", image],
    ["mount", "-o", "loop", image, join(root, "disk")],
    ["umount", join(root, "disk")],
  ];
  for (const [command, ...args] of steps) {
    if (spawnSync(command, args).status !== 0) return `${command} does not work here`;
  }
  return undefined;
}
