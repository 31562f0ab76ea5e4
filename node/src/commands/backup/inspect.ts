/** `pyralogd backup list` and `pyralogd backup verify`. Neither changes a home or a backup. */
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkFiles, clusterIdOf, filesOf, historyOf, loadCatalog, planRestore } from "#backup";
import { textFromWindow, type Plan, type Reader, type Timeline } from "#backup";
import { CommandError, createHome, createNodeKey, createValidatorKey } from "#config";
import { removeGradually } from "#io";
import { restoreRecords } from "../cluster/restore.ts";
import { allShardsName, recordsName } from "./layout.ts";
import { isStoreUrl, refuseStoreFlags, targetOf, withReader } from "./store-access.ts";
import type { StoreFlags } from "./store-access.ts";
import { unpackFile } from "./unpack-file.ts";
import { saveRecords, unpackHome } from "./unpack-point.ts";

export interface InspectOptions extends StoreFlags {
  readonly home: string;
  readonly url?: string | undefined;
  readonly json?: boolean | undefined;
}

export function listBackup(options: InspectOptions): Promise<string> {
  return withReader(options, async ({ store }) => {
    const [{ url }, { from }] = [store, options];
    const catalog = await loadCatalog(store);
    const histories = from === undefined ? catalog : [historyOf(catalog, { url, from })];
    if (options.json === true) {
      return JSON.stringify({ url, timelines: histories.flat().map(factsOf) });
    }
    if (histories.length === 0) return `${url} holds no backup`;
    return histories.map((history) => history.flatMap(linesOf).join("\n")).join("\n\n");
  });
}

function factsOf(timeline: Timeline): object {
  const { head, links, from, to } = timeline;
  return {
    timeline: head.timeline,
    cluster: clusterIdOf(timeline),
    name: head.clusterName,
    from: pointOf(from),
    to: pointOf(to),
    encrypted: head.recipients !== "",
    hasKeys: head.home !== undefined,
    snapshots: head.snapshots.map((one) => ({ ...pointOf(one), ...one.file })),
    segments: links.length,
    missing: missingIn(timeline),
  };
}

function pointOf({ timeMs, revision }: Timeline["to"]): object {
  return { time: new Date(timeMs), revision: String(revision) };
}

function linesOf(timeline: Timeline): readonly string[] {
  const { head, links } = timeline;
  const bytes = filesOf(timeline).reduce((sum, file) => sum + file.bytes, 0);
  const keys = head.home === undefined ? "without keys" : "with keys and settings";
  return [
    textFromWindow(timeline),
    `  snapshots: ${head.snapshots.length} (${bytes} bytes), segments: ${links.length}; ` +
      `${head.recipients === "" ? "not " : ""}encrypted, ${keys}`,
    ...missingIn(timeline).map((path) => `  missing: ${path}`),
  ];
}

function missingIn({ links }: Timeline): readonly string[] {
  return links.flatMap((link) => (link.kind === "missing" ? [link.path] : []));
}

/** @throws CommandError that names every file which is missing or altered */
export async function verifyBackup(options: InspectOptions): Promise<string> {
  const { url, from } = options;
  const target = targetOf(options);
  const into = mkdtempSync(join(tmpdir(), "pyralog-verify-"));
  try {
    if (url !== undefined && !isStoreUrl(url)) return await verifyFile({ ...options, url }, into);
    return await withReader(options, async (reader) => {
      const catalog = await loadCatalog(reader.store);
      const plan = planRestore(catalog, { url: reader.store.url, target, from });
      return verifyPlan(plan, { ...options, reader, into });
    });
  } finally {
    await removeGradually(into);
  }
}

async function verifyPlan(
  plan: Plan,
  run: InspectOptions & { readonly reader: Reader; readonly into: string },
): Promise<string> {
  const { reader, into, json } = run;
  const { url } = reader.store;
  const { timeline } = plan.timeline.head;
  const { files, problems } = await checkFiles(plan.history, reader);
  if (problems.length > 0) {
    if (json === true) process.stdout.write(`${JSON.stringify({ ok: false, url, problems })}\n`);
    const message = [`${problems.length} of ${files} files cannot be used:`, ...problems];
    throw new CommandError({ code: "BACKUP_UNUSABLE", message: message.join("\n  ") });
  }
  if (plan.latest.home !== undefined) await unpackHome(plan, run);
  const { revision, compared } = await saveRecords(plan, run);
  reader.progress?.({ what: "restoring into a temporary home", done: 0, total: 0 });
  await restoreInto(into);
  const hashes = compared.map(({ hash, ...at }) => ({ revision: String(at.revision), hash }));
  const facts = { ok: true, url, timeline, files, revision: String(revision), hashes };
  if (json === true) return JSON.stringify(facts);
  return [
    `all ${files} files are whole, and timeline ${timeline} restores to revision ${revision}`,
    ...hashes.map((one) => `hash ${one.hash} at revision ${one.revision} is the live cluster's`),
    ...(hashes.length > 0 ? [] : ["the cluster recorded no hash between snapshot and this point"]),
  ].join("\n");
}

async function verifyFile(
  options: InspectOptions & { readonly url: string },
  into: string,
): Promise<string> {
  const { url: file, json } = options;
  refuseStoreFlags(options, file);
  await unpackFile({ ...options, file }, into);
  const records = existsSync(join(into, recordsName));
  for (const name of [recordsName, allShardsName]) {
    if (existsSync(join(into, name))) await restoreInto(into, name);
  }
  if (json === true) return JSON.stringify({ ok: true, file, records });
  return `${file} matches its checksum${records ? ", and its records restore" : ""}`;
}

/** The temporary home has keys of its own, and is never started. */
async function restoreInto(directory: string, name: string = recordsName): Promise<void> {
  const home = join(directory, `home-of-${name}`);
  const keys = { nodeKey: createNodeKey(), validatorKey: createValidatorKey() };
  await createHome({ home, ...keys, genesis: undefined, settings: { mode: "single" } });
  await restoreRecords({ home, file: join(directory, name), fence: false });
}
