/** fast-check as the tests see it (`seeds.js`): seeded, and counting the cases that it draws. */
import fc from "fast-check";
import { current, seedDefault } from "./seeds.js";

export * from "fast-check";

/** @typedef {fc.IRawProperty<unknown> | fc.Arbitrary<unknown>} Source */
/** @typedef {fc.Parameters<unknown>} Parameters */

/**
 * @param {fc.IRawProperty<unknown>} property
 * @param {Parameters} [parameters]
 */
export function assert(property, parameters) {
  return fc.assert(property, seeded(parameters));
}

/**
 * @param {fc.IRawProperty<unknown>} property
 * @param {Parameters} [parameters]
 */
export function check(property, parameters) {
  return fc.check(property, seeded(parameters));
}

/**
 * @param {Source} source
 * @param {Parameters | number} [parameters]
 */
export function sample(source, parameters) {
  const given = typeof parameters === "number" ? { numRuns: parameters } : parameters;
  return fc.sample(source, seeded(given));
}

/** @param {Parameters} parameters */
function seeded(parameters = {}) {
  const { seed = seedDefault, numRuns = 100 } = parameters;
  current.cases += numRuns;
  return { ...parameters, seed: current.seed ?? seed, numRuns };
}

export default { ...fc, assert, check, sample };
