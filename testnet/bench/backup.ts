/** The CPU that three members spend per put with an encrypted backup to S3, and without one. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { startSeaweed } from "../test/judge/backup/seaweed.ts";
import { puts } from "./cluster/loads.ts";
import {
  microsOf,
  onSide,
  startSide,
  stopSides,
  untilReady,
  type Side,
} from "./cluster/three-members.ts";
import { median, type Figure } from "./measure.ts";

const basePort = 24_656;
const count = 30_000;
const rounds = 3;
/** Longer than the default interval, so that each round includes shipping its last puts. */
const shipMs = 5_500;
/** The curve's base point: nobody needs to decrypt this backup. */
const recipient = bech32FromBytes({ prefix: "age", bytes: new Uint8Array(32).with(0, 9) });

export async function run(report: (figure: Figure) => void): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const seaweed = await startSeaweed(directory, basePort + 200);
  const sides: Side[] = [];
  try {
    const settings = {
      "backup.url": seaweed.url,
      "backup.recipients": recipient,
      "backup.s3_endpoint": `http://127.0.0.1:${seaweed.port}`,
      "backup.s3_path_style": "true",
      "backup.s3_credentials_file": seaweed.credentialsFile,
    };
    sides.push(startSide(directory, { port: basePort, settings: {} }));
    sides.push(startSide(directory, { port: basePort + 100, settings }));
    for (const member of sides.flat()) await untilReady(member);
    report(await compare(sides));
  } finally {
    await stopSides(sides);
    await seaweed.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Both sides take their load at the same time, and so share the machine's noise. */
async function compare(sides: readonly Side[]): Promise<Figure> {
  const measured: (readonly number[])[] = [];
  // The first round warms up the JIT compiler.
  for (let round = 0; round <= rounds; round++) {
    const before = sides.map(microsOf);
    await Promise.all(sides.map((side) => onSide(side, (client) => puts.run(client, count))));
    const endMs = Date.now();
    await sleep(shipMs);
    while ((await shippedMsOf(sides[1])) < endMs) await sleep(500);
    if (round > 0)
      measured.push(sides.map((side, at) => (microsOf(side) - (before[at] ?? 0)) / count));
  }
  const ratios = measured.map(([off = 0, on = 0]) => on / off);
  const [off, on] = [0, 1].map((at) => median(measured.map((one) => one[at] ?? 0)).toFixed(0));
  const spread = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  return {
    figure: "CPU per put, encrypted backup ÷ none (goal 1.15)",
    value: median(ratios),
    unit: "×",
    compared: `${on} µs with, ${off} µs without; rounds ${spread}`,
  };
}

async function shippedMsOf(side: Side = []): Promise<number> {
  const pages = side.map(async ({ port }) =>
    (await fetch(`http://127.0.0.1:${port + 2}/metrics`)).text(),
  );
  const line = /^pyralog_backup_last_success_timestamp_seconds (.*)$/m;
  const seconds = Math.max(
    ...(await Promise.all(pages)).map((page) => Number(line.exec(page)?.[1])),
  );
  if (seconds > 0) return 1_000 * seconds;
  throw new Error("the cluster has shipped no backup");
}
