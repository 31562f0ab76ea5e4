import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { CodecError } from "@pyralog/chain/codec";
import { compile, type Compiled, type NamedField } from "../../src/codec/wire/compile.ts";
import { compile as interpret } from "../../src/codec/wire/interpret.ts";
import { Reader } from "../../src/codec/wire/reader.ts";
import type { ScalarName } from "../../src/codec/wire/scalars.ts";
import { Writer } from "../../src/codec/wire/writer.ts";

const unsigned = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const signed = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
const scalars: readonly (readonly [ScalarName, fc.Arbitrary<unknown>])[] = [
  ["string", fc.string({ unit: "binary", maxLength: 4 })],
  ["bytes", fc.uint8Array({ maxLength: 4 })],
  ["bool", fc.boolean()],
  ["uint32", fc.nat(2 ** 32 - 1)],
  ["int32", fc.integer()],
  ["safeUint64", fc.maxSafeNat()],
  ["uint64", unsigned],
  ["int64", signed],
  ["fixed64", unsigned],
  ["sfixed64", signed],
];
const few = { maxLength: 2 };
const leaves = scalars.flatMap(([content, value]) => [
  { form: "single" as const, content, value },
  { form: "list" as const, content, value: fc.array(value, few) },
  ...(content === "string" || content === "bytes"
    ? []
    : [{ form: "packed" as const, content, value: fc.array(value, few) }]),
]);
const anInner = fc.record({ text: fc.string(few), count: fc.nat(2) });
const aValue = fc.record({
  ...Object.fromEntries(leaves.map(({ value }, at) => [`field${at}`, value])),
  maybe: fc.option(anInner, { nil: undefined }),
  always: anInner,
  many: fc.array(anInner, few),
});

/** A message with every type in every form. */
function codecBy(make: typeof compile): Compiled<unknown> {
  const inner = make("test.Inner", [
    { name: "text", number: 1, form: "single", content: "string" },
    { name: "count", number: 2, form: "single", content: "uint32" },
  ]);
  return make("test.Outer", [
    ...leaves.map(({ form, content }, at): NamedField => {
      return { name: `field${at}`, number: at + 1, form, content };
    }),
    { name: "maybe", number: 40, form: "optional", content: inner },
    { name: "always", number: 41, form: "embedded", content: inner },
    { name: "many", number: 42, form: "repeated", content: inner },
  ]);
}

function encode(codec: Compiled<unknown>, value: unknown): Uint8Array {
  const writer = new Writer();
  codec.write(writer, value);
  return writer.finish();
}

function outcomeOf(codec: Compiled<unknown>, reader: Reader): unknown {
  try {
    return codec.read(reader);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    return error.code;
  }
}

describe("the codec without generated code", () => {
  const [compiled, interpreted] = [codecBy(compile), codecBy(interpret)];

  it("has the same empty message", () => {
    assert.deepEqual(interpreted.empty(), compiled.empty());
  });

  it("writes the same bytes", () => {
    fc.assert(
      fc.property(aValue, (value) => {
        assert.deepEqual(encode(interpreted, value), encode(compiled, value));
      }),
    );
  });

  it("reads the same value or refuses with the same code, also from damaged bytes", () => {
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), few);
    const rules = fc.record({ strict: fc.boolean(), unknown: fc.constantFrom("skip", "reject") });
    fc.assert(
      fc.property(fc.record({ value: aValue, damage, rules }), (given) => {
        const bytes = encode(compiled, given.value);
        for (const [at, byte] of given.damage) bytes[at % bytes.length] = byte;
        assert.deepEqual(
          outcomeOf(interpreted, new Reader(bytes, given.rules)),
          outcomeOf(compiled, new Reader(bytes, given.rules)),
        );
      }),
      { numRuns: 300 },
    );
  });
});
