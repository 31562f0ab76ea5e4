/** The generated reference pages match the source. `UPDATE=1` rewrites them. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, it } from "mocha";
import { format } from "oxfmt";
import { settingsListed } from "../node/src/config/settings.ts";
import { cliPage } from "./reference/cli.ts";
import { configurationPage } from "./reference/configuration.ts";

const pages = {
  "docs/reference/cli.md": cliPage,
  "docs/reference/configuration.md": configurationPage,
};

describe("the generated reference", () => {
  for (const [path, generate] of Object.entries(pages)) {
    it(`is what ${path} says`, async () => {
      const { code: expected } = await format("page.md", await generate());
      if (process.env["UPDATE"] === "1") writeFileSync(path, expected);
      assert.equal(readFileSync(path, "utf8"), expected, "UPDATE=1 rewrites it");
    });
  }

  it("explains every setting", () => {
    const unexplained = settingsListed().filter(({ setting }) => setting.about === "");
    assert.deepEqual(unexplained, []);
  });
});
