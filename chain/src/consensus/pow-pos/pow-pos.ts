/** Miners propose every block, and more than two thirds of the stake finalises it. */
import type { EngineDefinition } from "../engine/engine.ts";
import { Hybrid, hybridParameters } from "../hybrid/hybrid.ts";

export const powPos: EngineDefinition<keyof typeof hybridParameters> = {
  parameters: hybridParameters,
  create: (context) => new Hybrid(context, {}),
};
