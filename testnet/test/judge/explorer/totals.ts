import assert from "node:assert/strict";
import { base64FromBytes } from "@pyralog/chain/base";
import { encodeProofFile } from "@pyralog/circuits/totals";
import { recordedTotal } from "../../../../circuits/test/totals/recorded.ts";
import type { Visitor } from "./a-visitor.ts";

/** The commitments of the recorded proofs, as genesis lists them. */
export function recordedCommitments(): readonly object[] {
  return recordedTotal("merged").entries.map(({ commitment }) => {
    const { root, signed, ...fields } = commitment;
    const texts = Object.entries(fields).map(([name, value]) => [name, String(value)]);
    return { ...Object.fromEntries(texts), root: base64FromBytes(root), signed, height: "1" };
  });
}

export async function verifiesTotal(visitor: Visitor): Promise<void> {
  const { page } = visitor;
  const merged = recordedTotal("merged");
  const choose = (file): Promise<void> => {
    const buffer = Buffer.from(encodeProofFile(file));
    const chosen = { name: "all.proof", mimeType: "application/octet-stream", buffer };
    return page.locator("input[type=file]:enabled").setInputFiles(chosen);
  };
  await visitor.open("totals");
  await visitor.sees("Verify a proof");
  const isLoaded = "performance.getEntries().some(({ name }) => /totals.*wasm$/.test(name))";
  assert.equal(await page.evaluate(isLoaded), false);
  await choose(merged);
  await visitor.sees("38,918");
  await visitor.sees("✓ Verified");
  await visitor.audit("totals");
  await choose({ ...merged, sum: merged.sum + 1n });
  await visitor.sees("it does not prove this sum");
  assert.equal(await page.getByText("The proof is valid").count(), 0);
}
