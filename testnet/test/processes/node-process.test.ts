import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { isInherited, variablesDropped } from "../../src/processes/node-process.ts";

describe("the environment of a local network's nodes", () => {
  it("has every variable that a guide sets for `npm start`", () => {
    const names = globSync("docs/**/*.md").flatMap(
      (page) => readFileSync(page, "utf8").match(/PYRALOG_\w+(?==\S+ npm start)/g) ?? [],
    );
    assert.ok(names.includes("PYRALOG_RPC_STAMP_BITS"));
    assert.deepEqual(
      names.filter((name) => !isInherited(name)),
      [],
    );
  });

  it("lacks the settings that differ from node to node", () => {
    const names = ["PATH", "PYRALOG_HOME", "PYRALOG_RPC_LADDR", "npm_command"];
    assert.deepEqual(names.filter(isInherited), ["PATH"]);
  });

  it("names the dropped settings, and not the variables of other programs", () => {
    const names = ["HOME", "KEY", "RPC_STAMP_BITS", "LOG_LEVEL", "KEY_PASSWORD_FILE"];
    const variables = Object.fromEntries(names.map((name) => [`PYRALOG_${name}`, "1"]));
    assert.deepEqual(variablesDropped({ ...variables, npm_command: "start" }), [
      "PYRALOG_LOG_LEVEL",
      "PYRALOG_KEY_PASSWORD_FILE",
    ]);
  });
});
