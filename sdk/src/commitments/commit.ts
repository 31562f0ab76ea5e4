/** Copies a prefix at one revision, hashes it, and publishes the root. */
import { randomBytes } from "node:crypto";
import { bytesFromText, compareBytes, emptyBytes } from "@pyralog/chain/base";
import { recordsMax, rootOf, type Scope } from "@pyralog/circuits/commitments";
import { ClientError } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import {
  createProgress,
  onNode,
  rangeOf,
  readPages,
  recordsText,
  revisionFrom,
  type Connection,
  type DataPlace,
} from "#data";
import { sendOperation, type RollupPerson, type Sent } from "#rollup";
import { plain } from "#text";
import { hexOf, type Claim } from "./claim.ts";
import { RecordFile } from "./record-file.ts";
import { createDraft, keepDraft, removeDraft } from "./snapshots.ts";
import { writeTree } from "./tree-file.ts";

export interface Selection extends DataPlace {
  readonly prefix: string;
  /** Defaults to the current revision. */
  readonly revision: string | undefined;
}

interface Order extends Selection {
  readonly person: RollupPerson;
  /** The snapshot is kept below this directory. */
  readonly home: string;
}

/** The snapshot is on disk before the root is sent, so no published root lacks its records. */
export async function publishCommitment(
  context: CallContext,
  order: Order,
): Promise<{ readonly sent: Sent; readonly claim: Claim }> {
  const { person, home } = order;
  person.rollup.assertOpen();
  const { address: owner } = context.spelled(person.key.address, person.chain.prefix);
  const seed = new Uint8Array(randomBytes(32));
  const folder = await onDisk(home, () => createDraft(home));
  try {
    const taken = await onDisk(home, () => takeSnapshot(context, { ...order, folder, seed }));
    const claim = { ...taken, rollupId: person.rollup.id, owner };
    const records = `${recordsText(claim.count)} under "${plain(order.prefix)}"`;
    const sent = await sendOperation(context, {
      person,
      operation: { kind: "commitment", dataRoot: claim.root },
      doing: [`commits to ${records} at revision ${claim.revision}`, `root ${hexOf(claim.root)}`],
      shown: "the address, the root",
      confirmed() {
        const kept = keepDraft({ ...claim, folder, seed, created: new Date().toISOString() });
        context.output.say(`Proofs need ${kept}; back it up.`);
      },
    });
    return { sent, claim };
  } finally {
    removeDraft(folder);
  }
}

/** Reads all records before hashing, so that the revision is needed only briefly. */
async function takeSnapshot(
  context: CallContext,
  order: Selection & { readonly folder: string; readonly seed: Uint8Array },
): Promise<Scope & { readonly root: bigint }> {
  const { folder, seed } = order;
  const file = await RecordFile.open(folder, "wx+");
  try {
    const scope = await onNode(context, {
      place: order,
      work: (_, connection) => copyRecords(context, { ...order, connection, file }),
    });
    const { count } = scope;
    const progress = createProgress(context.output, "Hashed");
    const report = (done: number): void => progress({ done, total: count });
    const top = await writeTree(folder, { count, seed, report, recordAt: (at) => file.at(at) });
    await file.sync();
    return { ...scope, root: rootOf(scope, top) };
  } finally {
    await file.close();
  }
}

async function copyRecords(
  { output }: CallContext,
  asked: Selection & { readonly connection: Connection; readonly file: RecordFile },
): Promise<Scope> {
  const { prefix, connection, file } = asked;
  const range = { ...rangeOf({ key: prefix, isPrefix: true }), revision: revisionFrom(asked) };
  const report = createProgress(output, "Read");
  let [count, revision, last] = [0, 0n, emptyBytes];
  for await (const page of readPages(connection, range)) {
    if (page.total > recordsMax)
      throw usage(`a commitment holds ${recordsText(recordsMax)} at most`);
    for (const { key } of page.records) {
      if (compareBytes(last, key) >= 0) {
        const message = "the cluster returned keys out of order";
        throw new ClientError({ code: "ANSWER_MALFORMED", message });
      }
      last = key;
    }
    await file.append(page.records);
    [count, revision] = [count + page.records.length, page.revision];
    report({ done: count, total: page.total });
  }
  if (count > 0) return { prefix: bytesFromText(prefix), revision, count };
  const message = `no key begins with "${plain(prefix)}" at revision ${revision}; nothing was sent`;
  throw new CommandError({ code: "KEY_UNKNOWN", message });
}

async function onDisk<Value>(home: string, work: () => Value | Promise<Value>): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`the records cannot be kept in ${home}, so nothing was sent: ${error.message}`);
  }
}
