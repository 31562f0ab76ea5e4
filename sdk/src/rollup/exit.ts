/** Takes everything out of a rollup by the due steps, with no sequencer. */
import type { CallContext } from "#context";
import { Exit, type TakenStep } from "./exit-run.ts";
import { FollowedRollup } from "./followed-rollup.ts";
import type { RollupPerson } from "./person.ts";

export interface ExitResult {
  /** `final`: nothing is left to do. `waiting`: run it again later. */
  readonly status: "final" | "waiting" | "dry-run";
  /** Balances and refunded deposits that left during this run, with the fees that they paid. */
  readonly paid: bigint;
  readonly steps: readonly TakenStep[];
}

/** From the rollup of `--rollup`, or else from all, the oldest first. */
export async function exitAll(
  context: CallContext,
  person: RollupPerson & { readonly owner?: Uint8Array },
): Promise<ExitResult> {
  const { owner = person.key.address } = person;
  const newest = person.rollup;
  let result: ExitResult = { status: "final", paid: 0n, steps: [] };
  for (let id = context.options.rollup === undefined ? 1n : newest.id; id <= newest.id; id++) {
    const rollup = id === newest.id ? newest : await FollowedRollup.open(context, { id });
    const exit = new Exit(context, { person: { ...person, rollup }, owner });
    const status = await exit.run();
    result = {
      status: status === "final" ? result.status : status,
      paid: result.paid + exit.paid,
      steps: [...result.steps, ...exit.steps],
    };
  }
  return result;
}
