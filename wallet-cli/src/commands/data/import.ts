/** `pyralog data import`: the whole file is checked first, so that a bad line changes nothing. */
import type { FileHandle } from "node:fs/promises";
import { ChainError } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import {
  createProgress,
  onNode,
  recordsText,
  RecordWriter,
  roundsOf,
  type Batch,
  type Connection,
  type DataPlace,
  type FileRecord,
} from "@pyralog/sdk/data";
import type { Context } from "../context.ts";
import { formatFrom, type Format } from "./file-record.ts";
import { openInput, textOf } from "./input-file.ts";
import { readJsonLines } from "./json-lines.ts";

interface Source {
  readonly handle: FileHandle;
  readonly name: string;
  /** Undefined to detect the format from the content. */
  readonly format: Format | undefined;
}

export async function importRecords(
  context: Context,
  asked: DataPlace & { readonly file: string; readonly format: string | undefined },
): Promise<void> {
  const { file, user } = asked;
  const format = formatFrom(asked.format);
  if (file === "-" && user !== undefined && context.options.passwordFile === undefined) {
    throw usage("standard input has the records; give the password with --password-file");
  }
  const handle = await openInput(file);
  try {
    const source = { handle, name: file === "-" ? "standard input" : file, format };
    const total = await check(context, source);
    if (context.options.dryRun === true) {
      const text = `would import ${recordsText(total)}; nothing was sent (--dry-run)`;
      return context.output.answer({ json: { dryRun: true, records: total }, text });
    }
    const revision = await onNode(context, {
      place: asked,
      work: (_, connection) => send(context, { source, total, connection }),
    });
    context.output.answer({
      json: { records: total, revision: total === 0 ? null : String(revision) },
      text: `${recordsText(total)} imported${total === 0 ? "" : ` (revision ${revision})`}`,
    });
  } finally {
    await handle.close();
  }
}

async function* recordsIn({ handle, name, format }: Source): AsyncGenerator<readonly FileRecord[]> {
  const { value: start = "" } = await textOf(handle, name).next();
  const texts = textOf(handle, name);
  const seemsJson = /^\s*[[{]/.test(start) || /\.(?:jsonl?|ndjson)$/i.test(name);
  if (format === undefined ? seemsJson : format === "jsonl") {
    yield* readJsonLines(texts, name);
  } else {
    const { readCsv } = await import("./csv.ts");
    yield* readCsv(texts, { name, start });
  }
}

/** Returns the number of records. */
async function check({ output }: Context, source: Source): Promise<number> {
  const report = createProgress(output, "Checked");
  let done = 0;
  for await (const records of recordsIn(source)) {
    done += records.length;
    report({ done });
  }
  return done;
}

/** Returns the revision of the last batch. */
async function send(
  { output }: Context,
  work: { readonly source: Source; readonly total: number; readonly connection: Connection },
): Promise<bigint> {
  const { source, total, connection } = work;
  const writer = new RecordWriter(connection);
  if (!(await writer.open())) output.say("This server has no bulk stream; using transactions.");
  const report = createProgress(output, "Imported");
  let done = 0;
  const write = async (batches: readonly Batch[], count: number): Promise<void> => {
    try {
      await writer.write(batches);
    } catch (error) {
      throw interrupted(error, { batch: writer.failed, done });
    }
    done += count;
    report({ done, total });
  };
  // The next round is read and encoded while the cluster stores this one.
  let writing: Promise<unknown> = Promise.resolve();
  try {
    for await (const round of roundsOf(recordsIn(source))) {
      const batches = writer.cut(round);
      await writing;
      writing = write(batches, round.length);
      // A failure is thrown where it is awaited, and must not count as unhandled until then.
      void Promise.allSettled([writing]);
    }
  } finally {
    await writing;
  }
  return writer.revision;
}

function interrupted(
  cause: unknown,
  { batch, done }: { readonly batch: readonly FileRecord[]; readonly done: number },
): unknown {
  if (!(cause instanceof ChainError)) return cause;
  const lines = batch.map(({ line }) => line);
  const [first, last] = [Math.min(...lines), Math.max(...lines)];
  const place = first === last ? `line ${first}` : `lines ${first} to ${last}`;
  const misfit = batch.find(({ key }) =>
    cause.message.endsWith(`, key "${Buffer.from(key, "latin1").toString()}")`),
  );
  const where = misfit === undefined ? `(in the batch of ${place})` : `at line ${misfit.line}`;
  const stored =
    done === 0
      ? "Some records may be stored"
      : `The first ${recordsText(done)} and perhaps some later ones are stored`;
  const message = `${cause.message} ${where}. ${stored}; importing the file again is safe`;
  return new ChainError({ code: cause.code, message, facts: cause.facts, cause });
}
