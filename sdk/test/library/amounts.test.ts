import assert from "node:assert/strict";
import { inspect } from "node:util";
import fc from "fast-check";
import { describe, it } from "mocha";
import { formatAmount, parseAmount } from "../../src/library/amounts.ts";

describe("pyralog-network/amounts", () => {
  it("reads PYR and apyr exactly", () => {
    assert.equal(parseAmount("1.5pyr"), 1_500_000_000_000_000_000n);
    assert.equal(parseAmount("7apyr"), 7n);
  });

  it("reads back what it wrote", () => {
    assert.equal(formatAmount(1_234_500_000_000_000_000_000n), "1234.5pyr");
    fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: 2n ** 256n - 1n }), (apyr) => {
        assert.equal(parseAmount(formatAmount(apyr)), apyr);
      }),
    );
  });

  it("AMOUNT_INVALID: refuses a number without its unit, and amounts below zero", () => {
    assert.throws(() => parseAmount("1.5"), { code: "AMOUNT_INVALID" });
    assert.throws(() => formatAmount(-1n), { code: "AMOUNT_INVALID" });
  });

  it("does not repeat a secret that strayed into an amount", () => {
    const phrase = "test ".repeat(11) + "junk";
    for (const secret of [phrase, "5".repeat(63) + "a", "5a" + "0".repeat(62)]) {
      assert.throws(
        () => parseAmount(secret),
        (error) => !inspect(error).includes(secret.slice(2, 40)),
      );
    }
  });
});
