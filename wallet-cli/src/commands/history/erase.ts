/** `pyralog history erase`. */
import { rootRole, type DataPlace } from "@pyralog/sdk/data";
import { eraseHistory, type Erased } from "@pyralog/sdk/history-log";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { keyFrom, onHistory } from "./request.ts";

export async function eraseKey(
  context: Context,
  words: DataPlace & { readonly key: string; readonly compact: boolean },
): Promise<void> {
  const { compact } = words;
  const key = keyFrom(words.key);
  if (isDryRun(context, `delete ${words.key} and erase its logged values`)) return;
  await context.prompter.confirm(`Delete ${words.key}, and erase its logged values for good?`);
  const erased = await onHistory(context, {
    place: words,
    needs: rootRole,
    work: (port) => eraseHistory(port, { key, compact }),
  });
  const { index, isDeleted, compactRevision } = erased;
  const left = leftAfter(erased);
  const done = `${isDeleted ? "is deleted" : "has no record"}, and its logged values are erased`;
  context.output.answer({
    json: { index, isDeleted, compactRevision: String(compactRevision), left },
    text: [`${words.key} ${done}. What is left:`, ...left.map((line) => `- ${line}`)].join("\n"),
  });
}

function leftAfter({ compactRevision, isReplicated }: Erased): readonly string[] {
  const compaction = `etcdctl compact --physical ${compactRevision}`;
  const store = `its old values in the store, until \`${compaction}\``;
  const peers = "other clusters' copies and the replication's change log; erase it there too";
  return [
    ...(compactRevision === 0 ? [] : [store]),
    "their bytes on disk, until `etcdctl defrag --cluster` and later writes replace the Raft log",
    ...(isReplicated ? [peers] : []),
    "backups, exports and proof files from before",
    "any data/cluster.previous-… that a restore or a reset left in a member's home",
    "the key itself in the log, with who changed it and when",
  ];
}
