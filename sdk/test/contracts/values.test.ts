/** What people type for a contract's arguments, and how its answers are shown. */
import assert from "node:assert/strict";
import { AbiCoder, ParamType } from "ethers";
import fc from "fast-check";
import { describe, it } from "mocha";
import { jsonFromValue, textFromValue, valuesFromTexts } from "../../src/contracts/values.ts";

const coder = AbiCoder.defaultAbiCoder();
const [one, two] = [`0x${"11".repeat(20)}`, `0x${"22".repeat(20)}`];
const spell = (text: string): string => (text === "alice" ? one : two);

function valueOf(type: ParamType, text: string): unknown {
  const [value] = valuesFromTexts([type], { texts: [text], spell, of: "f" });
  return value;
}

/** Through the bytes that a contract gets. */
function shown(signature: string, text: string): string {
  const type = ParamType.from(signature);
  const encoded = coder.encode([type], [valueOf(type, text)]);
  return textFromValue(type, coder.decode([type], encoded)[0]);
}

describe("a contract's values", () => {
  const same: readonly (readonly [string, string])[] = [
    ["uint256", (2n ** 256n - 1n).toString()],
    ["int8", "-128"],
    ["bool", "true"],
    ["string", 'a "b" ü'],
    ["bytes", "0x"],
    ["bytes32", `0x${"ab".repeat(32)}`],
    ["uint8[2]", '["1","2"]'],
    ["int256[][]", '[["-1"],[]]'],
    ["tuple(uint256 size, bool isOpen)[]", '[{"size":"1","isOpen":false}]'],
    ["tuple(uint256, string)", '["1","a"]'],
  ];
  for (const [signature, text] of same) {
    it(`are read and shown alike: ${signature}`, () => assert.equal(shown(signature, text), text));
  }

  it("accept key names inside lists too", () => {
    assert.equal(shown("address[]", '["alice","bob"]'), JSON.stringify([one, two]));
  });

  it("take parts in their order, and numbers without quotes where JSON holds them", () => {
    const parts = shown("tuple(uint256 size, bool isOpen)", "[5, true]");
    assert.equal(parts, '{"size":"5","isOpen":true}');
  });

  it("keep every number that fits, and refuse every other", () => {
    const sizes = fc.integer({ min: 1, max: 32 }).map((bytes) => bytes * 8);
    fc.assert(
      fc.property(sizes, fc.bigInt({ min: -(2n ** 255n), max: 2n ** 256n - 1n }), (bits, value) => {
        const type = ParamType.from(`uint${bits}`);
        const text = value.toString();
        if (value >= 0n && value < 2n ** BigInt(bits)) {
          assert.equal(jsonFromValue(type, valueOf(type, text)), text);
        } else assert.throws(() => valueOf(type, text), { code: "USAGE" });
      }),
    );
  });

  const wrong: readonly (readonly [string, string, RegExp])[] = [
    ["int8", "128", /128 is no int8/],
    ["uint256", "9".repeat(400), /^.{60}… is no uint256/],
    ["bool", "yes", /write true or false/],
    ["bytes4", "0xabcdef", /is no bytes4/],
    ["bytes", "abcd", /is no bytes/],
    ["uint8[2]", "[1]", /write a list/],
    ["uint8[]", "1", /write a list/],
    ["uint8[]", "[", /write a list/],
    ["uint256[]", "[9007199254740993]", /needs quotes/],
    ["tuple(uint256 size)", '{"sizes":1}', /by name/],
  ];
  for (const [signature, text, message] of wrong) {
    it(`are refused: ${text.slice(0, 20)} for ${signature}`, () => {
      const type = ParamType.from(signature);
      assert.throws(() => valueOf(type, text), { code: "USAGE", message });
    });
  }
});
