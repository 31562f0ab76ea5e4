import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock } from "node:test";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { fetchChecked } from "../../src/shield/fetch-checked.ts";

const key = bytesFromText("the key");
const hash = hexFromBytes(sha256(key));
const answers = {
  right: () => new Response(key),
  forged: () => new Response("another key"),
  missing: () => new Response("", { status: 404 }),
  endless: () => new Response(new ReadableStream({ pull: (to) => to.enqueue(megabyte) })),
};
const megabyte = new Uint8Array(2 ** 20);

describe("a proving key that a page fetches", () => {
  let folder, fetched;
  const load = (...urls) => fetchChecked({ hash, urls, folder, see: () => undefined });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "pyralog-cache-"));
    fetched = mock.method(globalThis, "fetch", async (url) => answers[url]());
  });

  afterEach(() => {
    mock.restoreAll();
    rmSync(folder, { recursive: true });
  });

  it("comes from the first URL that has it, and again only if its copy is damaged", async () => {
    assert.deepEqual(await load("missing", "forged", "right"), key);
    assert.deepEqual(await load("right"), key);
    assert.equal(fetched.mock.callCount(), 3);
    writeFileSync(join(folder, hash), "damaged");
    assert.deepEqual(await load("right"), key);
  });

  it("is refused with the reason for each URL", async () => {
    const message = /answered 404.*another SHA-256.*larger than.*pyralog prover export/;
    await assert.rejects(load("missing", "forged", "endless"), { message });
  });
});
