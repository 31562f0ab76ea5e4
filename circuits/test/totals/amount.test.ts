import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { amountOf, textFromUnits } from "#totals";

const read = (json: string, terms = {}) =>
  amountOf(bytesFromText(json), { field: "a", decimals: 2, signed: false, ...terms });

describe("a record's amount", () => {
  it("is exact, from a number or a string", () => {
    const examples = {
      '{"a": 12.5}': 1250n,
      '{"a": "0.07"}': 7n,
      '{"a": 1.2300}': 123n,
      '{"a": 1E+3}': 100_000n,
      '{"a": -0}': 0n,
      '{"a": 9007199254740993}': 900_719_925_474_099_300n,
      '\uFEFF{\r\n"b": "x\\"1", "c": {"a": 9}, "\\u0061": 1\r\n}\r\n': 100n,
    };
    for (const [json, units] of Object.entries(examples)) assert.equal(read(json), units, json);
  });

  it("is undefined where the field is absent or null", () => {
    for (const json of ["{}", '{"a": null}', '{"b": {"a": 1}}'])
      assert.equal(read(json), undefined);
    assert.equal(read("{}", { field: "toString" }), undefined);
  });

  it("reads back what a sum is written as", () => {
    const units = fc.bigInt({ min: -(2n ** 95n), max: 2n ** 95n - 1n });
    fc.assert(
      fc.property(units, fc.nat(18), (amount, decimals) => {
        const json = `{"a": ${textFromUnits(amount, decimals)}}`;
        assert.equal(read(json, { decimals, signed: true }), amount);
      }),
    );
  });

  it("AMOUNT_INVALID: is never rounded, cut or skipped", () => {
    const refusals = [
      ['{"a": 0.001}', /raise --decimals/],
      ['{"a": -1}', /--signed/],
      [`{"a": ${2n ** 96n}e-2}`, /96 bits/],
      [`{"a": ${2n ** 95n}e-2}`, /96 bits/, true],
      [`{"a": ${-(2n ** 95n) - 1n}e-2}`, /96 bits/, true],
      ...['""', '"1,5"', '"0x10"', "true", "[1]", "1e9999"].map((each) => [
        `{"a": ${each}}`,
        /number/,
      ]),
      ...["", "5", "[]", "null", '{"a": 1', '{"a": NaN}'].map((json) => [json, /JSON object/]),
    ];
    for (const [json, message, signed = false] of refusals) {
      assert.throws(() => read(json, { signed }), { code: "AMOUNT_INVALID", message }, json);
    }
  });
});
