import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, it } from "mocha";
import { message, string, uint64 } from "@pyralog/chain/codec";
import { defineTypes, generateProto } from "../../protobuf/generate.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));

function filesIn(folder: string, pattern: string): ReadonlyMap<string, string> {
  const cwd = join(root, folder);
  const paths = globSync(pattern, { cwd });
  return new Map(paths.map((path) => [path, readFileSync(join(cwd, path), "utf8")]));
}

const committed = filesIn("proto", "**/*.proto");

/** Type URLs and method paths, as the committed files define them. */
function definedPaths(): ReadonlySet<string> {
  const paths = [...committed.values()].flatMap((text) => {
    const prefix = `/${/^package (.+);/m.exec(text)?.[1]}.`;
    return [...text.matchAll(/^(?:message|service) (\w+) \{([^}]*)\}/gm)].flatMap(
      ([, name, body = ""]) => [
        `${prefix}${name}`,
        ...[...body.matchAll(/rpc (\w+)/g)].map(([, method]) => `${prefix}${name}/${method}`),
      ],
    );
  });
  return new Set(paths);
}

describe("the generated .proto files", () => {
  it("match the field tables (`npm run proto` updates them)", () => {
    assert.deepEqual(committed, generateProto());
  });

  it("define every `pyralog.*` type URL and method path that the sources name", () => {
    const named = [...filesIn(".", "*/src/**/*.ts").values()].flatMap(
      (text) => text.match(/(?<=["`])\/pyralog(?:\.\w+){3}(?:\/\w+)?(?=["`/])/g) ?? [],
    );
    assert.ok(named.includes("/pyralog.cluster.v1.Ids/Allocate"));
    const defined = definedPaths();
    assert.deepEqual(
      named.filter((path) => !defined.has(path)),
      [],
    );
  });

  it("claim no name or path outside `pyralog`, so they load beside etcd's and Cosmos's", () => {
    for (const [path, text] of committed) {
      assert.match(path, /^pyralog\//);
      assert.match(text, /^package pyralog\./m);
    }
  });

  it("are refused where two tables of one name differ", () => {
    const tables = [string(1), uint64(1)].map((id) =>
      message<{ id: typeof id }>("pyralog.test.v1.Twin", { id }),
    );
    assert.throws(() => defineTypes(tables), /two different types are pyralog\.test\.v1\.Twin/);
  });
});
