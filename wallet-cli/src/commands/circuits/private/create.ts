import { attributeIn } from "@pyralog/sdk/actions";
import { fetchCircuit, inOrder, named } from "@pyralog/sdk/circuits";
import {
  createAction,
  fieldNamesOf,
  publishKeyAction,
  stateSizeOf,
} from "@pyralog/sdk/private-contracts";
import type { Context } from "../../context.ts";
import { act, userOf } from "../../tx/act.ts";
import { requireLocal } from "../circuit-folder.ts";
import { readValues } from "../input-files.ts";
import { answerTx, idFrom } from "../queries.ts";
import { UnlockingContext } from "./unlocking-context.ts";

export async function publishEncryptionKey(outer: Context): Promise<void> {
  const context = new UnlockingContext(outer);
  const actor = await userOf(context);
  await act(context, { actor, ...(await publishKeyAction(actor)) });
}

export async function createInstance(
  outer: Context,
  asked: {
    readonly circuit: string;
    readonly folder: string | undefined;
    readonly parties: readonly string[];
    readonly state: string;
  },
): Promise<void> {
  const context = new UnlockingContext(outer);
  const [circuitId, values] = [idFrom(asked.circuit, "a circuit"), readValues(asked.state)];
  const actor = await userOf(context);
  const registered = await fetchCircuit(context.rpc, circuitId);
  const count = stateSizeOf(registered);
  const { signals } = await requireLocal(context, { registered, folder: asked.folder });
  const names = fieldNamesOf(signals.privateInputs, count);
  const fields = inOrder(values, names);
  const { prefix } = actor.chain;
  const parties = asked.parties.map(
    (text) => context.spelled(context.party(text, prefix).address, prefix).address,
  );
  const action = await createAction(context.rpc, { actor, circuitId, parties, fields });
  const shown = "the circuit, the parties, the encrypted state";
  const found = await actor.send({ ...action, shown });
  if (found === undefined) return;
  const id = attributeIn(found, "instance_id");
  answerTx(context, {
    found,
    json: { id, parties: action.parties, state: named(names, fields) },
    text: `Created instance ${id}. Each party checks its state with: pyralog private show ${id}`,
  });
}
