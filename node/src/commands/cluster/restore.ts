/** `pyralogd cluster restore`: a new cluster of one from a file of `etcdctl snapshot save`. */
import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { equalBytes } from "@pyralog/chain/base";
import { peerFromUrl } from "#cluster/machine";
import { CommandError, loadConfig, requireNodeHome } from "#config";
import { BackupError } from "#cluster/drivers";
import { epochMax } from "#cluster/obelisk";
import { copyNotice, isolateCopy } from "./copy-settings.ts";
import { clusterDirectory, foundCluster, inspectData, type NewCluster } from "./data-directory.ts";
import { refuseExternal } from "./refuse-external.ts";

/** Unparsed command line flags. */
export interface RestoreFlags {
  /** Whether existing data may be moved aside. */
  readonly replace?: boolean | undefined;
  /** The lowest epoch that ids may have from now on. */
  readonly minIdEpoch?: string | undefined;
  readonly bumpRevision?: string | undefined;
  readonly markCompacted?: boolean | undefined;
  readonly fence?: boolean | undefined;
}

export interface RestoreOptions extends RestoreFlags {
  readonly home: string;
  readonly file: string;
  /** A revision that the cluster is known to have reached after the backup. */
  readonly revisionReached?: number | undefined;
}

export interface RestoredCluster extends NewCluster {
  /** The former values of the settings that were turned off for a copy. */
  readonly turnedOff: Readonly<Record<string, string>>;
}

/** As in etcd, the file ends with the SHA-256 of the preceding bytes. */
const hashBytes = 32;

/** etcd keeps its data in a bbolt file, whose first page has this magic number. */
const boltMagic = Uint8Array.of(0xed, 0xda, 0x0c, 0xed);
const boltMagicPlace = { position: 16, length: boltMagic.length };

const epochUnknown =
  "the replaced data could not be read: if it came from a restore, ids can repeat unless " +
  "--min-id-epoch is as that restore printed it";

const bumpMax = 10 ** 15;

/**
 * @throws CommandError `BACKUP_UNUSABLE`, `DATA_PRESENT`, `HOME_IN_USE`, `ENGINE_OUTSIDE`,
 * `EPOCH_INVALID`, `ARGUMENT_INVALID`, with nothing changed
 */
export async function restoreCluster(options: RestoreOptions): Promise<string> {
  return textFromRestored(await restoreRecords(options), options);
}

export async function restoreRecords(options: RestoreOptions): Promise<RestoredCluster> {
  const { home, file, fence, markCompacted, revisionReached } = options;
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  refuseExternal(config, () => `use etcd's own command: etcdutl snapshot restore ${file}`);
  const numbers = numbersFrom(options);
  const size = await verifiedSize(file);
  const found = await inspectData(config);
  if (found.kind !== "absent" && options.replace !== true) {
    throw new CommandError({
      code: "DATA_PRESENT",
      message:
        `${clusterDirectory(config)} holds a cluster's data already; restore into the home of a ` +
        "new node, or set that data aside with --replace",
    });
  }
  const content = createReadStream(file, { end: size - 1 });
  try {
    const made = await foundCluster(config, {
      ...numbers,
      found,
      file: content,
      fence,
      markCompacted,
      revisionReached,
    });
    return { ...made, turnedOff: fence === false ? isolateCopy(home) : {} };
  } catch (error) {
    throw error instanceof BackupError ? unusable(file, "no node of this project wrote it") : error;
  }
}

export function textFromRestored(made: RestoredCluster, { home, file }: RestoreOptions): string {
  const { fenced, unfenced } = made;
  const { join, rejoin } = joiningAdvice(home);
  return [
    `${home} holds the data of ${file}, as the only member of a new cluster; start it, ${join}`,
    fenced.length === 0
      ? undefined
      : `the former members ${nodesIn(fenced)} serve the old records ` +
        `until they hear of this node. ${rejoin}`,
    unfenced.length === 0
      ? undefined
      : `the backup's members ${nodesIn(unfenced)} are not fenced; if this cluster replaces ` +
        "theirs, stop them, or restore again with --replace --fence",
    copyNotice(home, made.turnedOff),
    made.mergedShards.length === 0
      ? undefined
      : `it now holds the keys of all shards. Stop ${made.mergedShards.join(", ")}: ` +
        "former shards still take writes. " +
        "To spread the keys, add shards with new homes and run `shard balance`",
    made.previous === undefined ? undefined : `the previous records are in ${made.previous}`,
    `its revisions go on after ${made.revision}`,
    made.signing,
    made.wasUnreadable ? epochUnknown : undefined,
    textFromEpoch(made.idEpoch),
  ]
    .filter((line) => line !== undefined)
    .join("\n");
}

/** A static bootstrap undoes `member add`, and resets former members by itself. */
function joiningAdvice(home: string): { readonly join: string; readonly rejoin: string } {
  const { file, address } = loadConfig({ home, environment: process.env }).cluster.bootstrap;
  if (file === "") {
    return {
      join: "and let others join with `pyralogd cluster member add`",
      rejoin: "Stop each, run `pyralogd cluster reset` there, and add it as a member here",
    };
  }
  return {
    join:
      `and the other nodes of ${file} join it. Its bootstrap.address is ${address}: ` +
      "if that is another machine's, first set this one's",
    rejoin: "Each then exits, and rejoins when it is started again",
  };
}

function nodesIn(urls: readonly string[]): string {
  return [...new Set(urls.map((url) => peerFromUrl(url)?.node))].join(", ");
}

/** @throws CommandError `EPOCH_INVALID`, `ARGUMENT_INVALID` */
export function numbersFrom({ minIdEpoch = "1", bumpRevision }: RestoreFlags): {
  readonly idEpochMin: number;
  readonly bumpRevision: number | undefined;
} {
  const epoch = Number(minIdEpoch);
  if (!/^\d+$/.test(minIdEpoch) || epoch < 1 || epoch > epochMax) {
    const range = `a whole number from 1 to ${epochMax}`;
    const message = `--min-id-epoch takes ${range}, not "${minIdEpoch}"`;
    throw new CommandError({ code: "EPOCH_INVALID", message });
  }
  if (bumpRevision === undefined) return { idEpochMin: epoch, bumpRevision };
  if (!/^\d+$/.test(bumpRevision) || Number(bumpRevision) > bumpMax) {
    const message = `--bump-revision takes a whole number up to ${bumpMax}, not "${bumpRevision}"`;
    throw new CommandError({ code: "ARGUMENT_INVALID", message });
  }
  return { idEpochMin: epoch, bumpRevision: Number(bumpRevision) };
}

function textFromEpoch(epoch: number): string {
  if (epoch > epochMax) return "it gives out no ids any more: all their epochs are used";
  if (epoch === epochMax) return `its ids have epoch ${epoch}, which is the last one`;
  return `its ids have epoch ${epoch}; give the next restore --min-id-epoch ${epoch + 1}`;
}

/** Verifies the checksum, and returns the number of bytes before it. */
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

function unusable(file: string, problem: string): CommandError {
  return new CommandError({
    code: "BACKUP_UNUSABLE",
    message: `${file} cannot be restored: ${problem}; take one from \`etcdctl snapshot save\``,
  });
}
