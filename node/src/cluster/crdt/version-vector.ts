/** A dot names one transaction of one actor. A version vector names all of them up to its dots. */
import { message, safeUint64, type MessageValue } from "@pyralog/chain/codec";

export const dotWire = message("pyralog.cluster.Dot", {
  actor: safeUint64(1),
  counter: safeUint64(2),
});
export type Dot = MessageValue<typeof dotWire>;

/** Sorted by actor. */
export type VersionVector = readonly Dot[];

const actorsMax = 4096;
/** Leaves room to keep incrementing any counter that a peer sends. */
const counterMax = 2 ** 48;

export function counterOf(vector: VersionVector, actor: number): number {
  for (const dot of vector) if (dot.actor === actor) return dot.counter;
  return 0;
}

export function covers(vector: VersionVector, { actor, counter }: Dot): boolean {
  return counterOf(vector, actor) >= counter;
}

export function dominates(vector: VersionVector, other: VersionVector): boolean {
  return other.every((dot) => covers(vector, dot));
}

export function join(one: VersionVector, other: VersionVector): VersionVector {
  if (dominates(one, other)) return one;
  if (dominates(other, one)) return other;
  const newer = other.filter((dot) => !covers(one, dot));
  const kept = one.filter(({ actor }) => counterOf(newer, actor) === 0);
  return [...kept, ...newer].toSorted((left, right) => left.actor - right.actor);
}

/** Validates a vector received from another cluster. */
export function isVersionVector(vector: VersionVector): boolean {
  let last = 0;
  for (const { actor, counter } of vector) {
    if (actor <= last || counter <= 0 || counter > counterMax) return false;
    last = actor;
  }
  return vector.length <= actorsMax;
}
