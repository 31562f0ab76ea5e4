import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { FieldTypes } from "../../../src/sql/child/field-types.ts";
import { sqlLimits } from "../../../src/sql/limits.ts";

/** Between bytes that would continue a token, which it must not read. */
function observe(types, text) {
  const bytes = Buffer.from(`{${text}"}`);
  return types.observe(bytes, { start: 1, end: bytes.length - 2 });
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

describe("the types of a prefix's fields", () => {
  for (const [values, type] of [
    [["1", "null", "-9223372036854775808", "9223372036854775807"], "BIGINT"],
    [["1", "9223372036854775808"], "HUGEINT"],
    [["1".repeat(39)], "VARCHAR"],
    [["1", "0.125", "-19.90"], "DECIMAL(38,3)"],
    [["1.5E-7", "2e+3"], "DECIMAL(38,8)"],
    [["1e300", "0.5"], "DOUBLE"],
    [["true", "false"], "BOOLEAN"],
    [["1", '"one"'], "VARCHAR"],
    [["null"], "VARCHAR"],
    [["1", "[1]", '{"b":2}'], "JSON"],
  ]) {
    it(`makes ${String(type)} of ${values.join(" ")}`, () => {
      const types = new FieldTypes(() => false);
      for (const value of values) assert.equal(observe(types, `{"a": ${value}}`), true);
      assert.deepEqual(types.all, [{ name: "a", type }]);
    });
  }

  it("accepts what JSON.parse takes for an object, and finds the same fields", () => {
    const object = fc.dictionary(fc.string({ minLength: 1 }), fc.jsonValue({ maxDepth: 2 }));
    const edit = fc.tuple(
      fc.nat(),
      fc.nat(1),
      fc.constantFrom("", ...'{}[]",:\\-.e0 \n'.split("")),
    );
    fc.assert(
      fc.property(object, edit, (value, [place, cut, added]) => {
        const whole = JSON.stringify(value);
        const at = place % whole.length;
        const text = whole.slice(0, at) + added + whole.slice(at + cut);
        const expected = parsed(text);
        const isObject = typeof expected === "object" && !Array.isArray(expected);
        const types = new FieldTypes(() => false);
        assert.equal(observe(types, text), isObject);
        const names = isObject ? Object.keys(expected).filter((name) => name !== "") : [];
        assert.deepEqual(new Set(types.all.map(({ name }) => name)), new Set(names));
      }),
      { numRuns: 300 },
    );
  });

  it("refuses a lone surrogate and endless nesting, and takes a surrogate pair", () => {
    const types = new FieldTypes(() => false);
    assert.equal(observe(types, String.raw`{"a":"\ud800"}`), false);
    assert.equal(observe(types, `{"a":${"[".repeat(100_000)}`), false);
    assert.equal(observe(types, String.raw`{"a":"\ud83d\ude00\u00e9"}`), true);
  });

  it("keeps only named fields beyond the limit", () => {
    const types = new FieldTypes((name) => name === "total");
    for (let at = 0; at <= sqlLimits.fieldsMax; at++) observe(types, `{"f${at}":1}`);
    observe(types, '{"total":1}');
    assert.ok(types.isIncomplete);
    assert.equal(types.all.length, sqlLimits.fieldsMax + 1);
    assert.equal(types.all.at(-1).name, "total");
  });
});
