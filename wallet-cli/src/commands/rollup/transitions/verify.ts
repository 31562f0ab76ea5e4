/**
 * `pyralog rollup verify-transition`: reads two roots from the chain, and no account. It reports
 * net changes alone, since other operations could lead from the one root to the other too.
 */
import { fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import { starkEmptyRoot, verifyTransition as verifyProof } from "@pyralog/circuits/accounts";
import { queryRollup } from "@pyralog/circuits/rollup-reader";
import type { TreeUpdate } from "@pyralog/circuits/stark";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../../context.ts";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import { VerifyError } from "@pyralog/sdk/verify";
import { queryOf, textOf } from "@pyralog/sdk/rollup";
import { claimOf, fetchStarkRollup } from "./claim.ts";
import { rootText, summaryOf, transitionFrom, type Transition } from "./transition-file.ts";

interface Change {
  readonly owner: Uint8Array;
  readonly amount: bigint;
}

export async function verifyTransition(context: Context, file: string): Promise<void> {
  const transition = transitionFrom(parseJson(readInputFile(file), file), file);
  const { rollup, firstBatch, lastBatch, oldRoot, newRoot, proof } = transition;
  const { rollup: named = String(rollup) } = context.options;
  if (named !== String(rollup)) throw usage(`${file} is of rollup ${rollup}; leave out --rollup`);
  await checkRoots(context, transition);
  const verified = verifyProof({ ...claimOf(transition), proof });
  if (verified.kind === "refused") throw invalid(`its STARK does not hold (${verified.error})`);
  const chain = await context.chain();
  const changes = netChangesOf(verified.value).map(({ owner, amount }) => {
    return { owner: context.spelled(owner, chain.prefix).address, amount };
  });
  const rows = changes.map(({ owner, amount }) => [
    owner,
    amount < 0n ? `-${textOf(-amount, chain)}` : `+${textOf(amount, chain)}`,
  ]);
  if (context.options.verify !== true) {
    context.output.say("warning: both roots are the node's word; --verify proves them");
  }
  context.output.answer({
    json: {
      valid: true,
      ...summaryOf(transition),
      changes: changes.map(({ owner, amount }) => ({ owner, change: String(amount) })),
    },
    text: [
      `The proof of batches ${firstBatch} to ${lastBatch} of rollup ${rollup} is valid.`,
      `Old root  ${rootText(oldRoot)}`,
      `New root  ${rootText(newRoot)}`,
      ...(rows.length === 0 ? [] : [tableFromRows(["account", "balance change"], rows)]),
      `No ${rows.length === 0 ? "" : "other "}balance changed.`,
    ].join("\n"),
  });
}

async function checkRoots(context: Context, transition: Transition): Promise<void> {
  const { chainId } = await context.chain();
  if (transition.chainId !== chainId) {
    const other = plain(transition.chainId.slice(0, 50));
    throw invalid(`it is for the chain ${other}, not ${chainId}; name another node with --node`);
  }
  const { id: rollupId } = await fetchStarkRollup(context, BigInt(transition.rollup));
  const rootAfter = async (number: number): Promise<bigint> => {
    if (number < 0) return starkEmptyRoot;
    const request = { rollupId, from: BigInt(number), limit: 1 };
    const [batch] = (await queryRollup(queryOf(context), { name: "Batches", request })).batches;
    if (batch !== undefined) return fromBigEndian(batch.root);
    throw invalid(`rollup ${rollupId} has no batch ${number} at this node`);
  };
  const { firstBatch, lastBatch, oldRoot, newRoot } = transition;
  if ((await rootAfter(firstBatch - 1)) !== oldRoot) {
    throw invalid(`oldRoot is not the chain's root before batch ${firstBatch}`);
  }
  if ((await rootAfter(lastBatch)) !== newRoot) {
    throw invalid(`newRoot is not the chain's root after batch ${lastBatch}`);
  }
}

function netChangesOf(updates: readonly (TreeUpdate & Change)[]): readonly Change[] {
  const changes = new Map<string, Change>();
  for (const { owner, mode, amount } of updates) {
    const before = changes.get(hexFromBytes(owner))?.amount ?? 0n;
    const after = mode === "credit" ? before + amount : before - amount;
    changes.set(hexFromBytes(owner), { owner, amount: after });
  }
  return [...changes.values()].filter(({ amount }) => amount !== 0n);
}

function invalid(reason: string): VerifyError {
  return new VerifyError({ code: "PROOF_FAILED", message: `the proof is not valid: ${reason}` });
}
