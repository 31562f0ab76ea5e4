/** `pyralogd cluster restore`: a new cluster of one from a file of `etcdctl snapshot save`. */
import { createHash } from "node:crypto";
import { createReadStream, existsSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { equalBytes } from "@pyralog/chain/base";
import { memberIdOf, peerUrl } from "#cluster/machine";
import {
  CommandError,
  ConfigError,
  homePaths,
  loadConfig,
  loadNodeKey,
  requireNodeHome,
  textFromTcpAddress,
  type Config,
} from "#config";
import { BackupError, loadIdEpoch, restoreState } from "#cluster/drivers";
import { openTable } from "#io";
import { epochMax } from "#cluster/obelisk";
import { PortError } from "#ports";
import { leaveOldCluster } from "../validator/restore-signing.ts";
import { refuseExternal } from "./refuse-external.ts";

export interface RestoreOptions {
  readonly home: string;
  readonly file: string;
  /** Whether data that is there may go. */
  readonly replace?: boolean | undefined;
  /** The lowest epoch that ids may have from now on, as the operator wrote it. */
  readonly minIdEpoch?: string | undefined;
}

/** Behind the file's other bytes stands their SHA-256, as etcd has it. */
const hashBytes = 32;

/** etcd keeps its data in a bbolt file, whose first page has this magic number. */
const boltMagic = Uint8Array.of(0xed, 0xda, 0x0c, 0xed);
const boltMagicPlace = { position: 16, length: boltMagic.length };

const epochUnknown =
  "the replaced data could not be read: if it came from a restore, ids can repeat unless " +
  "--min-id-epoch is as that restore printed it\n";

/**
 * @throws CommandError `BACKUP_UNUSABLE`, `DATA_PRESENT`, `HOME_IN_USE`, `ENGINE_OUTSIDE`,
 * `EPOCH_INVALID`, with nothing changed
 */
export async function restoreCluster(options: RestoreOptions): Promise<string> {
  const { home, file } = options;
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  refuseExternal(config, () => `use etcd's own command: etcdutl snapshot restore ${file}`);
  const epochAsked = epochFromText(options.minIdEpoch ?? "1");
  const size = await verifiedSize(file);
  const place = join(homePaths(home).data, "cluster");
  const epochBefore = await replacedEpoch(place, options);
  const idEpochMin = Math.max(epochAsked, (epochBefore ?? 0) + 1);
  const [unfinished, replaced] = [`${place}.new`, `${place}.old`];
  rmSync(unfinished, { recursive: true, force: true });
  const table = await openTable(join(unfinished, "data.db"));
  let epoch: number;
  try {
    const content = createReadStream(file, { end: size - 1 });
    epoch = await restoreState({ table, file: content, member: memberOf(config), idEpochMin });
  } catch (error) {
    await table.close();
    rmSync(unfinished, { recursive: true, force: true });
    throw error instanceof BackupError ? unusable(file, "no node of this project wrote it") : error;
  }
  await table.close();
  const signing = await leaveOldCluster(home);
  if (existsSync(place)) renameSync(place, replaced);
  renameSync(unfinished, place);
  rmSync(replaced, { recursive: true, force: true });
  return (
    `${home} holds the data of ${file}, as the only member of a new cluster; ` +
    "start it, and let others join with `pyralogd cluster member add`\n" +
    (signing === undefined ? "" : `${signing}\n`) +
    (epochBefore === undefined ? epochUnknown : "") +
    textFromEpoch(epoch)
  );
}

export function epochFromText(text: string): number {
  const epoch = Number(text);
  if (/^\d+$/.test(text) && epoch >= 1 && epoch <= epochMax) return epoch;
  throw new CommandError({
    code: "EPOCH_INVALID",
    message: `--min-id-epoch takes a whole number from 1 to ${epochMax}, not "${text}"`,
  });
}

function textFromEpoch(epoch: number): string {
  if (epoch > epochMax) return "it gives out no ids any more: all their epochs are used";
  if (epoch === epochMax) return `its ids have epoch ${epoch}, which is the last one`;
  return `its ids have epoch ${epoch}; give the next restore --min-id-epoch ${epoch + 1}`;
}

function memberOf(config: Config): Parameters<typeof restoreState>[0]["member"] {
  const { general, cluster, paths } = config;
  const key = loadNodeKey(paths.nodeKey);
  if (key.kind === "refused") throw new ConfigError([key.error]);
  const { peerId } = key.value;
  const address = textFromTcpAddress(cluster.peerListen);
  return {
    id: BigInt(memberIdOf(peerId)),
    name: general.moniker,
    peerUrls: [peerUrl({ node: peerId, address })],
    clientUrls: [],
    isLearner: false,
  };
}

/** How many bytes stand before the checksum, once it is known to be right. */
async function verifiedSize(file: string): Promise<number> {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isFile() !== true) throw unusable(file, "there is no such file");
  const size = found.size - hashBytes;
  if (size <= 0) throw unusable(file, "it is cut off");
  if (equalBytes(await readAt(file, boltMagicPlace), boltMagic)) throw writtenByEtcd(file);
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file, { end: size - 1 })) hash.update(chunk);
  const written = await readAt(file, { position: size, length: hashBytes });
  if (equalBytes(written, new Uint8Array(hash.digest()))) return size;
  throw unusable(file, "it is damaged or cut off, as its checksum tells");
}

async function readAt(
  file: string,
  { position, length }: { readonly position: number; readonly length: number },
): Promise<Uint8Array> {
  const bytes = new Uint8Array(length);
  const opened = await open(file);
  try {
    await opened.read(bytes, 0, length, position);
    return bytes;
  } finally {
    await opened.close();
  }
}

function writtenByEtcd(file: string): CommandError {
  return new CommandError({
    code: "BACKUP_UNUSABLE",
    message:
      `${file} is a snapshot of etcd itself, whose format this node does not read; restore it ` +
      "with `etcdutl snapshot restore`, start that etcd and this node, and copy the keys with " +
      "`etcdctl --endpoints=ETCD make-mirror NODE` (leases, users and history are not copied)",
  });
}

/** Of the ids of the data that is there, if that may go. Nothing where it cannot be read. */
async function replacedEpoch(
  place: string,
  { home, replace }: RestoreOptions,
): Promise<number | undefined> {
  if (!existsSync(place) || readdirSync(place).length === 0) return 0;
  if (replace !== true) {
    throw new CommandError({
      code: "DATA_PRESENT",
      message:
        `${place} holds a cluster's data already; restore into the home of a new node, ` +
        "or let that data go with --replace",
    });
  }
  try {
    const table = await openTable(join(place, "data.db"));
    try {
      return await loadIdEpoch(table);
    } finally {
      await table.close();
    }
  } catch (error) {
    // What is damaged may be replaced.
    if (!(error instanceof PortError) || error.code !== "LOCKED") return undefined;
    throw new CommandError({
      code: "HOME_IN_USE",
      message: `the node of ${home} runs; stop it first`,
      cause: error,
    });
  }
}

function unusable(file: string, problem: string): CommandError {
  return new CommandError({
    code: "BACKUP_UNUSABLE",
    message: `${file} cannot be restored: ${problem}; take one from \`etcdctl snapshot save\``,
  });
}
