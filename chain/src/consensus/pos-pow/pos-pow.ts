/**
 * Validators build and finalise blocks. While their voting stalls, miners extend a tentative chain,
 * which is finalised block by block once the stake returns.
 */
import type { EngineDefinition } from "../engine/engine.ts";
import { Hybrid, hybridParameters } from "../hybrid/hybrid.ts";

const parameters = {
  ...hybridParameters,
  stall_ms: {
    default: 30_000,
    local: 5000,
    min: 100,
    max: 3_600_000,
    meaning: "how long voting may go without a final block before mining starts",
  },
};

export const posPow: EngineDefinition<keyof typeof parameters> = {
  parameters,
  create: (context) => new Hybrid(context, { stallMs: context.params.stall_ms }),
};
