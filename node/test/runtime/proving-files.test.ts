import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "mocha";
import { provingFileFinder } from "../../src/runtime/explorer/proving-files.ts";

it("the explorer finds only cached files of the join-split, and builds none outside dev", async () => {
  const [before, cache] = [process.env["XDG_CACHE_HOME"], mkdtempSync(join(tmpdir(), "pyralog-"))];
  const folder = join(cache, "pyralog/proving-keys");
  mkdirSync(folder, { recursive: true });
  const [ours, other] = ["joinsplit", "custom"].map((label) => {
    const hash = createHash("sha256").update(label).digest("hex");
    const path = join(folder, `${label}-${hash.slice(0, 16)}.zkey`);
    writeFileSync(path, label);
    return { name: `${hash}.zkey`, path };
  });
  process.env["XDG_CACHE_HOME"] = cache;
  try {
    const find = provingFileFinder({ isDev: false });
    assert.equal(await find(ours.name), ours.path);
    for (const name of [other.name, `../${ours.name}`, ""])
      assert.equal(await find(name), undefined);
    rmSync(ours.path);
    assert.equal(await find(ours.name), undefined);
    assert.equal(readdirSync(folder).length, 1);
  } finally {
    if (before === undefined) delete process.env["XDG_CACHE_HOME"];
    else process.env["XDG_CACHE_HOME"] = before;
    rmSync(cache, { recursive: true });
  }
});
