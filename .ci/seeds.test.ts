/** How property tests are seeded, and how the soak finds them. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { afterEach, describe, it } from "mocha";
import { propertyFiles, propertyTests } from "./property-tests.js";
import { current, seedDefault } from "./seeds.js";

function seedUsed(own: { readonly seed?: number } = {}): number {
  return fc.check(
    fc.property(fc.nat(), () => true),
    own,
  ).seed;
}

describe("a property's seed", () => {
  const given = current.seed;

  afterEach(() => {
    current.seed = given;
  });

  it("is fixed, unless the test has its own", () => {
    current.seed = undefined;
    assert.deepEqual([seedUsed(), seedUsed({ seed: 7 })], [seedDefault, 7]);
  });

  it("is the soak's, even where the test has its own", () => {
    current.seed = 11;
    assert.deepEqual([seedUsed(), seedUsed({ seed: 7 })], [11, 11]);
    assert.equal(current.cases, 200);
  });
});

describe("the property soak", () => {
  const [property, example] = [{ body: "fc.assert(holds)" }, { body: "assert.ok(true)" }];

  it("finds a file whose properties stand in a helper, and no file without any", () => {
    const files = [...propertyFiles().keys()];
    assert.ok(files.some((file) => file.endsWith("governance/test/properties.test.ts")));
    assert.ok(files.some((file) => file.endsWith("open-table.test.ts")));
    assert.ok(!files.some((file) => file.endsWith("governance/test/upgrade.test.ts")));
  });

  it("leaves out a file's examples, unless a property runs outside every test body", () => {
    assert.deepEqual(propertyTests([property, example], 1), [property]);
    assert.deepEqual(propertyTests([property, example], 2), [property, example]);
  });
});
