import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "mocha";

function hashOf(file: URL): string {
  const bytes = readFileSync(file);
  // Git may check text out with Windows line ends.
  const isBinary = /\.(?:wasm|bin)$/.test(file.pathname);
  const content = isBinary ? bytes : bytes.toString().replaceAll("\r\n", "\n");
  return createHash("sha256").update(content).digest("hex");
}

for (const [name, ...more] of [["stark"], ["totals", "keys.bin"]]) {
  const crate = new URL(`../../${name}/`, import.meta.url);

  describe(`${name}.wasm`, () => {
    it(`was built from the crate as it is; if not, run \`sh circuits/${name}/build.sh\``, () => {
      const sources = readdirSync(new URL("src", crate), { recursive: true })
        .filter((file) => String(file).endsWith(".rs"))
        .map((file) => `src/${file.replaceAll("\\", "/")}`);
      const files = ["Cargo.lock", "Cargo.toml", "build.sh", ...sources, `${name}.wasm`, ...more];
      const recorded = readFileSync(new URL(`${name}.sha256`, crate), "utf8");
      assert.deepEqual(
        files.toSorted().map((file) => `${hashOf(new URL(file, crate))}  ${file}`),
        recorded.trim().split(/\r?\n/),
      );
    });
  });
}
