/** Replaces a stopped member's `data/cluster`. The old directory is renamed, never deleted. */
import { existsSync, mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { loadMembership, loadReplaced, restoreState, type Replaced } from "#cluster/drivers";
import { memberIdOf, peerUrl } from "#cluster/machine";
import {
  CommandError,
  ConfigError,
  loadNodeKey,
  syncDirectory,
  textFromTcpAddress,
  type Config,
} from "#config";
import { openDisk, openTable, systemClock, systemEntropy } from "#io";
import { PortError } from "#ports";
import { leaveOldCluster } from "../validator/restore-signing.ts";

export type FoundData =
  | { readonly kind: "absent" | "unreadable" }
  | { readonly kind: "present"; readonly cluster: Replaced; readonly idEpoch: number };

type RestoreParts = Parameters<typeof restoreState>[0];

export interface NewCluster extends Awaited<ReturnType<typeof restoreState>> {
  /** The directory to which the previous data was moved. */
  readonly previous: string | undefined;
  readonly wasUnreadable: boolean;
  /** Instructions for the operator to resume signing. */
  readonly signing: string | undefined;
}

export function clusterDirectory({ paths }: Config): string {
  return join(paths.data, "cluster");
}

/** @throws CommandError `HOME_IN_USE` */
export async function inspectData(config: Config): Promise<FoundData> {
  const place = clusterDirectory(config);
  if (!existsSync(place) || readdirSync(place).length === 0) return { kind: "absent" };
  try {
    const table = await openTable(join(place, "data.db"));
    try {
      const stored = await loadReplaced(table);
      if (stored === undefined) return { kind: "absent" };
      return { kind: "present", cluster: stored, idEpoch: stored.idEpoch };
    } finally {
      await table.close();
    }
  } catch (error) {
    // Damaged data may be replaced; only a lock is an error.
    if (!(error instanceof PortError) || error.code !== "LOCKED") return { kind: "unreadable" };
    const message = `the node of ${config.paths.home} runs; stop it first`;
    throw new CommandError({ code: "HOME_IN_USE", message, cause: error });
  }
}

/** Makes this node the only member of a new cluster. @throws BackupError, with nothing changed */
export async function foundCluster(
  config: Config,
  parts: Omit<RestoreParts, "clock" | "entropy" | "member" | "replaced" | "table"> & {
    readonly found: FoundData;
  },
): Promise<NewCluster> {
  const { found, idEpochMin = 1 } = parts;
  const place = clusterDirectory(config);
  const unfinished = `${place}.new`;
  const member = memberOf(config);
  const home = await openDisk(dirname(config.paths.nodeKey));
  const remembered = await loadMembership(home, Number(member.id));
  rmSync(unfinished, { recursive: true, force: true });
  const table = await openTable(join(unfinished, "data.db"), { freesGradually: true });
  const restored = await restoreState({
    ...parts,
    table,
    member,
    clock: systemClock,
    entropy: systemEntropy,
    replaced: [
      ...(found.kind === "present" ? [found.cluster] : []),
      ...(remembered ? [remembered] : []),
    ],
    idEpochMin: Math.max(idEpochMin, found.kind === "present" ? found.idEpoch + 1 : 0),
  }).catch(async (error: unknown) => {
    await table.close();
    rmSync(unfinished, { recursive: true, force: true });
    throw error;
  });
  await table.close();
  const signing = await leaveOldCluster(config.paths.home);
  const previous = setAside(config, found);
  renameSync(unfinished, place);
  syncDirectory(config.paths.data);
  return { ...restored, previous, signing, wasUnreadable: found.kind === "unreadable" };
}

/** Returns the directory's new name, if it held a cluster's data. */
export function setAside(config: Config, found: FoundData): string | undefined {
  const place = clusterDirectory(config);
  if (!existsSync(place)) return undefined;
  const previous = mkdtempSync(`${place}.previous-`);
  rmdirSync(previous);
  renameSync(place, previous);
  syncDirectory(config.paths.data);
  return found.kind === "absent" ? undefined : previous;
}

function memberOf(config: Config): RestoreParts["member"] {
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
