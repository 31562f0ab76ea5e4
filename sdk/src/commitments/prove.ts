/** Proves a record from a snapshot, without the cluster. */
import { equalBytes } from "@pyralog/chain/base";
import { opensRoot, saltOf } from "@pyralog/circuits/commitments";
import { CommandError, usage, type CallContext } from "#context";
import { revisionFrom, shown } from "#data";
import { plain } from "#text";
import { hexOf } from "./claim.ts";
import type { RecordProof } from "./proof-file.ts";
import { fetchPublished } from "./published.ts";
import { RecordFile } from "./record-file.ts";
import { listSnapshots, type Snapshot } from "./snapshots.ts";
import { readPath } from "./tree-file.ts";

/** Filters for commitments; the newest match is used. */
export interface Choice {
  /** The snapshots are below this directory. */
  readonly home: string;
  /** A root in hexadecimal, or its beginning. */
  readonly root?: string | undefined;
  readonly revision?: string | undefined;
  readonly owner?: string | undefined;
}

/**
 * Uses the newest commitment on the chain whose prefix covers the key. It does not fall back to an
 * older one, which would prove a record that has since been deleted.
 */
export async function createProof(
  context: CallContext,
  asked: Choice & { readonly key: Uint8Array },
): Promise<RecordProof> {
  const { key } = asked;
  const covering = chosen(context, asked).filter(({ prefix }) =>
    equalBytes(key.subarray(0, prefix.length), prefix),
  );
  for (const snapshot of covering) {
    if ((await fetchPublished(context, snapshot)) !== undefined) return openRecord(snapshot, key);
    context.output.say(`Commitment ${hexOf(snapshot.root)} is not final on this chain; skipped.`);
  }
  const name = plain(shown(key));
  throw keyUnknown(
    covering.length === 0
      ? `no matching commitment in ${asked.home} covers ${name}; ` +
          "`pyralog data commitments` lists them, and `pyralog data commit PREFIX` makes one"
      : `no commitment that covers ${name} is final on this chain; wait for it, or commit again`,
  );
}

export function chosen(context: CallContext, choice: Choice): readonly Snapshot[] {
  const { home, root = "", revision, owner } = choice;
  const wanted = revisionFrom({ revision });
  return listSnapshots(context, home)
    .filter((snapshot) => hexOf(snapshot.root).startsWith(root.toLowerCase()))
    .filter((snapshot) => wanted === 0n || snapshot.revision === wanted)
    .filter((snapshot) => owner === undefined || snapshot.owner === owner);
}

async function openRecord(snapshot: Snapshot, key: Uint8Array): Promise<RecordProof> {
  const { folder, root, revision } = snapshot;
  const damaged = (reason: string): CommandError =>
    usage(`the commitment in ${folder} is damaged (${reason}); restore the folder from a backup`);
  const proof = await readProof(snapshot, key).catch((error: unknown) => {
    const isFileFault = error instanceof RangeError || (error instanceof Error && "errno" in error);
    throw isFileFault ? damaged(error.message) : error;
  });
  if (proof === undefined) {
    throw keyUnknown(
      `${plain(shown(key))} was not among the records committed at revision ${revision}; ` +
        "commit again, or choose an earlier commitment with --root or --revision",
    );
  }
  if (opensRoot(proof, root)) return proof;
  throw damaged("the record does not match the root");
}

async function readProof(snapshot: Snapshot, key: Uint8Array): Promise<RecordProof | undefined> {
  const { folder, seed, created: _, ...claim } = snapshot;
  const records = await RecordFile.open(folder, "r");
  try {
    const index = records.indexOf(key, claim.count);
    if (index === undefined) return undefined;
    const path = await readPath(folder, { index, count: claim.count });
    return { ...claim, ...records.at(index), index, salt: saltOf(seed, index), path };
  } finally {
    await records.close();
  }
}

function keyUnknown(message: string): CommandError {
  return new CommandError({ code: "KEY_UNKNOWN", message });
}
