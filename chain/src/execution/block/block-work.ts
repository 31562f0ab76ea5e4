/**
 * What modules do for the block itself, before its transactions and after them. Nobody could leave
 * it out, so nothing of it may stop the chain: where a module fails, or leaves an invariant broken,
 * its part is taken back and told, and the others go on.
 */
import type { Work } from "#base";
import type { LoudFailure } from "#abci";
import type { Events } from "../module/events.ts";
import { blockRefusalFrom } from "../module/failures.ts";
import type { Overlay } from "../state/overlay.ts";

/** One module's part. */
export interface BlockStep<Value> {
  readonly name: string;
  /** Nothing where the module has no such work. */
  run(): Work<Value> | undefined;
}

interface Around {
  readonly overlay: Overlay;
  readonly events: Events;
  readonly loud: LoudFailure[];
  /** Which invariant is broken, if one is. */
  fault(): string | undefined;
}

/**
 * What each step answered that was not taken back.
 * @yields a pause
 */
export function* runBlockWork<Value>(
  steps: readonly BlockStep<Value>[],
  around: Around,
): Work<readonly Value[]> {
  const back = bookmark(around);
  const written = around.overlay.mark();
  const values = yield* runSteps(steps, { ...around, fault: () => undefined });
  if (around.overlay.mark() === written || around.fault() === undefined) return values;
  // One of them is to blame: find out which, at the price of looking after each.
  back();
  return yield* runSteps(steps, around);
}

function* runSteps<Value>(
  steps: readonly BlockStep<Value>[],
  around: Around,
): Work<readonly Value[]> {
  const values: Value[] = [];
  for (const step of steps) {
    const back = bookmark(around);
    try {
      const work = step.run();
      if (work === undefined) continue;
      const value = yield* work;
      const fault = around.fault();
      if (fault === undefined) {
        values.push(value);
        continue;
      }
      back();
      around.loud.push({ where: step.name, error: fault });
    } catch (error) {
      back();
      blockRefusalFrom(error, { where: step.name, loud: around.loud });
    }
  }
  return values;
}

/** A point to return to. */
function bookmark({ overlay, events, loud }: Around): () => void {
  const [written, told, failures] = [overlay.mark(), events.mark(), loud.length];
  return () => {
    overlay.revert(written);
    events.revert(told);
    loud.length = failures;
  };
}
