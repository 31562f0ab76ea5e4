import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { Archive, secretsOf } from "../../src/replicas/archive.ts";

const secretKey = new Uint8Array(32).fill(1);
const keyOf = (salt) => secretsOf(secretKey, new Uint8Array(32).fill(salt)).key;
const prefix = Uint8Array.of(47, 255);

async function* pagesOf(pages) {
  yield* pages;
}

describe("a storage deal's archive", () => {
  it("gives back the records that it was given", async () => {
    const value = fc
      .tuple(fc.nat(40_000), fc.nat(255))
      .map(([size, byte]) => new Uint8Array(size).fill(byte));
    const record = fc.record({ key: fc.uint8Array({ minLength: 1 }), value });
    const pages = fc.array(fc.array(record, { maxLength: 4 }), { maxLength: 3 });
    const property = fc.asyncProperty(pages, (given) =>
      Archive.use(async (archive) => {
        const shape = await archive.encrypt(pagesOf(given), { key: keyOf(1), prefix });
        const opened = await archive.open({ ...shape, key: keyOf(1) });
        const plain = (records) =>
          records.map((one) => [one.key, one.value].map((bytes) => Buffer.from(bytes)));
        assert.deepEqual(plain(await Array.fromAsync(opened.records())), plain(given.flat()));
        assert.deepEqual([...opened.prefix], [...prefix]);
      }),
    );
    await fc.assert(property, { numRuns: 15 });
  });

  it("shares no segment with another replica of the same records, nor its key", async () => {
    const pages = [[{ key: prefix, value: new Uint8Array(2000) }]];
    const segments = new Set();
    for (const salt of [1, 2]) {
      await Archive.use(async (archive) => {
        const shape = await archive.encrypt(pagesOf(pages), { key: keyOf(salt), prefix });
        for await (const one of archive.segments(shape))
          segments.add(Buffer.from(one).toString("hex"));
        await assert.rejects(archive.open({ ...shape, key: keyOf(3) }), {
          code: "REPLICA_INVALID",
        });
      });
    }
    assert.equal(segments.size, 64);
  });
});
