/** Bugs of the engines that mine, two each, which their conformance suites must find. */
import type { PlantedBug } from "./planted-bug.ts";

const folder = "chain/src/consensus";

export const miningBugs: readonly PlantedBug[] = [
  {
    name: "pow executes a block at once",
    mistake: "a block with its proof of work is final without confirmations",
    edits: [
      {
        file: `${folder}/pow/pow.ts`,
        find: "oldest !== undefined && best.length >= depth",
        replace: "oldest !== undefined",
      },
    ],
    harness: { kind: "conformance", engine: "pow", name: "partitions" },
    fires: ["AGREEMENT"],
    seedsMax: 8,
  },
  {
    name: "pow derives a block by its own clock",
    mistake: "the executed block gets the time at which it became final here",
    edits: [
      {
        file: `${folder}/mined/mined-chain.ts`,
        find: "createTime(BigInt(header.timeMs) * 1_000_000n)",
        replace: "this.#parts.outbox.now",
      },
    ],
    harness: { kind: "conformance", engine: "pow", name: "late-joiner" },
    fires: ["AGREEMENT"],
    seedsMax: 8,
  },
  {
    name: "pow-pos finalises by depth",
    mistake: "three confirmations count as much as the validators' votes",
    edits: [
      {
        file: `${folder}/hybrid/hybrid.ts`,
        find: "    this.#voting.resume();",
        replace: `const { best } = this.#mined.tree;
          if (best.length > 2) return this.finalise({ kind: "mined", mined: best[0] }, Uint8Array.of(1));
          this.#voting.resume();`,
      },
    ],
    harness: { kind: "conformance", engine: "pow-pos", name: "partitions" },
    fires: ["AGREEMENT"],
    seedsMax: 8,
  },
  {
    name: "pow-pos misses a block that is mined late",
    mistake: "voting starts only if a mined block is there when the pause ends",
    edits: [
      {
        file: `${folder}/hybrid/voting.ts`,
        find: "if (!host.canPropose()) return;",
        replace: "if (!host.canPropose()) return void (this.#pauseEnded = undefined);",
      },
    ],
    harness: { kind: "conformance", engine: "pow-pos", name: "partitions" },
    fires: ["LIVENESS"],
    seedsMax: 8,
  },
  {
    name: "pos-pow finalises without the stake",
    mistake: "while voting stalls, a mined block is executed to keep the chain available",
    edits: [
      {
        file: `${folder}/hybrid/hybrid.ts`,
        find: "    this.#voting.resume();",
        replace: `const [mined] = this.#mined.tree.best;
          if (mined && this.#isStalled) return this.finalise({ kind: "mined", mined }, Uint8Array.of(1));
          this.#voting.resume();`,
      },
    ],
    harness: { kind: "conformance", engine: "pos-pow", name: "partitions" },
    fires: ["AGREEMENT"],
    seedsMax: 8,
  },
  {
    name: "pos-pow syncs mined blocks only",
    mistake: "a synced block without a mined header is refused, although validators built it",
    edits: [
      {
        file: `${folder}/hybrid/hybrid.ts`,
        find: "if (certificate.header.length === 0) {",
        replace: "if (false) {",
      },
    ],
    harness: { kind: "conformance", engine: "pos-pow", name: "late-joiner" },
    fires: ["LIVENESS"],
    seedsMax: 8,
  },
];
