/** `pyralog data export`: the records as they were at one revision, in key order. */
import { once } from "node:events";
import { createWriteStream, existsSync, realpathSync, renameSync, rmSync, statSync } from "node:fs";
import { pipeline } from "node:stream/promises";
import { ClientError } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import {
  createProgress,
  onNode,
  rangeOf,
  readPages,
  recordsText,
  revisionFrom,
  type Connection,
  type DataPlace,
  type Page,
  type Pair,
} from "@pyralog/sdk/data";
import type { Context } from "../context.ts";
import { formatFrom, type Format } from "./file-record.ts";
import { jsonLinesFrom } from "./json-lines.ts";
import { isDryRun } from "./on-node.ts";

interface Export extends DataPlace {
  /** `-` is standard output. */
  readonly file: string;
  readonly prefix: string;
  readonly format: string | undefined;
  readonly revision: string | undefined;
}

interface Tally {
  records: number;
  leased: number;
  revision: bigint;
}

export async function exportRecords(context: Context, asked: Export): Promise<void> {
  const { output } = context;
  const { file } = asked;
  const format = formatFrom(asked.format) ?? (/\.csv$/i.test(file) ? "csv" : "jsonl");
  const range = {
    ...rangeOf({ key: asked.prefix, isPrefix: true }),
    revision: revisionFrom(asked),
  };
  if (file === "-" && output.json) {
    throw usage("--json keeps standard output for its one object; name a file for the records");
  }
  if (isDryRun(context, `export to ${file} as ${format}`)) return;
  if (file !== "-" && isFile(file)) await context.prompter.confirm(`Replace ${file}?`);
  const tally = { records: 0, leased: 0, revision: 0n };
  const work = (_: unknown, connection: Connection): Promise<void> =>
    writeTo(file, textsOf(context, { pages: readPages(connection, range), format, tally }));
  try {
    await onNode(context, { place: asked, work });
  } catch (error) {
    // A reader such as `head` has closed the pipe.
    if (error instanceof Error && "code" in error && error.code === "EPIPE") return;
    throw explained(error, file);
  }
  answerExported(context, { tally, file, format });
}

function answerExported(
  { output }: Context,
  done: { readonly tally: Tally; readonly file: string; readonly format: Format },
): void {
  const { tally, file, format } = done;
  const { records, leased, revision } = tally;
  if (leased > 0) {
    output.say(`warning: leases are not exported; ${recordsText(leased)} will import without one`);
  }
  const text = `${recordsText(records)} exported (revision ${revision})`;
  if (file === "-") output.say(text);
  else output.answer({ json: { records, leased, revision: String(revision), file, format }, text });
}

async function* textsOf(
  { output }: Context,
  of: { readonly pages: AsyncIterable<Page>; readonly format: Format; readonly tally: Tally },
): AsyncGenerator<string> {
  const { pages, format, tally } = of;
  const csv = format === "csv" ? await import("./csv.ts") : undefined;
  const textFrom: (records: readonly Pair[]) => string = csv?.csvFrom ?? jsonLinesFrom;
  const report = createProgress(output, "Exported");
  let header = csv?.csvHeader ?? "";
  for await (const { records, revision, total } of pages) {
    yield header + textFrom(records);
    header = "";
    tally.revision = revision;
    tally.records += records.length;
    tally.leased += records.filter(({ lease }) => lease !== 0n).length;
    if (tally.records < total) report({ done: tally.records, total });
  }
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** A file appears only when it is complete; a pipe or a device is written to directly. */
async function writeTo(file: string, texts: AsyncIterable<string>): Promise<void> {
  if (file === "-") return pipeline(texts, process.stdout, { end: false });
  if (existsSync(file) && !isFile(file)) return pipeline(texts, createWriteStream(file));
  const target = existsSync(file) ? realpathSync(file) : file;
  const partial = `${target}.${process.pid}.partial`;
  const stream = createWriteStream(partial, { flags: "wx", mode: 0o600, flush: true });
  await once(stream, "ready");
  try {
    await pipeline(texts, stream);
    renameSync(partial, target);
  } finally {
    rmSync(partial, { force: true });
  }
}

function explained(error: unknown, file: string): unknown {
  if (error instanceof Error && "syscall" in error) {
    return usage(`${file === "-" ? "standard output" : file} cannot be written: ${error.message}`);
  }
  if (!(error instanceof ClientError && error.message.includes("compacted"))) return error;
  const message = `${error.message}; export a later revision, and do not compact meanwhile`;
  return new ClientError({ code: error.code, message, facts: error.facts, cause: error });
}
