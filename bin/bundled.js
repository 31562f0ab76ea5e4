/**
 * Finds the bundle of a program in a clone, and has it built when the sources have changed. Bundles
 * are cached by the hash of all that goes into them.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../", import.meta.url));
const workspaces = [
  "chain",
  "circuits",
  "contracts",
  "governance",
  "node",
  "testnet",
  "wallet-cli",
];
const otherInputs = ["package-lock.json", "bin/bundle.js", "bin/bundled.js", "bin/launch.js"];

/** The files that a process or a thread starts with. */
export const programs = [
  "circuits/src/prover/child.ts",
  "node/src/commands/cluster/outside-thread.ts",
  "node/src/commands/cluster/thread.ts",
  "node/src/io/check-proofs.ts",
  "node/src/main.ts",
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
  folder ??= join(root, "node_modules/.cache/pyralog/bundles", sourceHash());
  if (!existsSync(folder)) {
    const { stderr } = spawnSync(node, [join(root, "bin/bundle.js"), folder], { encoding: "utf8" });
    if (!existsSync(folder)) {
      const reason = /^\w*Error.*/m.exec(stderr)?.[0] ?? "the bundler stopped";
      process.stderr.write(`Starting slowly from the sources, as bundling failed: ${reason}\n`);
      return file;
    }
  }
  return join(folder, bundleName(program));
}

/** The bundler is a development dependency, and the installed package has no sources. */
function canBundle() {
  return ["bin/bundle.js", "node_modules/rolldown"].every((path) => existsSync(join(root, path)));
}

function sourceHash() {
  const hash = createHash("sha256");
  const sources = workspaces.flatMap((name) => filesUnder(`${name}/src`));
  for (const path of [...otherInputs, ...sources]) {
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
