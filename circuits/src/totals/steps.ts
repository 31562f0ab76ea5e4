/** What each circuit proves, and its inputs in the order of circuits/totals/src/circuit.rs. */
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes } from "@pyralog/chain/base";
import { commitmentWire, type Commitment } from "#totals-wires";
import { tags, wrapLevel, type Totals } from "./engine.ts";

/** A statement, and the level under whose key it is proved. */
export interface Claim {
  readonly level: number;
  readonly digest: Uint8Array;
  /** The position of the first record in its commitment. */
  readonly first: number;
  readonly count: number;
  /** Of the stored amounts, which are never negative. */
  readonly sum: bigint;
}

/** A claim with the way to prove it, or with its proof. */
export type Step = Claim &
  ({ readonly children: readonly Step[]; inputs(): Uint8Array } | { readonly proof: Uint8Array });

const modulus = 2n ** 64n - 2n ** 32n + 1n;
const limbBits = 48n;
const limbMask = 2n ** limbBits - 1n;

export function encodeElements(elements: readonly (bigint | number)[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(8 * elements.length));
  for (const [at, element] of elements.entries()) view.setBigUint64(8 * at, BigInt(element), true);
  return new Uint8Array(view.buffer);
}

/** SHA-256, with each quarter reduced to a field element. */
export function hashToElements(parts: readonly Uint8Array[]): Uint8Array {
  const view = new DataView(sha256(concatBytes(parts)).buffer);
  return encodeElements([0, 8, 16, 24].map((at) => view.getBigUint64(at, true) % modulus));
}

export function encodeStatement({ digest, first, count, sum }: Claim): Uint8Array {
  const limbs = [sum & limbMask, (sum >> limbBits) & limbMask, sum >> (2n * limbBits)];
  return concatBytes([digest, encodeElements([first, count, ...limbs])]);
}

/** Whether the proof holds under the pinned key of the claim's level. Accepts any bytes. */
export function holds(totals: Totals, claim: Claim & { readonly proof: Uint8Array }): boolean {
  return totals.holds(claim.level, { statement: encodeStatement(claim), proof: claim.proof });
}

/** The carries out of the two lower limbs, when these numbers are added limb by limb. */
export function encodeCarries(terms: readonly bigint[]): Uint8Array {
  const carryAt = (bits: bigint): bigint =>
    terms.reduce((sum, term) => sum + (term & ((1n << bits) - 1n)), 0n) >> bits;
  return encodeElements([carryAt(limbBits), carryAt(2n * limbBits)]);
}

export function joinStep(totals: Totals, children: readonly [Step, Step]): Step {
  return pairStep(totals, { children, tag: tags.join });
}

export function mergeStep(totals: Totals, children: readonly [Step, Step]): Step {
  return pairStep(totals, { children, tag: tags.merge });
}

function pairStep(
  totals: Totals,
  { children, tag }: { readonly children: readonly [Step, Step]; readonly tag: number },
): Step {
  const [left, right] = children;
  return {
    level: Math.max(left.level, right.level) + 1,
    digest: totals.hash(tag, concatBytes([left.digest, right.digest])),
    first: left.first,
    count: left.count + right.count,
    sum: left.sum + right.sum,
    children,
    inputs: () =>
      concatBytes([
        ...children.map((child) => encodeChild(totals, child)),
        encodeCarries([left.sum, right.sum]),
      ]),
  };
}

/** @param whole the claim of all the commitment's chunks */
export function wrapStep(
  totals: Totals,
  { whole, commitment }: { readonly whole: Step; readonly commitment: Commitment },
): Step {
  return {
    level: wrapLevel,
    digest: wrapDigestOf(totals, commitment),
    first: 0,
    count: whole.count,
    sum: whole.sum,
    children: [whole],
    inputs: () => concatBytes([encodeChild(totals, whole), contextOf(commitment)]),
  };
}

export function wrapDigestOf(totals: Totals, commitment: Commitment): Uint8Array {
  const { root, count } = commitment;
  return totals.hash(
    tags.wrap,
    concatBytes([contextOf(commitment), root, encodeElements([count])]),
  );
}

/** Binds the owner, field and prefix, so that nobody can present the proof as that of others. */
function contextOf(commitment: Commitment): Uint8Array {
  return hashToElements([commitmentWire.encode(commitment)]);
}

function encodeChild(totals: Totals, child: Claim): Uint8Array {
  const choice = child.level < wrapLevel ? child.level : child.level - wrapLevel;
  return concatBytes([encodeStatement(child), encodeElements([choice]), totals.keyOf(child.level)]);
}
