/** `pyralogd backup`: records, keys, configuration and chain of one node in one file. */
import * as fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { archiveOf, encryptTo, homeEntries, PinnedFiles, unwritable } from "#backup";
import {
  CommandError,
  heightSigned,
  loadConfig,
  recipientFromText,
  refuseUnderCometbft,
  requireNodeHome,
  syncDirectory,
  type Config,
} from "#config";
import { removeGradually, writeLargeFile } from "#io";
import type { ClusterAccess } from "../cluster/ask-cluster.ts";
import { hasChainData } from "../has-started.ts";
import { addAllShards } from "./all-shards.ts";
import * as layout from "./layout.ts";
import { saveServedRecords, saveStoredRecords, type SavedRecords } from "./save-records.ts";

export interface BackupOptions extends ClusterAccess {
  readonly file: string;
  readonly chain?: boolean | undefined;
  /** Replaces the setting `backup.recipients`. */
  readonly recipient?: readonly string[] | undefined;
  readonly allShards?: boolean | undefined;
  readonly json?: boolean | undefined;
}

interface Run extends BackupOptions {
  readonly config: Config;
  readonly running: boolean;
  /** A private directory: beside the output, or in the home if the output is encrypted. */
  readonly scratch: string;
  readonly pinned: PinnedFiles;
}

const decisionMsMax = 3_000;
const allShards = "all shards";

/** The file appears whole or not at all. @throws ConfigError, CommandError */
export async function backup(options: BackupOptions): Promise<string> {
  const { home } = options;
  const file = resolve(options.file);
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  if (options.chain !== false) {
    const instead = "give --no-chain, and get the chain from peers or a copy of the stopped home";
    refuseUnderCometbft(config, `a backup cannot hold CometBFT's stores; ${instead}`);
  }
  const running = await layout.isRunning(home);
  const recipients = (options.recipient ?? config.backup.recipients).map(checkedRecipient);
  const isEncrypted = recipients.length > 0;
  const beside = scratchFor(file);
  const scratch = isEncrypted ? fs.mkdtempSync(join(home, "backup.unfinished-")) : beside;
  const run = { ...options, config, running, scratch, pinned: new PinnedFiles() };
  try {
    const gathered = await gather(run);
    layout.progress("writing the archive");
    const unfinished = join(beside, "archive");
    const written = await write(run.pinned, { path: unfinished, recipients });
    fs.renameSync(unfinished, file);
    syncDirectory(dirname(file));
    return describe({ ...run, file, recipients }, { ...gathered, written });
  } finally {
    await run.pinned.close();
    for (const path of [scratch, beside]) await removeGradually(path);
  }
}

function describe(
  { file, running, config, json, recipients }: Run & { readonly recipients: readonly string[] },
  made: Awaited<ReturnType<typeof gather>> & { readonly written: { readonly bytes: number } },
): string {
  const { contents, records, written } = made;
  const { otherShards = [], revision } = records ?? {};
  const shardsLeftOut = contents.includes(allShards) ? [] : otherShards;
  const isEncrypted = recipients.length > 0;
  const sharded = shardsLeftOut.length === 0 ? undefined : { shardsLeftOut };
  const facts = {
    running,
    contents,
    revision: revision?.toString(),
    ...sharded,
    ...(isEncrypted && { recipients }),
  };
  if (json === true) return JSON.stringify({ file, ...written, ...facts });
  return [
    `${file}: ${contents.join(", ")}; ${written.bytes} bytes`,
    ...(revision === undefined ? [] : [`The records reach revision ${revision}.`]),
    ...(config.cluster.engine === "etcd" ? ["The records are in your etcd: back it up too."] : []),
    ...(sharded ? [`Shards left out: ${shardsLeftOut.join(", ")}. Back up a node of each.`] : []),
    isEncrypted
      ? `It is encrypted to ${recipients.join(", ")}. Keep it away from this machine.`
      : "It holds the node's keys. Keep it secret, and away from this machine.",
  ].join("\n");
}

function checkedRecipient(written: string): string {
  const recipient = recipientFromText(written);
  if (recipient.kind === "ok") return recipient.value;
  const message = `--recipient ${recipient.error}; give what \`age-keygen -y FILE\` prints`;
  throw new CommandError({ code: "ARGUMENT_INVALID", message });
}

/** Returns the file's size, and the hash in the archive's last entry. */
async function write(
  { entries }: PinnedFiles,
  { path, recipients }: { readonly path: string; readonly recipients: readonly string[] },
): Promise<{ readonly bytes: number; readonly sha256: string }> {
  let sha256 = "";
  const archive = archiveOf(entries, (hash) => (sha256 = hash));
  const content = recipients.length === 0 ? archive : encryptTo(recipients)(archive);
  await writeLargeFile({ path, flag: "wx" }, content);
  return { bytes: fs.statSync(path).size, sha256 };
}

function scratchFor(file: string): string {
  if (fs.existsSync(file)) throw unwritable(`${file} is there already; name another file`);
  try {
    return fs.mkdtempSync(`${file}.unfinished-`);
  } catch {
    throw unwritable(`${file} cannot be written; name a file in a directory of yours`);
  }
}

/** Copies the chain last, so that it has every block that the records and the signer have seen. */
async function gather(
  run: Run,
): Promise<{ readonly contents: readonly string[]; readonly records: SavedRecords | undefined }> {
  const { config, scratch, pinned, chain = true } = run;
  for (const [name, path] of homeEntries(config)) await pinned.add(name, path);
  const signRecord = join(scratch, "sign-record");
  if (fs.existsSync(config.paths.signRecord)) {
    fs.copyFileSync(config.paths.signRecord, signRecord);
    await pinned.add("data/sign-record", signRecord);
  }
  const records = await addRecords(run);
  const hasAllShards = records !== undefined && (await addShards(run, records));
  const hasChain = chain && hasChainData(run.home);
  if (hasChain) await addChain(run, heightSigned(signRecord));
  const contents = [
    "keys",
    "configuration",
    ...(records === undefined ? [] : ["records"]),
    ...(hasAllShards ? [allShards] : []),
    ...(hasChain ? ["chain"] : []),
  ];
  return { contents, records };
}

async function addRecords(run: Run): Promise<SavedRecords | undefined> {
  const { home, config, scratch } = run;
  const { engine, listen } = config.cluster;
  if (engine === "etcd" || !fs.existsSync(join(config.paths.data, "cluster"))) return undefined;
  layout.progress("saving the records");
  const file = join(scratch, layout.recordsName);
  const isServed = run.endpoint !== undefined || listen !== undefined;
  const saved =
    run.running && isServed
      ? await saveServedRecords(run, file)
      : await saveStoredRecords({ home, scratch: join(scratch, "cluster") }, file);
  await run.pinned.add(layout.recordsName, file);
  return saved;
}

async function addShards(run: Run, records: SavedRecords): Promise<boolean> {
  const isServed = run.running && (run.endpoint ?? run.config.cluster.listen) !== undefined;
  if (!isServed && run.allShards === true && records.otherShards.length > 0) {
    const message = "--all-shards reads them through this node's data port; start the node";
    throw new CommandError({ code: "CLUSTER_UNREACHABLE", message });
  }
  const file = join(run.scratch, layout.allShardsName);
  const wanted = { access: run, file, records, allShards: run.allShards };
  if (!isServed || !(await addAllShards(wanted))) return false;
  await run.pinned.add(layout.allShardsName, file);
  return true;
}

async function addChain({ config, running, pinned }: Run, signed: bigint): Promise<void> {
  const { data, signRecord } = config.paths;
  // Wait for the signed block: a sole validator cannot resume from a copy that lacks it.
  const deadline = Date.now() + (running && signed > 0n ? decisionMsMax : 0);
  while (Date.now() < deadline && heightSigned(signRecord) === signed) await sleep(50);
  for (const name of layout.chainTables) await pinned.addTable(`data/${name}`, join(data, name));
  const wal = join(data, layout.walName);
  // A stopped node has that block in its write-ahead log.
  for (const name of running || !fs.existsSync(wal) ? [] : fs.readdirSync(wal)) {
    await pinned.add(`data/${layout.walName}/${name}`, join(wal, name));
  }
}
