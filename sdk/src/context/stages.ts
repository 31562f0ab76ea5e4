import type { CallContext } from "./call-context.ts";
import type { ProvingStep } from "./prover.ts";

export type See = (step: ProvingStep) => void;

/** Prints each stage once, and long stages at every 10%. */
export function sayingStages({ output }: CallContext): See {
  if (output.progress !== undefined) return output.progress;
  let said = "";
  return ({ stage, done }) => {
    const tenths = Math.floor(done * 10);
    const line = tenths === 0 ? `${stage} …` : `${stage}: ${tenths * 10} %`;
    if (line !== said) output.say(line);
    said = line;
  };
}
