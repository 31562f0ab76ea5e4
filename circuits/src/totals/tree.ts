/**
 * The tree of a commitment's chunks. As in RFC 9162, the left subtree is the largest power of two,
 * so any number of chunks takes one join fewer, and the count alone fixes the shape.
 */
import { equalBytes } from "@pyralog/chain/base";
import type { Commitment } from "#totals-wires";
import { chunkRecords } from "./chunk.ts";
import type { Totals } from "./engine.ts";
import { joinStep, type Step } from "./steps.ts";
import { TotalsError } from "./totals-error.ts";

/** Of records; `end` is exclusive. */
interface Span {
  readonly first: number;
  readonly end: number;
}

export function chunksOf(records: number | bigint): number {
  return Math.ceil(Number(records) / chunkRecords);
}

interface Leaves {
  readonly count: bigint;
  /** Gives each chunk's step, or that of a larger subtree. */
  stepOf(span: Span & { readonly isChunk: boolean }): Step | undefined;
}

export function treeOf(totals: Totals, leaves: Leaves): Step {
  const subtree = (first: number, end: number): Step => {
    const isChunk = end - first <= chunkRecords;
    const known = leaves.stepOf({ first, end, isChunk });
    if (known !== undefined) return known;
    if (isChunk) throw mismatch(`no part proves chunk ${chunksOf(first) + 1}; add its part`);
    let size = chunkRecords;
    while (first + 2 * size < end) size *= 2;
    return joinStep(totals, [subtree(first, first + size), subtree(first + size, end)]);
  };
  return subtree(0, Number(leaves.count));
}

/** The largest subtrees of one machine's chunks. `index` counts from 1. */
export function shareOf(
  whole: Step,
  { index, of }: { readonly index: number; readonly of: number },
): readonly Step[] {
  const boundary = (at: number): number =>
    Math.floor((at * chunksOf(whole.count)) / of) * chunkRecords;
  const within = (step: Step): readonly Step[] => {
    if (step.first >= boundary(index - 1) && step.first + step.count <= boundary(index))
      return [step];
    return "children" in step ? step.children.flatMap(within) : [];
  };
  return within(whole);
}

/** @throws TotalsError unless the parts hold each chunk of the commitment exactly once */
export function joinParts(
  totals: Totals,
  { commitment, parts }: { readonly commitment: Commitment; readonly parts: readonly Step[] },
): Step {
  const unused = [...parts];
  const whole = treeOf(totals, {
    count: commitment.count,
    stepOf({ first, end }) {
      const at = unused.findIndex((part) => part.first === first && part.count === end - first);
      return at < 0 ? undefined : unused.splice(at, 1)[0];
    },
  });
  if (unused[0] !== undefined) {
    throw mismatch(`chunk ${chunksOf(unused[0].first) + 1} is in two parts; name each part once`);
  }
  if (equalBytes(whole.digest, commitment.root)) return whole;
  throw new TotalsError("TOTAL_FALSE", "the parts do not prove the committed records");
}

function mismatch(message: string): TotalsError {
  return new TotalsError("TOTALS_MISMATCH", message);
}
