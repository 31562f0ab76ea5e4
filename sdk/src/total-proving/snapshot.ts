/**
 * What proving needs, in a folder `totals/ROOT` that only its owner can read: the `commitment`, the
 * `seed` of the salts, the records' `slots`, and the `proofs` so far. It is complete and synced
 * before the commitment is sent, and needs neither the cluster nor the chain afterwards.
 */
import * as fs from "node:fs";
import { join } from "node:path";
import { setImmediate as breathe } from "node:timers/promises";
import { equalBytes, hexFromBytes } from "@pyralog/chain/base";
import { CodecError } from "@pyralog/chain/codec";
import {
  chunkRecords,
  chunksOf,
  chunkStep,
  loadTotals,
  slotBytes,
  TotalsError,
  treeOf,
  type Step,
} from "@pyralog/circuits/totals";
import { commitmentFault, commitmentWire, type Commitment } from "@pyralog/circuits/totals-wires";
import { createDraft, removeDraft, syncFolder } from "#commitments";
import { usage } from "#context";

export interface Snapshot {
  readonly folder: string;
  readonly commitment: Commitment;
  /** The step of all its chunks, whose digest is the root. */
  readonly whole: Step;
}

/** Called with the number of records hashed. */
type Report = (count: { readonly done: number; readonly total: number }) => void;

const chunkBytes = chunkRecords * slotBytes;
const options = { mode: 0o600, flush: true };

/** @param draft `fill` appends the slots, and returns what it has learnt of the records */
export async function writeSnapshot(
  home: string,
  draft: {
    readonly seed: Uint8Array;
    readonly report?: Report;
    fill(append: (slots: Uint8Array) => void): Promise<Omit<Commitment, "root">>;
  },
): Promise<Snapshot> {
  const { seed, report } = draft;
  const folder = createDraft(home);
  try {
    const slots = join(folder, "slots");
    const terms = await draft.fill((bytes) => fs.appendFileSync(slots, bytes, { mode: 0o600 }));
    fs.appendFileSync(slots, "", options);
    // The steps read the slots again when they are proved, from where the folder is by then.
    const place = { folder };
    const whole = await hashSlots(place, { seed, count: terms.count, report });
    const commitment = { ...terms, root: whole.digest };
    fs.writeFileSync(join(folder, "seed"), seed, options);
    fs.writeFileSync(join(folder, "commitment"), commitmentWire.encode(commitment), options);
    syncFolder(folder);
    fs.mkdirSync(parentOf(home), { recursive: true, mode: 0o700 });
    place.folder = join(parentOf(home), hexFromBytes(commitment.root));
    fs.renameSync(folder, place.folder);
    syncFolder(parentOf(home));
    syncFolder(home);
    return { ...place, commitment, whole };
  } finally {
    removeDraft(folder);
  }
}

/** Hashes all slots, so a damaged folder is refused before anything is proved. */
export async function readSnapshot(folder: string, report?: Report): Promise<Snapshot> {
  const damaged = (reason: string): Error =>
    usage(`${folder} is not a whole snapshot of a total (${reason}); copy all of its files again`);
  try {
    const commitment = commitmentWire.decode(fs.readFileSync(join(folder, "commitment")));
    const { count, root } = commitment;
    const fault = commitmentFault(commitment);
    if (fault !== undefined) throw damaged(fault);
    if (fs.statSync(join(folder, "slots")).size !== Number(count) * slotBytes) {
      throw damaged("its slots have the wrong length");
    }
    const seed = fs.readFileSync(join(folder, "seed"));
    const whole = await hashSlots({ folder }, { seed, count, report });
    if (!equalBytes(whole.digest, root)) throw damaged("it does not hash to its root");
    return { folder, commitment, whole };
  } catch (error) {
    const isDamage =
      error instanceof CodecError ||
      error instanceof TotalsError ||
      (error instanceof Error && "syscall" in error);
    throw isDamage ? damaged(error.message) : error;
  }
}

/** Notes the request that is proving the snapshot; undefined once it has ended. */
export function markUnfinished(
  { folder }: Pick<Snapshot, "folder">,
  request: string | undefined,
): void {
  const path = join(folder, "unfinished");
  if (request === undefined) fs.rmSync(path, { force: true });
  else fs.writeFileSync(path, request, options);
}

/** The folders in which this request was interrupted. */
export function findUnfinished(home: string, request: string): readonly string[] {
  const parent = parentOf(home);
  const folders = fs.existsSync(parent) ? fs.readdirSync(parent) : [];
  return folders
    .map((name) => join(parent, name))
    .filter((folder) => {
      const path = join(folder, "unfinished");
      return fs.existsSync(path) && fs.readFileSync(path, "utf8") === request;
    });
}

export function parentOf(home: string): string {
  return join(home, "totals");
}

async function hashSlots(
  place: { readonly folder: string },
  asked: { readonly seed: Uint8Array; readonly count: bigint; readonly report: Report | undefined },
): Promise<Step> {
  const [totals, end] = [await loadTotals(), Number(asked.count)];
  const chunks: Step[] = [];
  for (let index = 0; index < chunksOf(end); index++) {
    const slots = (): Uint8Array => readChunk(place.folder, index);
    chunks.push(chunkStep(totals, { seed: asked.seed, index, slots }));
    asked.report?.({ done: Math.min(end, (index + 1) * chunkRecords), total: end });
    await breathe();
  }
  return treeOf(totals, {
    count: asked.count,
    stepOf: ({ first, isChunk }) => (isChunk ? chunks[first / chunkRecords] : undefined),
  });
}

function readChunk(folder: string, index: number): Uint8Array {
  const file = fs.openSync(join(folder, "slots"), "r");
  try {
    const slots = new Uint8Array(chunkBytes);
    return slots.subarray(0, fs.readSync(file, slots, 0, chunkBytes, index * chunkBytes));
  } finally {
    fs.closeSync(file);
  }
}
