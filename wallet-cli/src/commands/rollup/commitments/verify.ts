/** `pyralog data verify`: checks a record's proof against the chain, and asks no cluster. */
import { checkProof, claimJson, hexOf, proofFrom } from "@pyralog/sdk/commitments";
import { bytesJson, recordsText, shown } from "@pyralog/sdk/data";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import { paragraphs, plain } from "@pyralog/sdk/text";
import type { Context } from "../../context.ts";

export async function verifyRecord(context: Context, file: string): Promise<void> {
  const proof = proofFrom(parseJson(readInputFile(file), file), file);
  const verified = await checkProof(context, proof);
  const { key, value, owner, height, time, batch, chainId } = verified;
  context.output.answer({
    json: {
      valid: true,
      ...bytesJson("key", key),
      ...bytesJson("value", value),
      ...claimJson(verified),
      chainId,
      height,
      time,
      batch,
    },
    text: [
      "The proof is valid.",
      `Committed by  ${owner}`,
      `Height        ${height} of ${chainId} (${time})`,
      `Prefix        "${plain(shown(proof.prefix))}" (${recordsText(proof.count)})`,
      `Revision      ${proof.revision}`,
      `Root          ${hexOf(proof.root)}`,
      `Key           ${plain(shown(key))}`,
      value.length === 0 ? "Value         (empty)" : "Value",
      ...paragraphs(shown(value)),
    ].join("\n"),
  });
}
