/** Data commitments for programs, by the steps of `pyralog data commit`, `prove` and `verify`. */
import { resolve } from "node:path";
import { bytesFromText, ChainError } from "@pyralog/chain/base";
import type { CallContext } from "#context";
import * as steps from "#commitments";
import type { RollupPerson, Sent } from "#rollup";
import type {
  Commitment,
  CommitRequest,
  ProveRequest,
  RecordProof,
  VerifiedRecord,
} from "./commitment-types.ts";

export async function commit(
  context: CallContext,
  { person, request }: { readonly person: RollupPerson; readonly request: CommitRequest },
): Promise<{ readonly sent: Sent; readonly commitment: Commitment }> {
  const { prefix, directory, endpoint, user, caFile, certFile, keyFile } = request;
  assertTexts({ prefix, directory, endpoint });
  if (user !== undefined) assertTexts({ "user.name": user.name, "user.password": user.password });
  const place = { endpoint, caFile, certFile, keyFile, user: user?.name, password: user?.password };
  const selection = { ...place, prefix, revision: request.revision?.toString() };
  const order = { ...selection, person, home: resolve(directory) };
  const { sent, claim } = await steps.publishCommitment(context, order);
  const { root, revision, count } = claim;
  return { sent, commitment: { root: steps.hexOf(root), revision, count } };
}

export async function prove(
  context: CallContext,
  { key, directory, root, revision, address }: ProveRequest & { readonly address: Uint8Array },
): Promise<RecordProof> {
  assertTexts(key instanceof Uint8Array ? { directory } : { directory, key });
  const { address: owner } = context.spelled(address, (await context.chain()).prefix);
  const choice = { root, revision: revision?.toString(), owner, home: resolve(directory) };
  const bytes = typeof key === "string" ? bytesFromText(key) : key;
  return steps.proofJson(await steps.createProof(context, { ...choice, key: bytes }));
}

export async function verify(context: CallContext, proof: RecordProof): Promise<VerifiedRecord> {
  const verified = await steps.checkProof(context, steps.proofFrom(proof, "the argument"));
  const { key, value, prefix, revision, count, root, owner, height, time } = verified;
  return { key, value, prefix, revision, count, root: steps.hexOf(root), owner, height, time };
}

function assertTexts(fields: Readonly<Record<string, unknown>>): void {
  const [name] = Object.entries(fields).find(([, value]) => typeof value !== "string") ?? [];
  if (name !== undefined)
    throw new ChainError({ code: "USAGE", message: `${name} must be a string` });
}
