/**
 * Lets a run that takes long be interrupted. The EVM is asynchronous but waits for nothing: without
 * this it would hold the event loop to its end. Whoever works for it counts what was done; after so
 * much the run stops there until the work is taken up again.
 */
import type { Work } from "@pyralog/chain/base";
import { limits } from "../limits.ts";

type Outcome<Value> =
  | { readonly kind: "done"; readonly value: Value }
  | { readonly kind: "failed"; readonly error: unknown };

export class Turns {
  #gas = 0;
  /** Tells the work that the run has stopped, for now or for good. */
  #stopped: () => void = () => undefined;
  #goOn: () => void = () => undefined;

  /** Gas, or what would take as long. What it returns has to be awaited. */
  count(gas: number): Promise<void> | undefined {
    this.#gas += gas;
    if (this.#gas < limits.gasPerTurn) return undefined;
    this.#gas = 0;
    return new Promise((resolve) => {
      this.#goOn = resolve;
      this.#stopped();
    });
  }

  /**
   * What the run comes to, or what it throws.
   * @yields a promise for each turn, and a pause after it
   */
  *run<Value>(start: () => Promise<Value>): Work<Value> {
    const outcomes: Outcome<Value>[] = [];
    const end = (outcome: Outcome<Value>): void => {
      outcomes.push(outcome);
      this.#stopped();
    };
    this.#gas = 0;
    this.#goOn = () => {
      start().then(
        (value) => end({ kind: "done", value }),
        (error: unknown) => end({ kind: "failed", error }),
      );
    };
    for (;;) {
      const turn = new Promise<void>((resolve) => {
        this.#stopped = resolve;
      });
      this.#goOn();
      yield turn;
      const [outcome] = outcomes;
      if (outcome?.kind === "done") return outcome.value;
      if (outcome?.kind === "failed") throw outcome.error;
      yield undefined;
    }
  }
}
