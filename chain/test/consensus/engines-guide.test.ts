import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { engineFeatures, engineNames } from "#consensus";

const path = new URL("../../../docs/guides/operators/consensus-engines.md", import.meta.url);

describe("the guide to the consensus engines", () => {
  const guide = readFileSync(path, "utf8").replaceAll(/ +/g, " ");

  it("has a row for every engine", () => {
    for (const name of engineNames) assert.ok(guide.includes(`\n| \`${name}\` |`), name);
  });

  it("shows the table of features as the source has it", () => {
    for (const { title, engines } of Object.values(engineFeatures)) {
      const row = `| ${title} | ${engines.map((name) => `\`${name}\``).join(", ")} |`;
      assert.ok(guide.includes(row), row);
    }
  });
});
