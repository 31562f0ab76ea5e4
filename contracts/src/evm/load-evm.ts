/**
 * Loads the EVM when the first contract runs: its modules take longer to load than the rest of the
 * application. Only `machine.ts` and the files below it may import `@ethereumjs/evm`, `vm`, `block`
 * or `statemanager`, types apart.
 */
import { defined, type Work } from "@pyralog/chain/base";
import { StateFailure } from "@pyralog/chain/execution";
import type { Machine } from "./machine.ts";

let loaded: typeof Machine | undefined;

/** For callers that must not wait for the disk later, such as a simulation. */
export async function loadEvm(): Promise<void> {
  loaded ??= (await import("./machine.ts")).Machine;
}

/**
 * @throws StateFailure if loading fails: that is this node's fault, so it never becomes a result.
 * @yields while the modules load
 */
export function* machineClass(): Work<typeof Machine> {
  if (loaded !== undefined) return loaded;
  const errors: unknown[] = [];
  yield loadEvm().catch((error: unknown) => void errors.push(error));
  if (errors.length > 0) throw new StateFailure(errors[0]);
  yield undefined;
  return defined<typeof Machine>(loaded, "the EVM is loaded");
}
