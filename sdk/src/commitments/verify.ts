/** Checks a record's proof against the chain, and asks no cluster. */
import { opensRoot } from "@pyralog/circuits/commitments";
import { CommandError, type CallContext } from "#context";
import { addressFromText } from "#text";
import type { RecordProof } from "./proof-file.ts";
import { fetchPublished, type Published } from "./published.ts";

export type VerifiedRecord = RecordProof & Published & { readonly chainId: string };

/** @throws CommandError `RECORD_PROOF_FALSE` */
export async function checkProof(
  context: CallContext,
  proof: RecordProof,
): Promise<VerifiedRecord> {
  if (!opensRoot(proof, proof.root)) {
    throw proofFalse("the record, its prefix, revision or path do not match the committed root");
  }
  const { chainId, prefix } = await context.chain();
  const { address: owner } = context.spelled(addressFromText(proof.owner, prefix), prefix);
  const published = await fetchPublished(context, { ...proof, owner });
  if (published !== undefined) return { ...proof, owner, ...published, chainId };
  throw proofFalse(
    `${chainId} holds no commitment of ${owner} to this root in rollup ${proof.rollupId}; ` +
      "if it was made on another chain, name a node of that chain with --node",
  );
}

function proofFalse(reason: string): CommandError {
  const message = `the proof is not valid: ${reason}`;
  return new CommandError({ code: "RECORD_PROOF_FALSE", message });
}
