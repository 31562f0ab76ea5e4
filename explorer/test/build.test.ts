/** The page shares code with the wallet and the chain, so a change there can break its build. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { before, describe, it } from "mocha";
import { findSite } from "@pyralog/explorer/site";

describe("the built page", () => {
  let folder = "";
  const read = (path: string): string => readFileSync(join(folder, path), "utf8");

  before(async () => {
    folder = await findSite();
  });

  it("starts with at most 150 kB compressed, all from its own folder", () => {
    const named = read("index.html").match(/(?<=\b(?:src|href)=")[^"]+/g) ?? [];
    assert.ok(named.length >= 2 && named.every((path) => path.startsWith("./assets/")));
    const sizes = ["index.html", ...named].map((path) => gzipSync(read(path)).length);
    assert.ok(sizes.reduce((sum, size) => sum + size) <= 150_000, sizes.join(" + "));
  });

  it("makes no code from text, which its CSP would refuse", () => {
    const names = readdirSync(join(folder, "assets"));
    const evaluation = /(?<![\w$.])(?:eval|Function)\(/;
    assert.deepEqual(
      names.filter((name) => evaluation.test(read(join("assets", name)))),
      [],
    );
  });
});
