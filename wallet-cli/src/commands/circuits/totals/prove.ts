/** `pyralog proof total` and `proof merge`. */
import type { ProvingProgress } from "@pyralog/circuits/totals-prover";
import { usage } from "@pyralog/sdk/context";
import { createProgress, recordsText } from "@pyralog/sdk/data";
import * as steps from "@pyralog/sdk/total-proving";
import { commitmentOf } from "@pyralog/sdk/totals";
import type { Context } from "../../context.ts";
import { withProgress } from "../../proving/progress.ts";
import { commitSnapshot, publish, type RecordFlags } from "./commit.ts";
import { assertWritable, readProofFile, writeProofFile } from "./files.ts";
import { commitmentJson } from "./read.ts";

type TotalFlags = Readonly<Record<"output" | "snapshot" | "part", string | undefined>> & {
  readonly records: RecordFlags;
};

export async function proveTotal(context: Context, flags: TotalFlags): Promise<void> {
  assertFlags(context, flags);
  const { records, snapshot: folder } = flags;
  const part = flags.part === undefined ? undefined : partFrom(flags.part);
  const file = flags.output ?? (part ? `part-${part.index}-of-${part.of}.proof` : "total.proof");
  if (!records.commitOnly) assertWritable(file);
  const snapshot =
    folder === undefined
      ? await commitSnapshot(context, records)
      : await steps.readSnapshot(folder, createProgress(context.output, "Hashed"));
  if (snapshot === undefined) return;
  if (records.commitOnly) {
    const commitment = commitmentJson(commitmentOf(snapshot.commitment));
    const text = `Next: pyralog proof total --snapshot ${snapshot.folder}`;
    return context.output.answer({ json: { snapshot: snapshot.folder, commitment }, text });
  }
  // A machine that proves a part needs no node.
  if (folder !== undefined && part === undefined) await publish(context, snapshot);
  const progress = sayingProofs(context);
  const proved = await withProgress(context, () =>
    steps.proveSnapshot(snapshot, { part, progress }),
  );
  writeProofFile(file, proved);
  if (part === undefined) steps.markUnfinished(snapshot, undefined);
  answerProved(context, { proved, file, more: { snapshot: snapshot.folder } });
}

export async function mergeTotals(
  context: Context,
  { files, output: file }: { readonly files: readonly string[]; readonly output: string },
): Promise<void> {
  assertWritable(file);
  const named = files.map((name) => ({ name, content: readProofFile(name) }));
  const options = {
    home: context.home,
    progress: sayingProofs(context),
    keep: (proved: steps.Proved) => writeProofFile(file, proved),
  };
  const proved = await withProgress(context, () => steps.mergeFiles(named, options));
  answerProved(context, { proved, file });
}

function assertFlags({ options }: Context, { records, snapshot, part, output }: TotalFlags): void {
  if (options.wait !== undefined && options.wait !== "block") {
    throw usage("a total waits for its commitment's block; omit --wait");
  }
  if (records.commitOnly && output !== undefined) throw usage("--commit-only writes no --output");
  if (snapshot === undefined) {
    if (part === undefined) return;
    throw usage("--part needs --snapshot: run with --commit-only, and copy that folder");
  }
  if (options.dryRun === true) throw usage("--snapshot has no dry run; omit --dry-run");
  if (Object.values(records).some((value) => value !== undefined && value !== false)) {
    throw usage("a snapshot fixes the records and the field; give only --part and --output");
  }
}

function partFrom(text: string): steps.Part {
  const [, index, of] = /^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? [];
  return { index: Number(index), of: Number(of) };
}

function sayingProofs({ output }: Context): (progress: ProvingProgress) => void {
  let start: { readonly done: number; readonly ms: number } | undefined;
  return ({ done, total, prover }) => {
    if (start === undefined) {
      start = { done, ms: performance.now() };
      const how =
        prover === "native" ? "natively" : "in WebAssembly (`pyralog prover build` is faster)";
      return output.say(`Proving ${total - done} of ${total} steps ${how} …`);
    }
    const leftMs = ((performance.now() - start.ms) / (done - start.done)) * (total - done);
    const left = done === total ? "" : `; about ${Math.ceil(leftMs / 60_000)} min left`;
    output.say(`Proved ${done} of ${total} steps${left}.`);
  };
}

function answerProved(
  { output }: Context,
  answer: { readonly proved: steps.Proved; readonly file: string; readonly more?: object },
): void {
  const { proved, file, more } = answer;
  const { content, commitments, count, sum } = proved;
  const json = { file, bytes: content.length, count, sum: sum ?? null, ...more };
  output.answer({
    json: { ...json, commitments: commitments.map(commitmentJson) },
    text:
      sum === undefined
        ? `Wrote ${file}, a part of ${recordsText(count)}. It does not hide them: ` +
          "keep it private.\nNext: pyralog proof merge, with the files of all parts"
        : `Wrote ${file}: ${recordsText(count)} with the sum ${sum}.\n` +
          `Next: pyralog proof verify ${file}`,
  });
}
