/** `pyralogd restore`: a home from a file of `pyralogd backup`, or a continuous backup. */
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { equalBytes, textFromFile } from "@pyralog/chain/base";
import { genesisToText, parseGenesis } from "@pyralog/chain/types";
import { formatVersion, manifestName, tlsFiles, unusable } from "#backup";
import {
  CommandError,
  heightSigned,
  homePaths,
  isLaterKey,
  loadAgentText,
  loadConfig,
  loadKeyLabel,
  loadNodeKey,
  loadValidatorPublicKey,
  replaceFile,
  saveSettings,
  signHeightAdvice,
  type HomePaths,
} from "#config";
import { membershipFileName } from "#cluster/drivers";
import { removeGradually } from "#io";
import { storedBlocks } from "../chain/stored-blocks.ts";
import {
  numbersFrom,
  restoreRecords,
  textFromRestored,
  type RestoredCluster,
  type RestoreOptions,
} from "../cluster/restore.ts";
import { hasStarted } from "../has-started.ts";
import { shellLine } from "../shell-line.ts";
import { restoreSigning } from "../validator/restore-signing.ts";
import * as layout from "./layout.ts";
import { allShardsNotice, chooseAllShards } from "./all-shards.ts";
import { installChain } from "./restore-chain.ts";
import { isStoreUrl, refuseStoreFlags, type StoreFlags } from "./store-access.ts";
import { unpackFile } from "./unpack-file.ts";
import { unpackPoint, type UnpackedPoint } from "./unpack-point.ts";

/** `replace` allows a home that is not empty. */
export interface RestoreHomeOptions extends RestoreOptions, StoreFlags {
  readonly json?: boolean | undefined;
  readonly allShards?: boolean | undefined;
}

interface Homes {
  readonly own: HomePaths;
  readonly saved: HomePaths;
}

const chainSources = {
  kept: "the home's own blocks and chain state are kept",
  restored: "blocks and chain state are the backup's; the node fetches later blocks from its peers",
  absent:
    "the backup has no chain: the node replays it from its peers, or state-syncs after " +
    "`pyralogd join RPC_URL --trust HEIGHT:HASH`",
} as const;

const soleChainLost =
  "a chain without other nodes begins again at its genesis, unless you first restore a file of " +
  "`pyralogd backup`, and then this backup with --replace";

/** An interrupted restore can be repeated with `--replace`. @throws CommandError, ConfigError */
export async function restore(options: RestoreHomeOptions): Promise<string> {
  const { home, file } = options;
  const own = homePaths(home);
  numbersFrom(options);
  const saved = homePaths(join(home, "restore.unfinished"));
  const isPoint = isStoreUrl(file);
  if (!isPoint) refuseStoreFlags(options, file);
  // An interrupted restore may have installed only a part of the configuration.
  const keepsConfig = isPoint && fs.existsSync(own.configToml) && !fs.existsSync(saved.configToml);
  await refuseOccupied(own, { ...options, keepsConfig });
  const isNew = !fs.existsSync(home);
  fs.rmSync(saved.home, { recursive: true, force: true });
  fs.mkdirSync(saved.home, { recursive: true, mode: 0o700 });
  try {
    const into = saved.home;
    const point = isPoint ? await unpackPoint(options, { into, keepsConfig }) : undefined;
    if (!isPoint) await unpackFile(options, into);
    if (!keepsConfig) refuseMismatch({ own, saved }, file);
    if (options.allShards === true) chooseAllShards(saved.home, file);
    return await install({ own, saved }, { ...options, point });
  } finally {
    await removeGradually(saved.home);
    if (isNew && !isUsed(home)) fs.rmdirSync(home);
  }
}

async function refuseOccupied(
  own: HomePaths,
  { replace, keepsConfig }: RestoreHomeOptions & { readonly keepsConfig: boolean },
): Promise<void> {
  const { home } = own;
  if (await layout.isRunning(home)) {
    const message = `the node of ${home} runs; stop it first`;
    throw new CommandError({ code: "HOME_IN_USE", message });
  }
  const replaced = keepsConfig ? [join(own.data, "cluster")] : [dirname(own.configToml), own.data];
  if (replace === true || !replaced.some(isUsed)) return;
  throw new CommandError({
    code: "DATA_PRESENT",
    message: `${home} holds a node already; restore into an empty --home, or give --replace`,
  });
}

/** The chain data and the sign record of a home that has started belong to its genesis and key. */
function refuseMismatch(homes: Homes, file: string): void {
  const { own, saved } = homes;
  const manifest = textOf(join(saved.home, manifestName));
  if (!manifest.startsWith(`{"format":${formatVersion},`)) {
    throw unusable(file, "this release does not know its format; install the one that wrote it");
  }
  if (!hasStarted(own.home)) return;
  const [ours, theirs] = [own, saved].map(({ genesis }) => {
    const parsed = parseGenesis(textOf(genesis));
    return parsed.kind === "ok" ? genesisToText(parsed.value) : undefined;
  });
  const isOtherChain = ours !== undefined && ours !== theirs;
  const hasKey = loadValidatorPublicKey(own.validatorKey).kind === "ok";
  const isOtherKey = hasKey && !isSameValidator(homes) && heightSigned(own.signRecord) > 0n;
  if (!isOtherChain && !isOtherKey) return;
  throw new CommandError({
    code: "CHAIN_DIFFERS",
    message:
      `${own.home} has run with another ${isOtherChain ? "genesis" : "validator key"} than the ` +
      "backup's; restore into an empty --home",
  });
}

async function install(
  homes: Homes,
  options: RestoreHomeOptions & { readonly point: UnpackedPoint | undefined },
): Promise<string> {
  const { own, saved } = homes;
  const { point } = options;
  const { home } = own;
  for (const path of [own.data, own.logs]) fs.mkdirSync(path, { recursive: true, mode: 0o700 });
  const signRecord = contentOf(saved.signRecord);
  // Hold signing before the key is installed, so that no crash leaves it free to sign. Repeat
  // afterwards, for the restored failover setting.
  await restoreSigning({ home, signRecord });
  const identity = identityNotice(homes);
  const previous = installConfiguration(homes);
  const signing = await restoreSigning({ home, signRecord });
  const { chain, previousChain } = await installChain(homes);
  const file = join(saved.home, layout.recordsName);
  const hasRecords = fs.existsSync(file);
  if (hasRecords) saveSettings(home, { "cluster.members": "", "cluster.join": "false" });
  const made = hasRecords
    ? await restoreRecords({ ...options, ...point?.floors, file, replace: true })
    : undefined;
  const signedHeight = String(heightSigned(own.signRecord));
  const absentFiles = filesOutside(home).filter(([, path]) => path !== "" && !fs.existsSync(path));
  if (options.json === true) {
    const facts = { records: hasRecords, chain, signedHeight, signing: "off", previous };
    return JSON.stringify({
      home,
      ...facts,
      ...point?.facts,
      previousChain,
      absentFiles: Object.fromEntries(absentFiles),
      ...(made && factsOf(made)),
    });
  }
  const lines = recordsNotice(made, options);
  const restored = [
    ...(point === undefined ? [] : [point.text]),
    ...lines.filter((line) => !line.startsWith("signing is off")),
    ...movedNotice("configuration", previous),
    ...movedNotice("chain data", previousChain),
    ...identity,
    ...allShardsNotice(saved.home),
    ...absentFiles.map(([key, path]) => `before you start it, provide ${path}, which ${key} names`),
  ];
  const held = lines.find((line) => line.startsWith("signing is off")) ?? signing;
  const isChainLost = point !== undefined && chain === "absent";
  const notes = [chainSources[chain], ...(isChainLost ? [soleChainLost] : []), held];
  return [...restored, ...(await chainNext(own, notes))].join("\n");
}

/** Files that the node needs and no backup holds, by their settings. */
function filesOutside(home: string): readonly (readonly [string, string])[] {
  const { general, cluster, backup } = loadConfig({ home, environment: process.env });
  return Object.entries({
    key_password_file: general.keyPasswordFile,
    "cluster.etcd_password_file": cluster.etcd.passwordFile,
    "backup.s3_credentials_file": backup.s3.credentialsFile,
    "bootstrap.file": cluster.bootstrap.file,
    "bootstrap.secret_file": cluster.bootstrap.secretFile,
    "bootstrap.root_password_file": cluster.bootstrap.rootPasswordFile,
  });
}

async function chainNext(own: HomePaths, notes: readonly string[]): Promise<readonly string[]> {
  const config = loadConfig({ home: own.home });
  if (config.general.mode !== "network") return [];
  if (config.chain.engine === "cometbft") return [cometbftNext(own.home)];
  return [...notes, ...(await soleValidatorNext(own))];
}

function recordsNotice(
  made: RestoredCluster | undefined,
  options: RestoreOptions,
): readonly string[] {
  return made === undefined
    ? ["the backup has no records"]
    : textFromRestored(made, options).split("\n");
}

function movedNotice(what: string, path: string | undefined): readonly string[] {
  return path === undefined ? [] : [`the previous ${what} is in ${path}`];
}

function factsOf({
  idEpoch,
  revision,
  previous,
  mergedShards,
  turnedOff,
}: RestoredCluster): object {
  const merged = mergedShards.length > 0 && { mergedShards };
  const copy = Object.keys(turnedOff).length > 0 && { turnedOff };
  return { idEpoch, revision: String(revision), previousRecords: previous, ...merged, ...copy };
}

/** Returns a notice for the operator if the restore replaces the home's node key. */
function identityNotice({ own, saved }: Homes): readonly string[] {
  const [ours, theirs] = [loadNodeKey(own.nodeKey), loadNodeKey(saved.nodeKey)];
  if (ours.kind !== "ok" || theirs.kind !== "ok") return [];
  const { peerId } = theirs.value;
  if (ours.value.peerId === peerId) return [];
  return [
    `this home is now node ${peerId}, and has that node's addresses: check them before you ` +
      "start it. That node's old machine needs a new home to join",
  ];
}

function cometbftNext(home: string): string {
  const configure = shellLine(["pyralogd", "cometbft", "configure", "--home", home]);
  return (
    "CometBFT's home is not in a backup. Stop every other machine with this key, then run\n" +
    `${configure} --sign-from-height HEIGHT\n${signHeightAdvice}.`
  );
}

/** Returns where the home's previous configuration was copied to. */
function installConfiguration(homes: Homes): string | undefined {
  const { own, saved } = homes;
  if (!fs.existsSync(saved.configToml)) return undefined;
  const directory = dirname(own.configToml);
  const previous = fs.existsSync(directory) ? fs.mkdtempSync(`${directory}.previous-`) : undefined;
  if (previous !== undefined) fs.cpSync(directory, previous, { recursive: true });
  const kept = new Set(
    [...newerFiles(homes), ...laterKeyFiles(homes)].filter((path) => fs.existsSync(path)),
  );
  const source = dirname(saved.configToml);
  for (const name of fs.readdirSync(source, { recursive: true, encoding: "utf8" })) {
    const [from, to] = [join(source, name), join(directory, name)];
    if (fs.statSync(from).isFile() && !kept.has(to)) copyPrivate(from, to);
  }
  for (const [key, path] of tlsFiles(loadConfig({ home: own.home }))) {
    const [from, to] = [join(saved.home, "tls", key), join(directory, "tls", basename(key))];
    if (fs.existsSync(path) || !fs.existsSync(from)) continue;
    copyPrivate(from, to);
    saveSettings(own.home, { [key]: to });
  }
  return previous;
}

/** Home files that may be newer than the backup's: keys, upgrade plan and cluster settings. */
function newerFiles(homes: Homes): readonly string[] {
  const { own, saved } = homes;
  const [ours, theirs] = [loadNodeKey(own.nodeKey), loadNodeKey(saved.nodeKey)];
  if (ours.kind !== "ok" || theirs.kind !== "ok" || ours.value.peerId !== theirs.value.peerId) {
    return [];
  }
  const keys = [
    ...(loadAgentText(own.agentKey).kind === "ok" ? [own.agentKey] : []),
    // They share one password, which may have changed since the backup.
    ...(isSameKey(homes) ? [own.validatorKey, own.formerValidatorKey] : []),
  ];
  return [...keys, own.upgrades, join(dirname(own.nodeKey), membershipFileName)];
}

/** The keys that the home has got by rotation since the backup. */
function laterKeyFiles({ own, saved }: Homes): readonly string[] {
  const theirs = loadKeyLabel(saved.validatorKey);
  const isLater = (path: string): boolean => {
    const ours = loadKeyLabel(path);
    return ours.kind === "ok" && theirs.kind === "ok" && isLaterKey(ours.value, theirs.value);
  };
  return [
    ...(isLater(own.validatorKey) ? [own.validatorKey, own.formerValidatorKey] : []),
    ...(isLater(own.nextValidatorKey) ? [own.nextValidatorKey] : []),
  ];
}

function isSameValidator({ own, saved }: Homes): boolean {
  const [ours, theirs] = [own, saved].map((one) => loadKeyLabel(one.validatorKey));
  if (ours?.kind !== "ok" || theirs?.kind !== "ok") return false;
  return ours.value.firstAddress === theirs.value.firstAddress;
}

function isSameKey({ own, saved }: Homes): boolean {
  const [ours, theirs] = [own, saved].map((one) => loadValidatorPublicKey(one.validatorKey));
  return ours?.kind === "ok" && theirs?.kind === "ok" && equalBytes(ours.value, theirs.value);
}

/** How a sole validator resumes. A live backup may have blocks above its sign record. */
async function soleValidatorNext({ home, data, signRecord }: HomePaths): Promise<string[]> {
  const [blocks, signed] = [await storedBlocks(data), heightSigned(signRecord)];
  if (blocks === undefined) return ["the home's blocks are damaged: run `pyralogd chain reset`"];
  const next = blocks.height + 1n;
  if (blocks.height > 0n && signed > next) {
    return [
      `The key has signed at height ${signed}, but the blocks end at ${blocks.height}. If no ` +
        "other node has the later ones, this home cannot go on: restore into an empty --home",
    ];
  }
  const height = String(signed > next ? signed : next);
  const resume = ["pyralogd", "validator", "resume", "--home", home, "--height", height];
  return [
    "Only if the chain has no other validator, and the old machine is gone for good:",
    shellLine([...resume, "--confirm-stopped", "--chain-halted"]),
  ];
}

function copyPrivate(from: string, to: string): void {
  fs.mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  replaceFile(to, { text: fs.readFileSync(from), mode: 0o600 });
}

function isUsed(directory: string): boolean {
  return fs.existsSync(directory) && fs.readdirSync(directory).length > 0;
}

function contentOf(path: string): Uint8Array | undefined {
  return fs.existsSync(path) ? fs.readFileSync(path) : undefined;
}

function textOf(path: string): string {
  return fs.existsSync(path) ? textFromFile(fs.readFileSync(path)) : "";
}
