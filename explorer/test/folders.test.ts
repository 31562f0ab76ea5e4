import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { listPage, pageSize, type ReadRange, type Row } from "../page/data/folders.ts";

function aStore(keys: readonly string[]) {
  const sorted = [...new Set(keys)].toSorted();
  const seen = { requests: 0, values: 0 };
  const read: ReadRange = (request) => {
    const [from, end] = [atob(request.key), atob(request.range_end)];
    const all = sorted.filter((key) => key >= from && (end === "\0" || key < end));
    const kvs = request.count_only === true ? [] : all.slice(0, request.limit);
    seen.requests++;
    if (request.keys_only !== true) seen.values += kvs.length;
    const entries = kvs.map((key) => ({ key: btoa(key), mod_revision: "1" }));
    return Promise.resolve({ kvs: entries, more: kvs.length < all.length, count: `${all.length}` });
  };
  return { read, seen, sorted };
}

const numbered = (prefix: string, length: number) =>
  Array.from({ length }, (_, at) => `${prefix}${String(at).padStart(5, "0")}`);
const lineOf = (row: Row) => atob(row.key) + (row.kind === "folder" ? ` ${row.keyCount}` : "");

describe("the Data page's listing", () => {
  it("folds large and internal prefixes, and reads none of their values", async () => {
    const deal = numbered("/pyralog-storage/offers/1/", 3);
    const { read, seen } = aStore(["colour", "/orders/1", ...deal, ...numbered("/logs/", 5_000)]);
    const { rows, keyCount, next } = await listPage(read, { prefix: "", from: undefined });
    assert.deepEqual(rows.map(lineOf), [
      "/logs/ 5000",
      "/orders/1",
      "/pyralog-storage/ 3",
      "colour",
    ]);
    assert.deepEqual([keyCount, next, seen.values], [5_005, undefined, 2]);
    assert.ok(seen.requests <= 6);
  });

  it("offers no next page after a last row that is a folder", async () => {
    const { read } = aStore([...numbered("a", pageSize - 1), ...numbered("z/", 500)]);
    assert.equal((await listPage(read, { prefix: "", from: undefined })).next, undefined);
  });

  it("has every key of the prefix in exactly one row of one page", async () => {
    const segment = fc.constantFrom("/", "a", "b/", "a/", "0", "\xff", "/pyralog-x/");
    const name = fc.array(segment, { minLength: 1, maxLength: 4 }).map((parts) => parts.join(""));
    const family = fc.tuple(name, fc.constantFrom(1, 2, 5, 6, 97, 130));
    const property = fc.asyncProperty(
      fc.array(family, { maxLength: 12 }),
      fc.constantFrom("", "/", "a", "a/"),
      async (families, prefix) => {
        const { read, sorted } = aStore(families.flatMap(([each, size]) => numbered(each, size)));
        const wanted = sorted.filter((key) => key.startsWith(prefix));
        const covered: string[] = [];
        let from: string | undefined;
        do {
          const page = await listPage(read, { prefix: btoa(prefix), from });
          assert.equal(page.keysLeft, wanted.length - covered.length);
          assert.ok(page.next === undefined ? page.rows.length <= 25 : page.rows.length === 25);
          for (const { kind, key } of page.rows) {
            const inside = wanted.filter((each) => each.startsWith(atob(key)));
            covered.push(...(kind === "key" ? [atob(key)] : inside));
          }
          from = page.next;
        } while (from !== undefined);
        assert.deepEqual(covered, wanted);
      },
    );
    await fc.assert(property, { numRuns: 40 });
  });
});
