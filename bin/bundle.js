/**
 * `node bin/bundle.js FOLDER`: bundles the programs of a clone into FOLDER, with source maps.
 * Importing their thousands of modules one by one would take most of a start. The folder appears
 * whole or not at all, so several processes may build it at once.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "rolldown";
import { bundleName, isInUse, programs } from "./bundled.js";

const root = fileURLToPath(new URL("../", import.meta.url));
/** Native add-ons, and packages that load their own files or start them as workers. */
const external =
  /^(?:@chainsafe\/blst|@duckdb\/node-api|@electric-sql\/pglite|@harperfast\/rocksdb-js|classic-level|snarkjs|ffjavascript|circom2|bufferutil|utf-8-validate)(?:\/|$)/;
/** Matches a file URL relative to the module, or the module's own URL. */
const ownAddress = /new URL\("(?<beside>[^"]+\.ts)", import\.meta\.url\)|import\.meta\.url/g;
/** Unused bundles to keep, so that switching branches needs no rebuild. */
const bundlesKept = 4;

const folder = resolve(process.argv[2] ?? "");
mkdirSync(dirname(folder), { recursive: true });
const unfinished = mkdtempSync(`${folder}-`);
chmodSync(unfinished, 0o755);
await build({
  cwd: root,
  input: Object.fromEntries(programs.map((path) => [bundleName(path), `./${path}`])),
  platform: "node",
  external,
  logLevel: "silent",
  plugins: [
    { name: "addresses", transform: { filter: { code: "import.meta.url" }, handler } },
    lazyBuiltins(),
  ],
  output: {
    dir: unfinished,
    entryFileNames: "[name]",
    chunkFileNames: "[name]-[hash].mjs",
    keepNames: true,
    // V8 stores source text per thread, at two bytes a character unless it is all Latin-1.
    charset: "ascii",
    comments: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
  },
});
try {
  renameSync(unfinished, folder);
} catch (error) {
  rmSync(unfinished, { recursive: true });
  if (!existsSync(folder)) throw error;
}
removeOldBundles();

/**
 * Rewrites `import.meta.url` to the source file's URL, and references to other programs to their
 * bundles. Line numbers are preserved.
 * @param {string} code
 * @param {string} path
 */
function handler(code, path) {
  const own = `new URL(${JSON.stringify(slashed(relative(folder, path)))}, import.meta.url).href`;
  const changed = code.replaceAll(ownAddress, (found, /** @type {string | undefined} */ beside) => {
    const named = slashed(relative(root, join(dirname(path), beside ?? "")));
    return programs.includes(named)
      ? `new URL("./${bundleName(named)}", import.meta.url)`
      : found.replace("import.meta.url", () => own);
  });
  return { code: changed, map: null };
}

/**
 * Importing a built-in module evaluates all its lazy exports: `node:http` loads all of `fetch`.
 * @returns {import("rolldown").Plugin}
 */
function lazyBuiltins() {
  return {
    name: "lazy-builtins",
    resolveId: {
      filter: { id: /^(?:node:)?(?:buffer|crypto|fs|http|net|process|util|worker_threads)$/ },
      handler: (name) => `\0builtin/${name.replace("node:", "")}.cjs`,
    },
    load: {
      filter: { id: /builtin\/\w+\.cjs$/ },
      handler: (id) => `module.exports = process.getBuiltinModule("${basename(id, ".cjs")}");`,
    },
  };
}

/** @param {string} path */
function slashed(path) {
  return path.split(sep).join("/");
}

function removeOldBundles() {
  const old = readdirSync(dirname(folder))
    .filter((name) => name !== basename(folder))
    .map((name) => join(dirname(folder), name))
    .map((path) => ({ path, madeMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.madeMs - a.madeMs)
    .slice(bundlesKept - 1);
  for (const { path } of old) {
    if (!isInUse(path)) rmSync(path, { recursive: true, force: true });
  }
}
