/** A chunk is 2,048 slots under one salt. A slot is a record's hash and its amount. */
import { bigEndian, bytesFromText, concatBytes } from "@pyralog/chain/base";
import { offsetOf, type Terms } from "./amount.ts";
import { tags, type Totals } from "./engine.ts";
import { encodeCarries, encodeElements, hashToElements, type Step } from "./steps.ts";

export const chunkRecords = 2048;
/** Four elements of the hash, and the amount's two limbs. */
export const slotBytes = 48;
/** In the circuit, a slot ends with 1 and padding with 0. */
const rowBytes = slotBytes + 8;

export function encodeSlot(
  record: { readonly key: Uint8Array; readonly value: Uint8Array; readonly amount: bigint },
  terms: Terms,
): Uint8Array {
  const named = [bytesFromText(terms.field), record.key, record.value];
  const hash = hashToElements(named.flatMap((part) => [bigEndian(BigInt(part.length), 4), part]));
  const stored = record.amount + offsetOf(terms);
  return concatBytes([hash, encodeElements([stored % 2n ** 48n, stored >> 48n])]);
}

/** @param chunk `slots` is called again for the proof, so that no chunk stays in memory */
export function chunkStep(
  totals: Totals,
  chunk: { readonly seed: Uint8Array; readonly index: number; slots(): Uint8Array },
): Step {
  const first = chunk.index * chunkRecords;
  const salt = hashToElements([chunk.seed, bigEndian(BigInt(chunk.index), 4)]);
  const hashed = (slots: Uint8Array): Uint8Array =>
    concatBytes([salt, encodeElements([first]), rowsOf(slots)]);
  const inputs = (slots: Uint8Array): Uint8Array =>
    concatBytes([hashed(slots), encodeCarries(amountsOf(slots))]);
  const slots = chunk.slots();
  return {
    level: 0,
    digest: totals.hash(tags.chunk, hashed(slots)),
    first,
    count: slots.length / slotBytes,
    sum: amountsOf(slots).reduce((sum, amount) => sum + amount, 0n),
    children: [],
    inputs: () => inputs(chunk.slots()),
  };
}

function rowsOf(slots: Uint8Array): Uint8Array {
  const rows = new Uint8Array(chunkRecords * rowBytes);
  for (let at = 0; at * slotBytes < slots.length; at++) {
    rows.set(slots.subarray(at * slotBytes, (at + 1) * slotBytes), at * rowBytes);
    rows[at * rowBytes + slotBytes] = 1;
  }
  return rows;
}

function amountsOf(slots: Uint8Array): readonly bigint[] {
  const view = new DataView(slots.buffer, slots.byteOffset, slots.length);
  const limbAt = (at: number, offset: number): bigint =>
    view.getBigUint64(at * slotBytes + offset, true);
  const length = slots.length / slotBytes;
  return Array.from({ length }, (_, at) => limbAt(at, 32) + (limbAt(at, 40) << 48n));
}
