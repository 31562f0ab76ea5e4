/** The status of a sequencer, and of one operation. */
import { domainOf } from "@pyralog/circuits/accounts";
import { operationHashOf, type FinalBatch } from "@pyralog/circuits/rollup-reader";
import { CommandError, type CallContext } from "#context";
import { chosenId, FollowedRollup } from "./followed-rollup.ts";
import { SequencerClient, unlessMissing, type Claim } from "./sequencer-client.ts";
import { progressOf } from "./waiting.ts";

export type OperationStatus =
  | Claim
  | { readonly status: "final"; readonly batch: number; readonly height: number };

export interface SequencerReport {
  readonly url: string;
  /** `unavailable`, or what the sequencer says it does. */
  readonly activity: string;
  readonly problem: string;
  readonly operationFee: bigint;
  readonly poolSize: number;
  readonly progress: string;
}

export async function sequencerStatus(context: CallContext, id: bigint): Promise<SequencerReport> {
  const sequencer = new SequencerClient(context, id);
  const { url } = sequencer;
  const status = await unlessMissing(sequencer.status());
  if (status instanceof CommandError) {
    const nothing = { operationFee: 0n, poolSize: 0, progress: "" };
    return { url, activity: "unavailable", problem: status.message, ...nothing };
  }
  const { activity, problem, operationFee, poolSize } = status;
  return { url, activity, problem, operationFee, poolSize, progress: progressOf(status) };
}

/** In the rollup of `--rollup`, or else in all, the newest first. */
export async function operationStatus(
  context: CallContext,
  hash: string,
): Promise<OperationStatus> {
  const newest = await chosenId(context);
  for (let id = newest; id >= (context.options.rollup === undefined ? 1n : newest); id--) {
    const found = await statusIn(context, { id, hash, isQuiet: id < newest });
    if (found.status !== "unknown") return found;
  }
  return { status: "unknown" };
}

/** Searches the whole history, since batch data has no index by hash. */
async function statusIn(
  context: CallContext,
  { id, hash, isQuiet }: { readonly id: bigint; readonly hash: string; readonly isQuiet: boolean },
): Promise<OperationStatus> {
  // The sequencer is asked first: what becomes final in between is then found on the chain.
  const claim = await unlessMissing(new SequencerClient(context, id).operation(hash));
  const domain = domainOf({ chainId: (await context.chain()).chainId, rollupId: id });
  let final: OperationStatus | undefined;
  const seen = ({ number, height, intents }: FinalBatch): void => {
    if (!intents.some((intent) => operationHashOf(intent, domain) === hash)) return;
    final = { status: "final", batch: Number(number), height: Number(height) };
  };
  await FollowedRollup.open(context, { id, isFromStart: true, seen });
  if (final !== undefined) return final;
  if (!(claim instanceof CommandError)) return claim;
  if (!isQuiet) context.output.say(`warning: ${claim.message}`);
  return { status: "unknown" };
}
