/** Verifies a new proof with noble, which shares no code with either prover. */
import { bn254 } from "@noble/curves/bn254.js";
import { fromBigEndian } from "@pyralog/chain/base";
import type { KeyHeader } from "./wasm/key-points.ts";
import { fieldBytes } from "./sections.ts";

const { Fp, Fp12 } = bn254.fields;
const montgomeryInverse = Fp.inv(Fp.create(2n ** 256n));

export function proofHolds(
  proof: Uint8Array,
  { header, inputs }: { readonly header: KeyHeader; readonly inputs: readonly bigint[] },
): boolean {
  if (proof.length !== 8 * fieldBytes) return false;
  const [ax, ay, bx1, bx0, by1, by0, cx, cy] = numbersOf(proof, fromBigEndian);
  try {
    const statement = header.ic
      .map((point, index) => g1(coordinatesOf(point)).multiplyUnsafe(inputs[index - 1] ?? 1n))
      .reduce((sum, point) => sum.add(point));
    const product = bn254.pairingBatch([
      { g1: g1([ax, ay]).negate(), g2: g2([bx0, bx1, by0, by1]) },
      { g1: g1(coordinatesOf(header.alpha1)), g2: g2(coordinatesOf(header.beta2)) },
      { g1: statement, g2: g2(coordinatesOf(header.gamma2)) },
      { g1: g1([cx, cy]), g2: g2(coordinatesOf(header.delta2)) },
    ]);
    return Fp12.eql(product, Fp12.ONE);
  } catch (error) {
    // noble throws on points that are at infinity or outside their group.
    if (error instanceof Error) return false;
    throw error;
  }
}

/** Decodes a point's coordinates as iden3's files store them. */
export function coordinatesOf(point: Uint8Array): readonly bigint[] {
  return numbersOf(point, (bytes) => Fp.mul(fromBigEndian(bytes.toReversed()), montgomeryInverse));
}

function numbersOf(bytes: Uint8Array, read: (bytes: Uint8Array) => bigint): readonly bigint[] {
  return Array.from({ length: bytes.length / fieldBytes }, (_, index) =>
    read(bytes.subarray(index * fieldBytes, (index + 1) * fieldBytes)),
  );
}

type Coordinates = readonly (bigint | undefined)[];

function g1([x = 0n, y = 0n]: Coordinates): typeof bn254.G1.Point.BASE {
  return bn254.G1.Point.fromAffine({ x, y });
}

function g2([x0 = 0n, x1 = 0n, y0 = 0n, y1 = 0n]: Coordinates): typeof bn254.G2.Point.BASE {
  return bn254.G2.Point.fromAffine({ x: { c0: x0, c1: x1 }, y: { c0: y0, c1: y1 } });
}
