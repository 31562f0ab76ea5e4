import { pointBytes, viewOf } from "../sections.ts";

/** Points are affine, little-endian and in Montgomery form. */
export interface KeyHeader {
  readonly signals: number;
  readonly publicSignals: number;
  readonly domain: number;
  readonly alpha1: Uint8Array;
  readonly beta1: Uint8Array;
  readonly beta2: Uint8Array;
  readonly gamma2: Uint8Array;
  readonly delta1: Uint8Array;
  readonly delta2: Uint8Array;
  /** One more than there are public signals. */
  readonly ic: readonly Uint8Array[];
}

/** From the sections 2 and 3 of a proving key. */
export function keyHeaderOf(header: Uint8Array, ic: Uint8Array): KeyHeader {
  const view = viewOf(header);
  let at = 84;
  const next = (group: "G1" | "G2"): Uint8Array => header.slice(at, (at += pointBytes[group]));
  return {
    signals: view.getUint32(72, true),
    publicSignals: view.getUint32(76, true),
    domain: view.getUint32(80, true),
    alpha1: next("G1"),
    beta1: next("G1"),
    beta2: next("G2"),
    gamma2: next("G2"),
    delta1: next("G1"),
    delta2: next("G2"),
    ic: Array.from({ length: ic.length / pointBytes.G1 }, (_, index) =>
      ic.slice(index * pointBytes.G1, (index + 1) * pointBytes.G1),
    ),
  };
}
