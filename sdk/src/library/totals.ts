/** `pyralog-network/totals`: commits to a field, proves its total, and merges proofs. Node only. */
import { resolve } from "node:path";
import type { ProvingProgress } from "@pyralog/circuits/totals-prover";
import { createRpc } from "#client";
import { contextOf, usage } from "#context";
import * as steps from "#total-proving";
import { commitmentOf, type TotalCommitment } from "#totals";
import { assertAccount, receiptOf, transact, senderOf, type Account, type Receipt } from "#tx";
import { connect } from "./client.ts";

export type { Part, Proved } from "#total-proving";
export type { ProvingProgress, TotalCommitment };

export interface CommitTotalRequest {
  readonly from: Account;
  readonly prefix: string;
  /** A top-level field of the records' JSON. */
  readonly field: string;
  /** The most decimal places that an amount has; 0 by default. */
  readonly decimals?: number;
  /** Allows negative amounts. */
  readonly signed?: boolean;
  /** What becomes of a record that lacks the field; `refuse` by default. */
  readonly missing?: "refuse" | "zero";
  /** Defaults to the current revision. */
  readonly revision?: bigint;
  /** Keeps the snapshot. It may be a wallet's home. */
  readonly directory: string;
  /** The cluster's data port. */
  readonly endpoint: string;
  readonly user?: { readonly name: string; readonly password: string };
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

export interface CommittedTotal extends Receipt {
  /** The folder that `proveTotal` takes. It holds every amount. */
  readonly snapshot: string;
  readonly commitment: TotalCommitment;
}

interface Watched {
  readonly progress?: (progress: ProvingProgress) => void;
}

/** @param url a node's RPC, such as `http://127.0.0.1:26657` */
export async function commitTotal(
  url: string,
  request: CommitTotalRequest,
): Promise<CommittedTotal> {
  const { from, prefix, field, directory, endpoint, user, caFile, certFile, keyFile } = request;
  const { decimals = 0, signed = false, missing = "refuse" } = request;
  assertAccount(from);
  if (![prefix, field, directory, endpoint].every((text) => typeof text === "string")) {
    throw usage("prefix, field, directory and endpoint must be strings");
  }
  if (typeof signed !== "boolean" || !["refuse", "zero"].includes(missing)) {
    throw usage('signed is true or false, and missing is "refuse" or "zero"');
  }
  // A wrong URL is refused before the records are read.
  await connect(url);
  const context = contextOf(createRpc(url));
  const snapshot = await steps.takeSnapshot(context, {
    prefix,
    field,
    decimals,
    signed,
    missing,
    revision: request.revision?.toString(),
    place: { endpoint, caFile, certFile, keyFile, user: user?.name, password: user?.password },
    owner: await senderOf(context, request),
    home: resolve(directory),
  });
  const messages = [steps.commitMessageOf(snapshot)];
  const receipt = receiptOf(await transact(context, { from, messages, spent: [] }));
  return { ...receipt, snapshot: snapshot.folder, commitment: commitmentOf(snapshot.commitment) };
}

/** Proves a snapshot, or one machine's part of it. A second call resumes the first. */
export async function proveTotal(
  snapshot: string,
  options: Watched & { readonly part?: steps.Part } = {},
): Promise<steps.Proved> {
  return steps.proveSnapshot(await steps.readSnapshot(resolve(snapshot)), options);
}

/** Merges proofs and parts into one proof. `directory` keeps the work, so that a call resumes. */
export async function mergeTotals(
  proofs: readonly Uint8Array[],
  options: Watched & { readonly directory: string },
): Promise<steps.Proved> {
  if (!Array.isArray(proofs) || !proofs.every((proof) => proof instanceof Uint8Array)) {
    throw usage("the proofs are a list of their files' bytes");
  }
  if (typeof options?.directory !== "string") throw usage("directory must be a string");
  const files = proofs.map((content, at) => ({ name: `proof ${at + 1}`, content }));
  return steps.mergeFiles(files, { home: resolve(options.directory), progress: options.progress });
}
