import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { describe, it } from "mocha";

const list = new URL("../../../docs/internals/attacks.md", import.meta.url);

describe("docs/internals/attacks.md", () => {
  it("lists exactly the numbers that tests have in their names, and where they are", () => {
    const listed = [...readFileSync(list, "utf8").matchAll(/^\| (\d+) .*`(.+)` +\|$/gm)].map(
      ([, number, path]) => `${number} ${path}`,
    );
    const named = globSync("testnet/test/{adversarial,e2e}/*.test.ts").flatMap((path) =>
      [
        ...readFileSync(path, "utf8").matchAll(/it(?:WithVectors)?\(["'`]cases? ([\d, ]+):/g),
      ].flatMap(([, numbers = ""]) =>
        numbers.split(",").map((number) => `${Number(number)} ${path.slice(13)}`),
      ),
    );
    assert.notEqual(listed.length, 0);
    assert.deepEqual(
      listed,
      [...new Set(named)].toSorted((a, b) => parseInt(a) - parseInt(b)),
    );
  });
});
