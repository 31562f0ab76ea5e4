/** Opens a circuit's folder, and checks that it is the registered one. */
import type { RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import { assertRegistered, openFolder, provingOf } from "#circuit-files";
import type { Proving } from "#circuits";
import type { CallContext } from "#context";

export async function openCircuit(
  context: CallContext,
  wanted: { readonly registered: RegisteredCircuit; readonly path: string },
): Promise<Proving> {
  const local = await openFolder(context, wanted.path);
  assertRegistered(local, wanted);
  return provingOf(context, local);
}
