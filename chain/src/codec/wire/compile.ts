/**
 * Compiles a message's field table into straight-line read and write functions, so that decoded
 * values share one shape and fields need no indirect calls. The generated source contains only
 * names and numbers from this repository, never input. It cannot run under a CSP without
 * `unsafe-eval`.
 */
import { emptyBytes } from "#base";
import { codecError } from "./codec-error.ts";
import type { FieldShape } from "./field.ts";
import type { Reader } from "./reader.ts";
import { scalars, type ScalarName } from "./scalars.ts";
import type { Writer } from "./writer.ts";

export interface Compiled<Value> {
  read(reader: Reader): Value;
  write(writer: Writer, value: Value): void;
  empty(): Value;
}

export interface NamedField extends FieldShape {
  readonly name: string;
}

/** Error helpers shared by all generated functions. */
const refuse = {
  disorder(number: number, last: number): never {
    throw codecError(number < last ? "FIELD_ORDER" : "FIELD_REPEATED", { field: number });
  },
  wireType(wireType: number, number: number): never {
    throw codecError("WIRE_TYPE_MISMATCH", { field: number, wireType });
  },
  zero(number: number): never {
    throw codecError("FIELD_DEFAULT", { field: number });
  },
};

const emptyList: readonly never[] = Object.freeze([]);
const identifier = /^[a-zA-Z][a-zA-Z0-9]*$/;

/** `fields` must be sorted by field number. */
export function compile<Value>(name: string, fields: readonly NamedField[]): Compiled<Value> {
  for (const field of fields) {
    if (!identifier.test(field.name)) throw new TypeError(`${field.name} is no name of a field`);
  }
  if (new Set(fields.map(({ number }) => number)).size < fields.length) {
    throw new TypeError(`two fields of ${name} have one number`);
  }
  const source = `"use strict";
return {
  read(reader) {
    const strict = reader.strict;
    let last = 0;
    ${fields.map((field, index) => `let v${index} = ${absentOf(field)};`).join("\n    ")}
    while (!reader.atEnd) {
      const tag = reader.tag();
      const number = tag >>> 3, wireType = tag & 7;
      if (strict && number <= last) {
        if (number < last || !(${repeatedTest(fields)})) refuse.disorder(number, last);
      }
      last = number;
      switch (number) {
        ${fields.map(readCase).join("\n        ")}
        default: reader.unknown(number, wireType, ${JSON.stringify(name)});
      }
    }
    return { ${fields.map(valueOf).join(", ")} };
  },
  write(writer, whole) {
    let value, opened;
    ${fields.map(writeLines).join("\n    ")}
  },
  empty() {
    ${fields.map((field, index) => `const v${index} = ${absentOf(field)};`).join("\n    ")}
    return { ${fields.map(valueOf).join(", ")} };
  },
};`;
  const types = fields.map(({ content }) => content);
  // oxlint-disable-next-line typescript/no-implied-eval -- made of our own tables, never of input
  const make = new Function("types", "refuse", "emptyBytes", "emptyList", source);
  return make(types, refuse, emptyBytes, emptyList) as Compiled<Value>;
}

function isNested({ form }: FieldShape): boolean {
  return form === "optional" || form === "embedded" || form === "repeated";
}

function isCollected({ form }: FieldShape): boolean {
  return form === "list" || form === "packed" || form === "repeated";
}

function scalarOf({ content }: FieldShape): (typeof scalars)[ScalarName] {
  return scalars[content as ScalarName];
}

function absentOf(field: FieldShape): string {
  if (isCollected(field)) return "emptyList";
  return isNested(field) ? "undefined" : scalarOf(field).zero;
}

/** A missing non-nullable message defaults to an empty one. */
function valueOf({ name, form }: NamedField, index: number): string {
  return form === "embedded"
    ? `${name}: v${index} ?? types[${index}].empty()`
    : `${name}: v${index}`;
}

/** Generates the test for whether a field may repeat. Unknown fields may. */
function repeatedTest(fields: readonly NamedField[]): string {
  const once = fields.filter(({ form }) => form !== "list" && form !== "repeated");
  return once.length === 0 ? "true" : once.map(({ number }) => `number !== ${number}`).join(" && ");
}

/** The code for one field; `v` and its index name the variable that holds its value. */
function readCase(field: NamedField, index: number): string {
  const { number } = field;
  const body = isNested(field) ? readNested(field, index) : readScalar(field, index);
  return `case ${number}: { ${body.join(" ")} break; }`;
}

function expect(wireType: number, number: number): string {
  return `if (wireType !== ${wireType}) refuse.wireType(wireType, ${number});`;
}

/** The first entry creates a one-element array, since a push onto `[]` allocates 17 slots. */
function collect(index: number): string {
  return `if (v${index} === emptyList) v${index} = [value]; else v${index}.push(value);`;
}

function readNested({ number, form }: NamedField, index: number): readonly string[] {
  const inside = [
    "const outer = reader.descend();",
    `const value = types[${index}].read(reader);`,
    "reader.ascend(outer);",
  ];
  return form === "repeated"
    ? [expect(2, number), "reader.item();", ...inside, collect(index)]
    : [expect(2, number), ...inside, `v${index} = value;`];
}

function readScalar(field: NamedField, index: number): readonly string[] {
  const { number, form } = field;
  const { wireType, read, isZero } = scalarOf(field);
  if (form === "single") {
    const refuseZero = `if (strict && ${isZero}) refuse.zero(${number});`;
    return [expect(wireType, number), `const value = ${read};`, refuseZero, `v${index} = value;`];
  }
  const entry = `reader.item(); const value = ${read}; ${collect(index)}`;
  const one = [expect(wireType, number), entry];
  if (wireType === 2) return one;
  return [
    "if (wireType === 2) {",
    `const outer = reader.enter(); while (!reader.atEnd) { ${entry} } reader.leave(outer);`,
    `if (strict && v${index}.length === 0) refuse.zero(${number});`,
    `} else { ${one.join(" ")} }`,
  ];
}

function writeLines(field: NamedField, index: number): string {
  const { name, number, form } = field;
  const tag = (wireType: number): string => `writer.uint32(${number * 8 + wireType});`;
  const framed = (inside: string): string =>
    `${tag(2)} opened = writer.open(); ${inside} writer.close(opened);`;
  const nested = framed(`types[${index}].write(writer, value);`);
  switch (form) {
    case "optional":
    case "embedded":
      return `value = whole.${name}; if (value !== undefined) { ${nested} }`;
    case "repeated":
      return `for (value of whole.${name}) { ${nested} }`;
    case "single": {
      const { wireType, isZero, write } = scalarOf(field);
      return `value = whole.${name}; if (!(${isZero})) { ${tag(wireType)} ${write}; }`;
    }
    case "list": {
      const { wireType, write } = scalarOf(field);
      return `for (value of whole.${name}) { ${tag(wireType)} ${write}; }`;
    }
    case "packed": {
      const all = framed(`for (value of whole.${name}) ${scalarOf(field).write};`);
      return `if (whole.${name}.length > 0) { ${all} }`;
    }
  }
}
