/** `pyralog rollup prove-transition`: one STARK for several batches, from chain data alone. */
import { accessSync, constants, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ChainError, concatBytes, defined, fromBigEndian } from "@pyralog/chain/base";
import {
  AccountTree,
  decodeBatch,
  replayBatch,
  starkInputOf,
  updateCountOf,
} from "@pyralog/circuits/accounts";
import { proveStark } from "@pyralog/circuits/prover";
import { queryRollup } from "@pyralog/circuits/rollup-reader";
import type { Batch } from "@pyralog/circuits/rollup-wires";
import { updatesMax } from "@pyralog/circuits/stark";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../../context.ts";
import { isDryRun } from "../../data/on-node.ts";
import { chosenId, queryOf } from "@pyralog/sdk/rollup";
import { claimOf, fetchStarkRollup } from "./claim.ts";
import { summaryOf, transitionToText } from "./transition-file.ts";

type Asked = Readonly<Partial<Record<"first" | "last", string | undefined>>> & {
  readonly file: string;
};

interface Range {
  readonly rollupId: bigint;
  /** Undefined for the earliest batch that fits. */
  readonly first: number | undefined;
  readonly last: number;
}

interface Step {
  readonly batch: Batch;
  readonly before: AccountTree;
  readonly after: AccountTree;
  readonly updates: number;
}

export async function proveTransition(context: Context, asked: Asked): Promise<void> {
  const { file } = asked;
  writing(file, () => accessSync(dirname(file), constants.W_OK));
  const range = await rangeOf(context, asked);
  const steps = await stepsOf(context, range);
  const start = defined(steps[0], "a range has a batch");
  const end = steps.at(-1) ?? start;
  const [firstBatch, lastBatch] = [Number(start.batch.number), range.last];
  const subject = `proof of batches ${firstBatch} to ${lastBatch} of rollup ${range.rollupId}`;
  if (isDryRun(context, `write the ${subject} to ${file}`)) return;
  context.output.say(`Hashing the tree of ${start.before.count} accounts …`);
  const unproved = {
    chainId: (await context.chain()).chainId,
    rollup: Number(range.rollupId),
    firstBatch,
    lastBatch,
    oldRoot: start.before.root,
    newRoot: fromBigEndian(end.batch.root),
    data: concatBytes(steps.map(({ batch }) => batch.data)),
  };
  if (end.after.root !== unproved.newRoot) throw inconsistent(context);
  const updates = steps.reduce((sum, step) => sum + step.updates, 0);
  context.output.say(`Proving ${updates} balance updates …`);
  const input = starkInputOf(start.before, { claim: claimOf(unproved), signatures: [] });
  const transition = { ...unproved, proof: await proveStark(input) };
  writing(file, () => writeFileSync(file, transitionToText(transition)));
  context.output.answer({
    json: { file, ...summaryOf(transition), updates, proofBytes: transition.proof.length },
    text: `The ${subject} is in ${file}. Check it with \`pyralog rollup verify-transition\`.`,
  });
}

async function rangeOf(context: Context, asked: Asked): Promise<Range> {
  const { id: rollupId, batches } = await fetchStarkRollup(context, await chosenId(context));
  if (batches === 0n) throw usage(`rollup ${rollupId} has no batch yet`);
  const numberOf = (name: "first" | "last"): number | undefined => {
    const text = asked[name];
    if (text === undefined) return undefined;
    if (/^\d{1,15}$/.test(text) && BigInt(text) < batches) return Number(text);
    throw usage(`--${name} must be a batch of rollup ${rollupId}: 0 to ${batches - 1n}`);
  };
  const [first, last = Number(batches) - 1] = [numberOf("first"), numberOf("last")];
  if (first !== undefined && first > last) throw usage("--first must not be after --last");
  return { rollupId, first, last };
}

/** Replays the rollup from its start, and keeps the batches that the proof will cover. */
async function stepsOf(context: Context, range: Range): Promise<Step[]> {
  const { first } = range;
  const steps: Step[] = [];
  let [before, updates] = [AccountTree.empty("stark"), 0];
  for await (const batch of batchesOf(context, range)) {
    const [after, operations] = [replayBatch(before, batch.data), decodeBatch(batch.data)];
    if (after.kind === "refused" || operations.kind === "refused") throw inconsistent(context);
    const step = { batch, before, after: after.value, updates: updateCountOf(operations.value) };
    before = after.value;
    if (batch.number < (first ?? 0)) continue;
    steps.push(step);
    updates += step.updates;
    if (first !== undefined && updates > updatesMax) {
      const limit = `one proof holds ${updatesMax} balance updates (a transfer has two)`;
      throw usage(`${limit}; from batch ${first} on, give at most --last ${batch.number - 1n}`);
    }
    while (updates > updatesMax) updates -= defined(steps.shift(), "it has updates").updates;
  }
  return steps;
}

/** @yields the batches from 0 to `last` */
async function* batchesOf(context: Context, { rollupId, last }: Range): AsyncGenerator<Batch> {
  for (let next = 0; next <= last;) {
    const request = { rollupId, from: BigInt(next), limit: Math.min(last - next + 1, 200) };
    const { batches } = await queryRollup(queryOf(context), { name: "Batches", request });
    if (batches.length === 0 || batches.length > request.limit) throw inconsistent(context);
    for (const batch of batches) {
      if (batch.number !== BigInt(next++)) throw inconsistent(context);
      yield batch;
    }
  }
}

function writing(file: string, act: () => void): void {
  try {
    act();
  } catch (error) {
    throw usage(`${file} cannot be written: ${error instanceof Error ? error.message : ""}`);
  }
}

function inconsistent({ rpc }: Context): ChainError {
  const message = `the batches of ${rpc.url} do not give the rollup's root; try another node`;
  return new ChainError({ code: "ROLLUP_DATA_INVALID", message });
}
