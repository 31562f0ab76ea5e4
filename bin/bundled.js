/** Finds a program's bundle, cached by the hash of its sources, and builds it if missing. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../", import.meta.url));
export const workspaces = [
  "chain",
  "circuits",
  "contracts",
  "explorer",
  "governance",
  "grpc",
  "node",
  "sdk",
  "testnet",
  "wallet-cli",
];
const otherInputs = [
  "package-lock.json",
  "bin/bundle.js",
  "bin/bundled.js",
  "bin/launch.js",
  "bin/release.js",
];
const mark = "used-by-";

/** The entry points of processes and threads. */
export const programs = [
  "circuits/src/prover/child.ts",
  "circuits/src/prover/thread.ts",
  "circuits/src/totals-prover/thread.ts",
  "node/src/api/postgres/catalog/main.ts",
  "node/src/runtime/cluster/external-etcd-thread.ts",
  "node/src/runtime/cluster/thread.ts",
  "node/src/runtime/miner/thread.ts",
  "node/src/runtime/sequencer/thread.ts",
  "node/src/io/check-proofs.ts",
  "node/src/main.ts",
  "node/src/sql/child/main.ts",
  "testnet/src/failpoints/cluster-thread.ts",
  "testnet/src/failpoints/main.ts",
  "testnet/src/main.ts",
  "wallet-cli/src/main.ts",
];

/** @type {string | undefined} a process hashes the sources once */
let folder;

/** @param {string} program one of `programs` */
export function bundleName(program) {
  return program.replaceAll("/", "-").replace(/\.ts$/, ".mjs");
}

/**
 * @param {string} file the path of a source file
 * @param {string} node the Node that runs the bundler
 * @returns {string} the path of its bundle; `file` itself if it has none
 */
export function bundled(file, node = process.execPath) {
  const program = programs.find((path) => join(root, path) === file);
  if (program === undefined || !canBundle()) return file;
  folder ??= findOrBuild(node);
  return folder === undefined ? file : join(folder, bundleName(program));
}

/**
 * Whether a running process has marked the bundle, and so may still load its chunks.
 * @param {string} path
 */
export function isInUse(path) {
  const names = existsSync(path) ? readdirSync(path) : [];
  return names.some((name) => name.startsWith(mark) && isAlive(Number(name.slice(mark.length))));
}

/** @param {string} node */
function findOrBuild(node) {
  const path = join(root, "node_modules/.cache/pyralog/bundles", sourceHash());
  if (!existsSync(path)) {
    const { stderr } = spawnSync(node, [join(root, "bin/bundle.js"), path], { encoding: "utf8" });
    if (!existsSync(path)) {
      const reason = /^\w*Error.*/m.exec(stderr)?.[0] ?? "the bundler stopped";
      process.stderr.write(`Starting slowly from the sources, as bundling failed: ${reason}\n`);
      return undefined;
    }
  }
  markInUse(join(path, `${mark}${process.pid}`));
  return path;
}

/** @param {string} file */
function markInUse(file) {
  try {
    writeFileSync(file, "");
  } catch {
    // The clone is read-only for this user.
    return;
  }
  process.once("exit", () => rmSync(file, { force: true }));
}

/** @param {number} pid */
function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}

/** The bundler is a development dependency, and the installed package has no sources. */
function canBundle() {
  return ["bin/bundle.js", "node_modules/rolldown"].every((path) => existsSync(join(root, path)));
}

function sourceHash() {
  const hash = createHash("sha256");
  const sources = workspaces.flatMap((name) => filesUnder(`${name}/src`));
  for (const path of [...otherInputs, ...sources, ...filesUnder("circuits/keys")]) {
    const bytes = readFileSync(root + path);
    hash.update(`${path} ${bytes.length}\n`).update(bytes);
  }
  return hash.digest("hex").slice(0, 16);
}

/**
 * @param {string} path
 * @returns {string[]}
 */
function filesUnder(path) {
  return readdirSync(root + path, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return filesUnder(`${path}/${entry.name}`);
    return entry.isFile() ? [`${path}/${entry.name}`] : [];
  });
}
