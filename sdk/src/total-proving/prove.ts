import { join } from "node:path";
import { defined } from "@pyralog/chain/base";
import {
  checkTotal,
  chunksOf,
  encodeProofFile,
  loadTotals,
  shareOf,
  textFromUnits,
  wrapStep,
  type TotalFile,
} from "@pyralog/circuits/totals";
import { proveSteps, type StepOptions } from "@pyralog/circuits/totals-prover";
import { usage } from "#context";
import { commitmentOf, type TotalCommitment } from "#totals";
import type { Snapshot } from "./snapshot.ts";

/** One machine's share of the chunks. `index` counts from 1. */
export interface Part {
  readonly index: number;
  readonly of: number;
}

export interface Proved {
  /** The bytes of the file. */
  readonly content: Uint8Array;
  readonly commitments: readonly TotalCommitment[];
  readonly count: number;
  /** Exact, with all decimal places. Undefined for a part. */
  readonly sum: string | undefined;
}

export async function proveSnapshot(
  snapshot: Snapshot,
  { part, progress }: Pick<StepOptions, "progress"> & { readonly part?: Part | undefined },
): Promise<Proved> {
  const { commitment, whole } = snapshot;
  const totals = await loadTotals();
  const options = { folder: join(snapshot.folder, "proofs"), progress };
  if (part === undefined) {
    const [proved] = await proveSteps(totals, { ...options, steps: [wrapStep(totals, snapshot)] });
    const { sum, proof } = defined(proved, "the step is proved");
    return provedOf({ kind: "total", entries: [{ commitment, depth: 0 }], sum, proof });
  }
  assertPart(part, chunksOf(whole.count));
  const subtrees = await proveSteps(totals, { ...options, steps: shareOf(whole, part) });
  return {
    content: encodeProofFile({ kind: "part", commitment, subtrees }),
    commitments: [commitmentOf(commitment)],
    count: subtrees.reduce((all, { count }) => all + count, 0),
    sum: undefined,
  };
}

/** Verifies the file as its reader will. */
export async function provedOf(file: TotalFile): Promise<Proved> {
  const { claim, commitments, units, decimals } = checkTotal(await loadTotals(), file);
  return {
    content: encodeProofFile(file),
    commitments: commitments.map(commitmentOf),
    count: claim.count,
    sum: textFromUnits(units, decimals),
  };
}

function assertPart({ index, of }: Part, chunks: number): void {
  if (![index, of].every(Number.isInteger) || index < 1 || index > of) {
    throw usage("a part is one of 1/N to N/N, such as 2/4");
  }
  if (of > chunks) throw usage(`this snapshot can be split into ${chunks} parts at most`);
}
