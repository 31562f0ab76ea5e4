/**
 * Groth16 ("On the Size of Pairing-based Non-interactive Arguments"), as jobs for a pool: the
 * quotient, and five multi-scalar multiplications.
 */
import type { Curve } from "ffjavascript";
import { defined } from "@pyralog/chain/base";
import { fieldBytes, pointBytes } from "../sections.ts";
import type { KeyHeader } from "./key-points.ts";
import type { QuotientJob } from "./quotient.ts";

export type CurveJob =
  | {
      readonly kind: "sum";
      readonly group: "G1" | "G2";
      readonly points: Uint8Array;
      readonly numbers: Uint8Array;
    }
  | ({ readonly kind: "quotient" } & QuotientJob);

export interface Groth16Job {
  /** Those of `provingSections`. */
  readonly sections: readonly Uint8Array[];
  readonly header: KeyHeader;
  readonly witness: Uint8Array;
  readonly curve: Curve;
  readonly pool: { run(job: CurveJob): Promise<Uint8Array> };
  readonly threads: number;
  /** Receives the progress, from 0 to 1. */
  readonly see: (done: number) => void;
}

export const provingSections = [4, 5, 6, 7, 8, 9];

type Sums = Readonly<Record<"a" | "b1" | "b2" | "c" | "h", Uint8Array>>;

/** A sum in G2 costs about three in G1, and the quotient two. */
const costs = { G1: 1, G2: 3, quotient: 2, all: 9 } as const;

export async function groth16(job: Groth16Job): Promise<Uint8Array> {
  const { sections, header, witness, threads, curve, pool } = job;
  let done = 0;
  const counted = (result: Uint8Array, cost: number): Uint8Array => {
    job.see(Math.min((done += cost) / costs.all, 1));
    return result;
  };
  // Splitting a sum costs extra additions, so split only enough to keep every thread busy.
  const sum = async (id: number, numbers: Uint8Array): Promise<Uint8Array> => {
    const group = id === 7 ? "G2" : "G1";
    const points = defined(sections[id - 4], "the section was read");
    const parts = Math.ceil((threads * costs[group]) / 6);
    const count = Math.ceil(numbers.length / fieldBytes / parts);
    const sums = Array.from({ length: parts }, async (_, part) => {
      const cut = (bytes: Uint8Array, each: number): Uint8Array =>
        bytes.subarray(part * count * each, (part + 1) * count * each);
      const own = { points: cut(points, pointBytes[group]), numbers: cut(numbers, fieldBytes) };
      return counted(await pool.run({ kind: "sum", group, ...own }), costs[group] / parts);
    });
    return (await Promise.all(sums)).reduce((one, other) => curve[group].add(one, other));
  };
  const { domain } = header;
  const quotient = pool.run({
    kind: "quotient",
    coefficients: defined(sections[0], "the section was read"),
    witness,
    domain,
    one: curve.Fr.one,
    shift: defined(curve.Fr.w[Math.log2(domain) + 1], "the domain is a power of two"),
  });
  const [b2, a, b1, c, h] = await Promise.all([
    sum(7, witness),
    sum(5, witness),
    sum(6, witness),
    sum(8, witness.subarray((header.publicSignals + 1) * fieldBytes)),
    quotient.then((values) => sum(9, counted(values, costs.quotient))),
  ]);
  return blind({ a, b1, b2, c, h }, { curve, header });
}

function blind(
  sums: Sums,
  { curve, header }: { readonly curve: Curve; readonly header: KeyHeader },
): Uint8Array {
  const { G1, G2, Fr } = curve;
  const [r, s] = [Fr.random(), Fr.random()];
  const a = G1.add(G1.add(sums.a, header.alpha1), G1.timesFr(header.delta1, r));
  const b1 = G1.add(G1.add(sums.b1, header.beta1), G1.timesFr(header.delta1, s));
  const b2 = G2.add(G2.add(sums.b2, header.beta2), G2.timesFr(header.delta2, s));
  const c = [
    sums.h,
    G1.timesFr(a, s),
    G1.timesFr(b1, r),
    G1.timesFr(header.delta1, Fr.neg(Fr.mul(r, s))),
  ].reduce((one, other) => G1.add(one, other), sums.c);
  const proof = new Uint8Array(2 * pointBytes.G1 + pointBytes.G2);
  G1.toRprUncompressed(proof, 0, a);
  G2.toRprUncompressed(proof, pointBytes.G1, b2);
  G1.toRprUncompressed(proof, pointBytes.G1 + pointBytes.G2, c);
  return proof;
}
