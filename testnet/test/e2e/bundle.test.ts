/** The bundles that a clone's programs start from, on a copy of the project with tiny programs. */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  readdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, it } from "mocha";
import { programs, workspaces } from "../../../bin/bundled.js";
import { aHome, removeHome } from "./a-local-network.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

describe("a program in a clone", () => {
  let project = "";

  beforeEach(() => {
    project = aHome();
    for (const path of ["bin", "node/bin"]) {
      cpSync(join(root, path), join(project, path), { recursive: true });
    }
    write("package.json", '{"type":"module"}');
    write("package-lock.json", "{}");
    write("circuits/keys/manifest.json", "{}");
    for (const path of programs) write(path, "");
    for (const name of workspaces) write(`${name}/src/index.ts`, "");
    mkdirSync(join(project, "node_modules"));
    symlinkSync(join(root, "node_modules/rolldown"), join(project, "node_modules/rolldown"));
  });

  afterEach(() => removeHome(project));

  function write(path: string, text: string): void {
    mkdirSync(dirname(join(project, path)), { recursive: true });
    writeFileSync(join(project, path), text);
  }

  function run(): SpawnSyncReturns<string> {
    const launcher = join(project, "node/bin/pyralogd.js");
    return spawnSync(process.execPath, [launcher], { encoding: "utf8" });
  }

  it("is bundled once, and again when any source changes", () => {
    write("node/src/main.ts", 'import "../../chain/src/index.ts"; console.log(process.argv[1]);');
    write("chain/src/index.ts", "console.log(1);");
    const first = run().stdout;
    assert.match(first, /^1\n.*\/bundles\/\w+\/node-src-main\.mjs\n$/);
    assert.equal(run().stdout, first);
    write("chain/src/index.ts", "console.log(2);");
    assert.match(run().stdout, /^2\n/);
    assert.equal(readdirSync(join(project, "node_modules/.cache/pyralog/bundles")).length, 2);
  });

  it("keeps a bundle that a living process uses, and removes other old ones", () => {
    const bundles = "node_modules/.cache/pyralog/bundles";
    const pids = [process.pid, spawnSync(process.execPath, ["-v"]).pid];
    for (const [index, name] of ["living", "dead", "a", "b", "c"].entries()) {
      write(`${bundles}/${name}/used-by-${pids[index] ?? pids[1]}`, "");
      utimesSync(join(project, bundles, name), index, index);
    }
    run();
    const left = readdirSync(join(project, bundles)).filter((name) => name.length < 16);
    assert.deepEqual(left.toSorted(), ["a", "b", "c", "living"]);
  });

  it("finds files beside its source, and the bundles of other programs", () => {
    const beside = 'console.log(new URL("./a.json", import.meta.url).pathname);';
    const other = 'console.log(new URL("./io/check-proofs.ts", import.meta.url).pathname);';
    write("node/src/main.ts", beside + other);
    const [file, program = ""] = run().stdout.split("\n");
    assert.equal(file, join(project, "node/src/a.json"));
    assert.match(program, /\/bundles\/\w+\/node-src-io-check-proofs\.mjs$/);
  });

  it("names source files and lines in a stack trace", () => {
    write(
      "node/src/main.ts",
      "type A = 1;\n\nconst a: A = 1;\nconsole.log(new Error(`${a}`).stack);",
    );
    assert.ok(run().stdout.includes(`${project}/node/src/main.ts:4:13`));
  });

  it("reads no source map for a lost connection", () => {
    write("node/src/main.ts", 'console.log(Object.assign(new Error(), { code: "EPIPE" }).stack);');
    assert.match(run().stdout, /node-src-main\.mjs:\d+/);
  });

  it("runs from its sources where bundling fails or the bundler is not installed", () => {
    write("node/src/main.ts", "console.log(process.argv[1]);");
    write("wallet-cli/src/main.ts", "const = ;");
    const failed = run();
    assert.equal(failed.stdout, `${project}/node/src/main.ts\n`);
    assert.match(failed.stderr, /^Starting slowly from the sources, as bundling failed: \w*Error/);
    rmSync(join(project, "node_modules/rolldown"));
    const { stdout, stderr } = run();
    assert.deepEqual([stdout, stderr], [failed.stdout, ""]);
  });
});
