import type { Instance } from "@pyralog/circuits/private-wires";
import { fetchCircuit, named } from "@pyralog/sdk/circuits";
import {
  fetchInstance,
  fetchInstances,
  fieldNamesOf,
  readState,
} from "@pyralog/sdk/private-contracts";
import { tableFromRows } from "#render";
import type { Context } from "../../context.ts";
import { userOf } from "../../tx/act.ts";
import { findLocal } from "../circuit-folder.ts";
import { namedText } from "../input-files.ts";
import { idFrom } from "../queries.ts";

/** A non-party sees only the public fields. */
export async function showInstance(
  context: Context,
  asked: { readonly instance: string; readonly folder: string | undefined },
): Promise<void> {
  const instance = await fetchInstance(context.rpc, idFrom(asked.instance, "an instance"));
  const registered = await fetchCircuit(context.rpc, instance.circuitId);
  const { options, settings, keystore } = context;
  const hasKey = (options.from ?? settings.from) !== undefined || keystore.list().length === 1;
  const actor = hasKey ? await userOf(context) : undefined;
  let state: Readonly<Record<string, string>> | null = null;
  if (actor !== undefined && instance.parties.includes(actor.address)) {
    const { fields } = await readState(actor, instance);
    const local = await findLocal(context, { registered, folder: asked.folder });
    if (local === undefined) context.output.say("Pass --circuit FOLDER to see the fields' names.");
    const numbered = fields.map((_, at) => `state[${at}]`);
    state = named(
      local ? fieldNamesOf(local.signals.privateInputs, fields.length) : numbered,
      fields,
    );
  }
  const lines = [
    `Instance    ${instance.id}`,
    `Circuit     ${registered.id} (${registered.circuit.name})`,
    ...instance.parties.map((party, at) => `${`Party ${at}`.padEnd(12)}${party}`),
    `Calls       ${instance.sequence}`,
    `Commitment  ${instance.state.commitment}`,
    `State       ${state === null ? "encrypted; a party reads it with --from" : namedText(state)}`,
  ];
  context.output.answer({ json: { ...summaryOf(instance), state }, text: lines.join("\n") });
}

export async function listInstances(context: Context, who: string | undefined): Promise<void> {
  const { prefix } = await context.chain();
  const { address } = context.party(who ?? context.fromName(), prefix);
  const party = context.spelled(address, prefix).address;
  const instances = (await fetchInstances(context.rpc, party)).map(summaryOf);
  const rows = instances.map((each) => [
    each.id,
    each.circuitId,
    each.sequence,
    each.parties.join(","),
  ]);
  const head = ["id", "circuit", "calls", "parties"];
  const text = rows.length === 0 ? `${party} is party to no instance.` : tableFromRows(head, rows);
  context.output.answer({ json: { instances }, text });
}

function summaryOf({ id, circuitId, creator, parties, sequence, state }: Instance) {
  return {
    id: String(id),
    circuitId: String(circuitId),
    creator,
    parties,
    sequence: String(sequence),
    commitment: state.commitment,
  };
}
