/** Joins machines' parts into their commitments' proofs, and merges all proofs into one. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { defined, hexFromBytes } from "@pyralog/chain/base";
import {
  assertMergeable,
  checkTotal,
  decodeProofFile,
  holds,
  joinParts,
  loadTotals,
  mergeStep,
  TotalsError,
  wrapStep,
  type PartFile,
  type Step,
  type TotalFile,
  type Totals,
} from "@pyralog/circuits/totals";
import { proveSteps, type StepOptions } from "@pyralog/circuits/totals-prover";
import { commitmentWire, totalsLimits } from "@pyralog/circuits/totals-wires";
import { usage } from "#context";
import { provedOf, type Proved } from "./prove.ts";
import { parentOf } from "./snapshot.ts";

export interface NamedFile {
  /** For error messages. */
  readonly name: string;
  readonly content: Uint8Array;
}

interface Branch {
  readonly step: Step;
  readonly entries: TotalFile["entries"];
}

/** Checks every file before it proves anything. It needs no chain. @throws TotalsError */
export async function mergeFiles(
  files: readonly NamedFile[],
  options: Pick<StepOptions, "progress"> & {
    /** Proofs in progress are kept below it. */
    readonly home: string;
    /** Saves the result, before those proofs are deleted. */
    readonly keep?: (proved: Proved) => void;
  },
): Promise<Proved> {
  const totals = await loadTotals();
  const { step, entries } = planMerge(totals, files);
  const folder = join(parentOf(options.home), `merge-${hexFromBytes(step.digest)}`);
  const [top] = await proveSteps(totals, { steps: [step], folder, progress: options.progress });
  const { sum, proof } = defined(top, "the step is proved");
  const proved = await provedOf({ kind: "total", entries, sum, proof });
  options.keep?.(proved);
  rmSync(folder, { recursive: true, force: true });
  return proved;
}

function planMerge(totals: Totals, files: readonly NamedFile[]): Branch {
  const read = files.map((file) => readFile(totals, file));
  const parts = read.filter((file) => "subtrees" in file);
  const wholes = read.filter((file) => "step" in file);
  if (parts.length === 0 && wholes.length < 2) throw usage("name two proofs or more to merge");
  const byCommitment = new Map<string, PartFile>();
  for (const part of parts) {
    const id = hexFromBytes(commitmentWire.encode(part.commitment));
    const subtrees = [...(byCommitment.get(id)?.subtrees ?? []), ...part.subtrees];
    byCommitment.set(id, { ...part, subtrees });
  }
  const joined = [...byCommitment.values()].map(({ commitment, subtrees }) => {
    const whole = joinParts(totals, { commitment, parts: subtrees });
    return { step: wrapStep(totals, { whole, commitment }), entries: [{ commitment, depth: 0 }] };
  });
  const branches = [...joined, ...wholes];
  assertMergeable(branches.flatMap(({ entries }) => entries.map((entry) => entry.commitment)));
  return mergeAll(totals, branches);
}

function readFile(totals: Totals, { name, content }: NamedFile): Branch | PartFile {
  try {
    const file = decodeProofFile(content);
    if (file.kind === "total") {
      return {
        step: { ...checkTotal(totals, file).claim, proof: file.proof },
        entries: file.entries,
      };
    }
    if (file.subtrees.every((subtree) => holds(totals, subtree))) return file;
    throw new TotalsError("TOTAL_FALSE", "the part is not valid; prove it again");
  } catch (error) {
    if (!(error instanceof TotalsError)) throw error;
    throw new TotalsError(error.code, `${name}: ${error.message}`);
  }
}

/** Always merges the two lowest branches, which gives the lowest tree. */
function mergeAll(totals: Totals, branches: readonly Branch[]): Branch {
  const [left, right, ...rest] = branches.toSorted(
    (one, other) => one.step.level - other.step.level,
  );
  if (left === undefined || right === undefined) return defined(left, "there is a branch");
  const entries = [...left.entries, ...right.entries].map(({ commitment, depth }) => ({
    commitment,
    depth: depth + 1,
  }));
  const { mergeDepthMax } = totalsLimits;
  if (entries.some(({ depth }) => depth > mergeDepthMax)) {
    throw new TotalsError(
      "TOTALS_MISMATCH",
      `merges nest ${mergeDepthMax} deep at most; name the accounts' own proofs in one command, ` +
        `which takes up to ${2 ** mergeDepthMax}`,
    );
  }
  return mergeAll(totals, [...rest, { step: mergeStep(totals, [left.step, right.step]), entries }]);
}
