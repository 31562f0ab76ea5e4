/** Bundles the library as a dApp's author does: with Vite, and no configuration. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { before, describe, it } from "mocha";
import { build, type Rolldown } from "vite";
import { joinSplitProgramHash } from "@pyralog/circuits/prover/browser";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const jsonAt = (path) => JSON.parse(readFileSync(root + path, "utf8"));
const isOfNode = (id) =>
  /^(?:import|export)(?! type)[^;]* from "node:/m.test(readFileSync(id, "utf8"));

async function bundle(rolldownOptions) {
  const options = { write: false, reportCompressedSize: false, rolldownOptions };
  const { output } = await build({ root, configFile: false, logLevel: "silent", build: options });
  return output.filter(({ type }) => type === "chunk");
}

describe("the library in a web page", function () {
  this.timeout(300_000);
  let chunks: Rolldown.OutputChunk[];

  before(async () => {
    chunks = await bundle({ input: `${root}sdk/test/library/paying-page.js` });
  });

  it("has a worker of ES modules alone, which Vite's development server serves as they are", async () => {
    const input = `${root}circuits/src/prover/browser/worker.ts`;
    const code = (await bundle({ input, treeshake: false })).map((chunk) => chunk.code).join();
    assert.doesNotMatch(code, /__esModule/);
  });

  it("needs nothing of Node, in what it loads later either", () => {
    const modules = chunks.flatMap(({ moduleIds }) => moduleIds);
    assert.deepEqual(
      modules.filter((id) => /browser-external|^node:/.test(id)),
      [],
    );
    const own = modules.filter((id) => id.endsWith(".ts") && !id.includes("node_modules"));
    assert.deepEqual(own.filter(isOfNode), []);
  });

  it("loads at most 120 kB to pay", () => {
    const first = new Set(chunks.filter(({ isEntry }) => isEntry));
    for (const { imports } of first) {
      for (const chunk of chunks) if (imports.includes(chunk.fileName)) first.add(chunk);
    }
    const bytes = [...first].reduce((sum, { code }) => sum + gzipSync(code).length, 0);
    assert.ok(bytes <= 120_000, `${bytes} bytes`);
  });

  it("names each file for browsers in its workspace, and in the published package", () => {
    const published = jsonAt("package.json").browser;
    for (const path of globSync("*/src/**/*.browser.ts", { cwd: root })) {
      const [, workspace, file] = /^([^/]+)\/(.*)\.browser\.ts$/.exec(path);
      assert.equal(
        jsonAt(`${workspace}/package.json`).browser[`./${file}.ts`],
        `./${file}.browser.ts`,
      );
      assert.equal(
        published[`./dist/${workspace}/${file}.js`],
        `./dist/${workspace}/${file}.browser.js`,
      );
    }
  });

  it("expects the witness generator that the manifest lists", () => {
    assert.equal(joinSplitProgramHash, jsonAt("circuits/keys/manifest.json").keys.at(-1).witness);
  });
});
