/** Signal values from circom's `input.json`. Errors never show values, which may be secret. */
import { fieldOrder } from "@pyralog/circuits/notes";
import { usage } from "#context";

/** By the signal's name without indices; arrays are flattened. */
export type Values = ReadonlyMap<string, readonly bigint[]>;

const depthMax = 8;

export function valuesFrom(json: unknown, place: string): Values {
  if (typeof json !== "object" || json === null || Array.isArray(json))
    throw usage(`${place} must be a JSON object of signals, as {"n": "35"}`);
  return new Map(
    Object.entries(json).map(([name, value]: [string, unknown]) => [
      name,
      [value].flat(depthMax).map((each) => numberFrom(each, `${place}: ${name.slice(0, 64)}`)),
    ]),
  );
}

/** A negative number counts back from the field's order, as in circom. */
export function numberFrom(json: unknown, place: string): bigint {
  const text =
    typeof json === "string" || typeof json === "bigint" || Number.isSafeInteger(json)
      ? String(json)
      : "";
  const isHash = /^(?=.*[a-f])[\da-f]{64}$/.test(text);
  if (!isHash && !/^(?:-?\d{1,78}|0x[\da-f]{1,64})$/i.test(text)) {
    throw usage(`${place} must be a whole number; write a large one in quotes, or as "0x…"`);
  }
  const value = BigInt(isHash ? `0x${text}` : text);
  if (value < fieldOrder && -value < fieldOrder) return (value + fieldOrder) % fieldOrder;
  throw usage(`${place} must be below the order of BN254's scalar field`);
}

/** How many elements each signal has, from names such as `path[0]`. */
export function sizesOf(names: readonly string[]): ReadonlyMap<string, number> {
  const groups = Map.groupBy(names, signalOf);
  return new Map(Array.from(groups, ([signal, { length }]) => [signal, length]));
}

/** One value for each name. @throws CommandError `USAGE` on a missing or unknown signal */
export function inOrder(values: Values, names: readonly string[]): readonly bigint[] {
  const sizes = sizesOf(names);
  const unknown = [...values.keys()].find((signal) => !sizes.has(signal));
  if (unknown !== undefined) {
    const known = sizes.size === 0 ? "none" : [...sizes.keys()].join(", ");
    throw usage(`there is no input "${unknown.slice(0, 64)}" here; the inputs are: ${known}`);
  }
  const missing = [...sizes.keys()].filter((signal) => !values.has(signal));
  if (missing.length > 0) throw usage(`the input lacks ${missing.join(", ")}`);
  for (const [signal, size] of sizes) {
    const length = values.get(signal)?.length;
    if (length !== size) throw usage(`the input ${signal} takes ${size} values, not ${length}`);
  }
  const rests = new Map(Array.from(values, ([signal, list]) => [signal, list.values()]));
  return names.map((name) => rests.get(signalOf(name))?.next().value ?? 0n);
}

/** The reverse of `inOrder`. */
export function valuesOf(names: readonly string[], list: readonly (bigint | string)[]): Values {
  return Map.groupBy(list.map(BigInt), (_, at) => signalOf(names[at] ?? ""));
}

/** Adds values that the user may repeat, but not change. @throws CommandError `USAGE` */
export function withFixed(given: Values, fixed: Values): Values {
  for (const [signal, list] of fixed) {
    if ((given.get(signal) ?? list).join() === list.join()) continue;
    throw usage(`the input ${signal} is set by the wallet, to another value; remove it`);
  }
  return new Map([...given, ...fixed]);
}

export function named(
  names: readonly string[],
  list: readonly (bigint | string)[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(names.map((name, at) => [name, String(list[at] ?? "")]));
}

function signalOf(name: string): string {
  return name.replaceAll(/\[\d+\]/g, "");
}
