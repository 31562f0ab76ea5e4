import assert from "node:assert/strict";
import fc from "fast-check";
import hpack from "hpack.js";
import { describe, it } from "mocha";
import { encodeHeaders, HpackDecoder } from "../../../src/api/http2/hpack.ts";

const codes = hpack.huffman.encode.map(([bits, code]) => code.toString(2).padStart(bits, "0"));
const symbols = new Map(codes.map((code, symbol) => [code, symbol]));
const compressionError = { code: 9 };
const literal = (name: string, value: string): readonly number[] =>
  [name, value].flatMap((text) => [text.length, ...Buffer.from(text)]);

/** RFC 7541 §5.2, one bit at a time. Undefined for a decoding error. */
function decodeByBits(bits: string): string | undefined {
  let [text, code] = ["", ""];
  for (const bit of bits) {
    code += bit;
    const symbol = symbols.get(code);
    if (symbol === 256) return undefined;
    if (symbol !== undefined) [text, code] = [text + String.fromCodePoint(symbol), ""];
  }
  return /^1{0,7}$/.test(code) ? text : undefined;
}

describe("HPACK", () => {
  it("decodes and rejects Huffman strings as a bit-by-bit decoder does", () => {
    const piece = fc.oneof(fc.constantFrom(...codes), fc.constantFrom("0", "1", "11111111"));
    fc.assert(
      fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
        const joined = pieces.join("");
        const bits = joined.padEnd(Math.ceil(joined.length / 8) * 8, "1");
        const bytes = (bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2));
        const block = Uint8Array.of(0x04, 0x80 | bytes.length, ...bytes);
        const value = decodeByBits(bits);
        const decode = (): unknown => new HpackDecoder().decode(block).fields;
        if (value === undefined) assert.throws(decode, compressionError);
        else assert.deepEqual(decode(), [{ name: ":path", value }]);
      }),
      { numRuns: 2000 },
    );
  });

  it("decodes what it encodes, whatever the length", () => {
    const name = fc.oneof(fc.constantFrom(":status", "constructor"), fc.stringMatching(/^[a-z]+$/));
    const length = fc.oneof(fc.nat(300), fc.nat(40_000));
    fc.assert(
      fc.property(name, length, (key, count) => {
        const value = "é".repeat(count);
        const { fields } = new HpackDecoder().decode(encodeHeaders({ [key]: value }).bytes);
        assert.deepEqual(
          fields?.map((field) => [field.name, field.value]),
          [[key, value]],
        );
      }),
    );
  });

  it("evicts the oldest entries when the table shrinks", () => {
    const decoder = new HpackDecoder();
    decoder.decode(Uint8Array.of(0x40, ...literal("a", "1"), 0x40, ...literal("b", "2")));
    const names = (...bytes: number[]): unknown =>
      decoder.decode(Uint8Array.from(bytes)).fields?.map(({ name }) => name);
    assert.deepEqual(names(0xbe, 0xbf), ["b", "a"]);
    assert.deepEqual(names(0x3f, 3, 0xbe), ["b"]);
    assert.throws(() => names(0xbf), compressionError);
  });

  for (const [what, bytes] of [
    ["index zero", [0x80]],
    ["an integer that is cut off", [0xff, 0x80]],
    ["an integer of five bytes", [0xff, 0x80, 0x80, 0x80, 0x80, 0]],
    ["a string that is cut off", [0x04, 5, 1]],
    ["a table above 4,096 bytes", [0x3f, 0xe2, 0x1f]],
    ["a table size update after a field", [0x82, 0x20]],
  ] as const) {
    it(`rejects ${what}`, () => {
      assert.throws(() => new HpackDecoder().decode(Uint8Array.from(bytes)), compressionError);
    });
  }
});
