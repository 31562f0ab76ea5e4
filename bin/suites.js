/**
 * What `npm test`, `npm run judge` and `npm run faults` run. The lanes of a suite run side by side,
 * the jobs of a lane one after the other. A test's folder decides its suite.
 */
import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { workspaces } from "./bundled.js";

/**
 * A program as `package/name`, with its arguments.
 * @typedef {readonly [program: string, ...args: string[]]} Job
 * @typedef {readonly (readonly Job[])[]} Lanes
 */

const root = new URL("../", import.meta.url);
/** Marks a test that reads other projects' vectors (`chain/test/vectors.ts`). */
const vectorsTag = "[vectors]";

/** @type {readonly Job[]} */
export const checks = [
  ["typescript/tsc", "-p", "."],
  ["oxlint/oxlint", "--type-aware", "--deny-warnings", "."],
  [
    "prettier/prettier",
    "--check",
    "--cache",
    "--cache-strategy=content",
    // Whoever formats one file without a cache empties the usual place.
    "--cache-location=node_modules/.cache/pyralog/prettier",
    "--log-level=warn",
    ".",
  ],
  ["knip/knip"],
];

/** Folders of `testnet/test` whose tests open sockets or start processes. */
const real = ["network", "e2e", "processes", "faults", "judge"];

/** They start first, so that none of them runs alone at the end. */
const longFaults = ["governance", "old-home", "install"].map(
  (name) => `testnet/test/faults/${name}.test.ts`,
);

/** @type {Readonly<Record<string, () => Lanes>>} */
export const suites = {
  test: () => [
    [
      mocha(
        // The proving key is made first: the shared network needs it at its end.
        "circuits/test/prover/prover.test.ts",
        "{*/test,.ci}/**/*.test.ts",
        `--ignore=${testsIn(...real)}`,
        `--fgrep=${vectorsTag}`,
        "--invert",
        ...sideBySide(availableParallelism()),
      ),
    ],
    [...checks, mocha(testsIn("e2e", "processes"))],
    [mocha(testsIn("network"))],
  ],
  judge: () => [
    [mocha(testsIn("judge"), ...sideBySide(2))],
    [
      mocha(...testsWithVectors(), `--fgrep=${vectorsTag}`),
      // With the vectors, each answer in these tests is checked against its published schema.
      ...(process.env["PYRALOG_VECTORS"] === undefined
        ? []
        : [mocha("node/test/api/ethereum/*.test.ts", `--fgrep=${vectorsTag}`, "--invert")]),
    ],
  ],
  faults: () => [[mocha(...longFaults, testsIn("faults"), ...sideBySide(3))]],
};

/**
 * @param {readonly string[]} args
 * @returns {Job}
 */
export function mocha(...args) {
  return ["mocha/mocha", ...args];
}

/** @param {number} jobs */
function sideBySide(jobs) {
  return ["--parallel", `--jobs=${jobs}`];
}

/** @param {readonly string[]} folders */
function testsIn(...folders) {
  return `testnet/test/@(${folders.join("|")})/**/*.test.ts`;
}

/** Loading all test files to look for the tag would take longer than these tests do. */
function testsWithVectors() {
  return workspaces
    .flatMap((name) =>
      readdirSync(new URL(`${name}/test`, root), { encoding: "utf8", recursive: true }).map(
        (path) => `${name}/test/${path.replaceAll("\\", "/")}`,
      ),
    )
    .filter((path) => path.endsWith(".test.ts"))
    .filter((path) =>
      /WithVectors\(|describeCrypto\(/.test(readFileSync(new URL(path, root), "utf8")),
    );
}
