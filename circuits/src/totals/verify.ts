/** Verifies a total's proof against the commitments in its file. The caller checks the chain. */
import { concatBytes, defined } from "@pyralog/chain/base";
import { totalsLimits, type Commitment } from "#totals-wires";
import { offsetOf } from "./amount.ts";
import { tags, wrapLevel, type Totals } from "./engine.ts";
import type { TotalFile } from "./proof-file.ts";
import { holds, wrapDigestOf, type Claim } from "./steps.ts";
import { TotalsError } from "./totals-error.ts";

export interface CheckedTotal {
  readonly claim: Claim;
  readonly commitments: readonly Commitment[];
  readonly field: string;
  readonly decimals: number;
  /** The sum, in units of the last decimal place. */
  readonly units: bigint;
}

/** @throws TotalsError `TOTAL_FALSE` */
export function checkTotal(totals: Totals, file: TotalFile): CheckedTotal {
  const { entries, sum, proof } = file;
  const commitments = entries.map(({ commitment }) => commitment);
  const digest = digestOf(totals, entries);
  const fault = mergeFault(commitments);
  if (fault !== undefined) throw notValid(fault);
  // The tree's depth chooses the key, so the file cannot name another.
  const level = wrapLevel + Math.max(...entries.map(({ depth }) => depth));
  const count = commitments.reduce((all, each) => all + Number(each.count), 0);
  const claim = { level, digest, first: 0, count, sum };
  if (!holds(totals, { ...claim, proof })) {
    throw notValid("it does not prove this sum of these commitments");
  }
  const { field, decimals } = defined(commitments[0], "a tree has a leaf");
  const units = commitments.reduce((rest, each) => rest - each.count * offsetOf(each), sum);
  return { claim, commitments, field, decimals, units };
}

/** @throws TotalsError `TOTALS_MISMATCH` */
export function assertMergeable(commitments: readonly Commitment[]): void {
  const fault = mergeFault(commitments);
  if (fault !== undefined) throw new TotalsError("TOTALS_MISMATCH", fault);
}

function mergeFault(commitments: readonly Commitment[]): string | undefined {
  const owners = new Set<string>();
  for (const { owner } of commitments) {
    if (owners.has(owner)) return `${owner} is counted twice; a total takes each account once`;
    owners.add(owner);
  }
  const terms = new Set(
    commitments.map(({ field, decimals }) => `${JSON.stringify(field)} with ${decimals} decimals`),
  );
  if (terms.size <= 1) return undefined;
  const [one, other] = terms;
  return `${one} and ${other} cannot be added; all must use one --field and --decimals`;
}

/** The depths of the leaves, in order, determine a full binary tree. */
function digestOf(totals: Totals, entries: TotalFile["entries"]): Uint8Array {
  let next = 0;
  const subtree = (depth: number): Uint8Array => {
    const entry = entries[next];
    if (entry === undefined || depth > totalsLimits.mergeDepthMax) throw noTree();
    if (entry.depth !== depth) {
      return totals.hash(tags.merge, concatBytes([subtree(depth + 1), subtree(depth + 1)]));
    }
    next++;
    return wrapDigestOf(totals, entry.commitment);
  };
  try {
    const digest = subtree(0);
    if (next === entries.length) return digest;
  } catch (error) {
    // The hash refuses a root that is not four field elements.
    if (!(error instanceof TotalsError)) throw error;
  }
  throw noTree();
}

function noTree(): TotalsError {
  return notValid("its commitments are not those of a merge");
}

function notValid(reason: string): TotalsError {
  return new TotalsError("TOTAL_FALSE", `the proof is not valid: ${reason}`);
}
