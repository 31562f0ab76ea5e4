/**
 * `node bin/run.js explorer/build.js [FOLDER]` builds the page, and prints its folder. Without
 * FOLDER, the build is cached by the hash of its sources, and appears whole or not at all.
 */
import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../", import.meta.url));
const inputs = [
  "package-lock.json",
  "*/package.json",
  "explorer/build.js",
  "explorer/page/**/*.*",
  "{chain,circuits,contracts,explorer,governance,sdk}/src/**/*.ts",
  "circuits/totals/totals.sha256",
];
const buildsKept = 4;
/** Reached through the modules' index files, but never used by the page. */
const unused = /^node:/;

const [, , wanted] = process.argv;
const folder = wanted === undefined ? await cached() : await build(resolve(wanted));
process.stdout.write(`${folder}\n`);

async function cached() {
  const hash = createHash("sha256");
  for (const path of globSync(inputs, { cwd: root }).toSorted()) {
    hash.update(`${path}\n`).update(readFileSync(join(root, path)));
  }
  const path = join(root, "node_modules/.cache/pyralog/explorer", hash.digest("hex").slice(0, 16));
  if (existsSync(path)) return path;
  const unfinished = await build(`${path}-${process.pid}`);
  try {
    renameSync(unfinished, path);
  } catch (error) {
    rmSync(unfinished, { recursive: true });
    if (!existsSync(path)) throw error;
  }
  const builds = globSync("*", { cwd: dirname(path) }).map((name) => join(dirname(path), name));
  for (const old of builds.toSorted((a, b) => madeMs(b) - madeMs(a)).slice(buildsKept)) {
    rmSync(old, { recursive: true, force: true });
  }
  return path;
}

/** @param {string} path */
function madeMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** @param {string} outDir */
async function build(outDir) {
  const vite = await import("vite");
  await vite.build({
    root: join(root, "explorer/page"),
    base: "./",
    configFile: false,
    logLevel: "error",
    oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
    plugins: [forBrowsers()],
    build: {
      outDir,
      emptyOutDir: false,
      target: "es2023",
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      reportCompressedSize: false,
      rolldownOptions: {
        external: unused,
        output: { codeSplitting: { groups: [{ name: "first", tags: ["$initial"] }] } },
        treeshake: { moduleSideEffects: (id) => /\.(?:css|html)$|main\.tsx$|preact/.test(id) },
      },
    },
  });
  return outDir;
}

/** @returns {import("vite").Plugin} */
function forBrowsers() {
  return {
    name: "for-browsers",
    generateBundle(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
      const imports = chunks.flatMap((chunk) => [...chunk.imports, ...chunk.dynamicImports]);
      const left = imports.find((id) => unused.test(id));
      if (left !== undefined) throw new Error(`the page uses ${left}, which browsers lack`);
    },
  };
}
