import { defined } from "@pyralog/chain/base";
// Not through the index, whose CommonJS hash Vite's development server cannot load in a worker.
import { fieldOrder } from "../notes/field.ts";

/** The smallest quadratic non-residue. */
const generator = 5n;

export function modulo(value: bigint): bigint {
  const rest = value % fieldOrder;
  return rest < 0n ? rest + fieldOrder : rest;
}

function power(base: bigint, exponent: bigint): bigint {
  let [result, square] = [1n, modulo(base)];
  for (let rest = exponent; rest > 0n; rest >>= 1n) {
    if (rest % 2n === 1n) result = modulo(result * square);
    square = modulo(square * square);
  }
  return result;
}

export function inverse(value: bigint): bigint {
  return power(value, fieldOrder - 2n);
}

/**
 * Evaluates the Lagrange basis over the `count`-th roots of unity at `place`. `count` must be a
 * power of two, and `place` not one of the roots.
 */
export function lagrangeAt(place: bigint, count: number): readonly bigint[] {
  const root = power(generator, (fieldOrder - 1n) >> BigInt(Math.log2(count)));
  const roots = [1n];
  while (roots.length < count) roots.push(modulo((roots.at(-1) ?? 0n) * root));
  const size = BigInt(count);
  const common = modulo((power(place, size) - 1n) * inverse(size));
  const inverses = inversesOf(roots.map((one) => modulo(place - one)));
  return roots.map((one, index) => modulo(modulo(one * common) * (inverses[index] ?? 0n)));
}

/** Batch inversion with a single field inversion (Montgomery's trick). */
function inversesOf(values: readonly bigint[]): readonly bigint[] {
  const products = [1n];
  for (const value of values) products.push(modulo((products.at(-1) ?? 0n) * value));
  let rest = inverse(defined(products.pop(), "there is a product"));
  const inverses: bigint[] = [];
  for (const value of values.toReversed()) {
    inverses.push(modulo(rest * defined(products.pop(), "each value has a product before it")));
    rest = modulo(rest * value);
  }
  return inverses.toReversed();
}
