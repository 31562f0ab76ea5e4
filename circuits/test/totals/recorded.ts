/** The proofs that sdk/test/totals/proving.soak.ts records. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { decodeProofFile, type PartFile, type TotalFile } from "#totals";

export const recordedUrl = (name: string): URL =>
  new URL(`recorded/${name}.proof`, import.meta.url);

export const recorded = (name: string): Uint8Array =>
  new Uint8Array(readFileSync(recordedUrl(name)));

export function recordedTotal(name: "alice" | "bob" | "carol" | "merged"): TotalFile {
  const file = decodeProofFile(recorded(name));
  assert.ok(file.kind === "total");
  return file;
}

/** Each holds one of alice's two chunks. */
export function recordedPart(index: 1 | 2): PartFile {
  const file = decodeProofFile(recorded(`alice-part-${index}`));
  assert.ok(file.kind === "part");
  return file;
}
