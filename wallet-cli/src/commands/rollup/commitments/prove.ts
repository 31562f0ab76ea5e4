/** `pyralog data prove` and `commitments`: work from the snapshots, without the cluster. */
import { writeFileSync } from "node:fs";
import { bytesFromText } from "@pyralog/chain/base";
import type { Json } from "@pyralog/chain/types";
import {
  chosen,
  claimJson,
  createProof,
  fetchPublished,
  hexOf,
  proofJson,
  type Choice,
} from "@pyralog/sdk/commitments";
import { usage } from "@pyralog/sdk/context";
import { bytesFromBase64Field, shown } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../../context.ts";
import { isDryRun } from "../../data/on-node.ts";

export interface ProveOptions extends Pick<Choice, "root" | "revision"> {
  readonly key: string;
  readonly isBase64: boolean;
  /** Defaults to standard output. */
  readonly file: string | undefined;
}

export async function proveRecord(context: Context, asked: ProveOptions): Promise<void> {
  const { output } = context;
  const { file = "-" } = asked;
  const key = asked.isBase64 ? bytesFromBase64Field(asked.key, "KEY") : bytesFromText(asked.key);
  const proof = await createProof(context, { ...asked, key, ...(await choiceOf(context)) });
  const json = proofJson(proof);
  const text = JSON.stringify(json, undefined, 2).replaceAll(/[^ -~\n]/g, escaped);
  const subject = `proof of ${plain(shown(key))} at revision ${proof.revision}`;
  if (file === "-") {
    output.say(`This is the ${subject}. Save it with --output FILE or > FILE.`);
    return output.answer({ json, text });
  }
  if (isDryRun(context, `write the ${subject} to ${file}`)) return;
  try {
    writeFileSync(file, `${text}\n`, { mode: 0o600 });
  } catch (error) {
    throw usage(`${file} cannot be written: ${error instanceof Error ? error.message : ""}`);
  }
  output.answer({
    json: { file, ...claimJson(proof) },
    text: `The ${subject} is in ${file}. Check it with \`pyralog data verify ${file}\`.`,
  });
}

export async function listCommitments(context: Context): Promise<void> {
  const commitments: Json[] = [];
  const rows: string[][] = [];
  for (const snapshot of chosen(context, await choiceOf(context))) {
    const { root, prefix, revision, count, owner, folder } = snapshot;
    const published = await fetchPublished(context, snapshot);
    const height = published?.height ?? null;
    commitments.push({ ...claimJson(snapshot), height, folder });
    const cells = [hexOf(root).slice(0, 16), plain(shown(prefix)), revision, count];
    rows.push([...cells, height ?? "not on this chain", owner].map(String));
  }
  const head = ["ROOT", "PREFIX", "REVISION", "RECORDS", "HEIGHT", "OWNER"];
  const none = "No commitments are kept here; make one with `pyralog data commit PREFIX`.";
  const text = rows.length === 0 ? none : tableFromRows(head, rows);
  context.output.answer({ json: { commitments }, text });
}

async function choiceOf(context: Context): Promise<Choice> {
  const { home, options } = context;
  const { from } = options;
  if (from === undefined) return { home };
  const { prefix } = await context.chain();
  return { home, owner: context.spelled(context.party(from, prefix).address, prefix).address };
}

/** ASCII survives every shell's redirection, and the output's filter for control characters. */
function escaped(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
