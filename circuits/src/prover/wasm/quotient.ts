/**
 * Evaluates A·B − C on the coset shifted by the 2n-th root of unity, with the library's FFT. The
 * key's H points already hold the division by the vanishing polynomial.
 */
import { defined } from "@pyralog/chain/base";
import { fieldBytes, viewOf, sharedBytes } from "../sections.ts";
import { WasmGroup, type WasmCurve } from "./wasm-group.ts";

export interface QuotientJob {
  /** Section 4 of the key. */
  readonly coefficients: Uint8Array;
  readonly witness: Uint8Array;
  readonly domain: number;
  /** Both in Montgomery form. */
  readonly one: Uint8Array;
  readonly shift: Uint8Array;
}

/** @returns 32 bytes for each point of the domain, in memory that threads can share */
export function quotientOf(curve: WasmCurve, job: QuotientJob): Uint8Array {
  const memory = new WasmGroup(curve, "G1");
  const call = (name: string, ...args: readonly number[]): number =>
    defined(curve.tm.instance.exports[name], `${name} is exported`)(...args);
  const copyIn = (bytes: Uint8Array): number => {
    const at = memory.allocate(bytes.length);
    memory.u8.set(bytes, at);
    return at;
  };
  const { domain } = job;
  const size = domain * fieldBytes;
  const freeBefore = memory.free;
  const sums = [memory.allocate(size), memory.allocate(size), memory.allocate(size)] as const;
  const [one, shift, witness] = [copyIn(job.one), copyIn(job.shift), copyIn(job.witness)];
  const rows = [copyIn(job.coefficients.subarray(4)), viewOf(job.coefficients).getUint32(0, true)];
  call("qap_buildABC", ...rows, witness, ...sums, 0, domain, 0, job.witness.length / fieldBytes);
  for (const values of sums) {
    call("frm_ifft", values, domain);
    call("frm_batchApplyKey", values, domain, one, shift, values);
    call("frm_fft", values, domain);
  }
  const [result] = sums;
  call("qap_joinABC", ...sums, domain, result);
  call("frm_batchFromMontgomery", result, domain, result);
  const quotient = sharedBytes(size);
  quotient.set(memory.u8.subarray(result, result + size));
  memory.freeFrom(freeBefore);
  return quotient;
}
