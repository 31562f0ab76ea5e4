import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "mocha";
import { readCustomCircuit } from "../../src/prover/custom/sources.ts";

describe("a user's circuit", () => {
  it("has the same sources with a byte-order mark, and with any line ends", () => {
    const folder = mkdtempSync(join(tmpdir(), "pyralog-sources-"));
    const file = join(folder, "one.circom");
    const text = "// A comment.\ntemplate One() {}\ncomponent main = One();\n";
    const read = (saved: string) => {
      writeFileSync(file, saved);
      return readCustomCircuit(file);
    };
    try {
      for (const end of ["\r\n", "\r"]) {
        assert.deepEqual(read(`\uFEFF${text.replaceAll("\n", end)}`), read(text));
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
