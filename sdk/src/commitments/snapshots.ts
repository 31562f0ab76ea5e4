/**
 * A commitment's proving data, in a folder that only its owner can read: the records, the tree, and
 * `commitment.json` with the salts' seed. Once complete and synced, and before the root is sent,
 * the folder is named after its root.
 */
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { hexFromBytes } from "@pyralog/chain/base";
import { usage, type CallContext } from "#context";
import { fieldsOf, parseJson, readInputFile } from "#files";
import { claimFrom, claimJson, claimNames, hexAt, hexOf, textAt, type Claim } from "./claim.ts";

export interface Snapshot extends Claim {
  readonly folder: string;
  readonly seed: Uint8Array;
  /** As ISO 8601, by this machine's clock. */
  readonly created: string;
}

const description = "commitment.json";
const names = [...claimNames, "seed", "created"];

/** Creates an empty draft folder, and removes drafts left by killed processes. */
export function createDraft(home: string): string {
  const parent = parentOf(home);
  fs.mkdirSync(parent, { recursive: true, mode: 0o700 });
  for (const name of fs.readdirSync(parent)) {
    const pid = /^draft-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !isRunning(Number(pid))) removeDraft(join(parent, name));
  }
  return fs.mkdtempSync(join(parent, `draft-${process.pid}-`));
}

/** Does nothing once the draft has been kept. */
export function removeDraft(folder: string): void {
  fs.rmSync(folder, { recursive: true, force: true });
}

/** Returns the folder's permanent path. */
export function keepDraft({ folder, seed, created, ...claim }: Snapshot): string {
  const text = JSON.stringify({ ...claimJson(claim), seed: hexFromBytes(seed), created });
  fs.writeFileSync(join(folder, description), `${text}\n`, { mode: 0o600, flush: true });
  syncFolder(folder);
  const kept = join(dirname(folder), hexOf(claim.root));
  fs.renameSync(folder, kept);
  syncFolder(dirname(folder));
  return kept;
}

/** The newest first. A damaged one is left out with a warning, so the others stay usable. */
export function listSnapshots(context: CallContext, home: string): readonly Snapshot[] {
  const parent = parentOf(home);
  const entries = fs.existsSync(parent) ? fs.readdirSync(parent) : [];
  return entries
    .filter((name) => /^[0-9a-f]{64}$/.test(name))
    .flatMap((name) => {
      try {
        return [readSnapshot(join(parent, name))];
      } catch (error) {
        if (!(error instanceof Error && "code" in error)) throw error;
        context.output.say(`warning: a commitment is left out: ${error.message}`);
        return [];
      }
    })
    .toSorted((one, other) => Date.parse(other.created) - Date.parse(one.created));
}

function readSnapshot(folder: string): Snapshot {
  const place = join(folder, description);
  const fields = fieldsOf(parseJson(readInputFile(place), place), { place, names });
  const claim = claimFrom({ fields, place });
  if (hexOf(claim.root) !== basename(folder)) throw usage(`${place} describes another root`);
  const source = { fields, place };
  return { ...claim, folder, seed: hexAt(source, "seed"), created: textAt(source, "created") };
}

function parentOf(home: string): string {
  return join(home, "commitments");
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return !(error instanceof Error && "code" in error && error.code === "ESRCH");
  }
}

export function syncFolder(path: string): void {
  if (process.platform === "win32") return;
  const descriptor = fs.openSync(path, "r");
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}
