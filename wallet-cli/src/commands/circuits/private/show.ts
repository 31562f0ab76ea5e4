import { queryWires, type Instance } from "@pyralog/circuits/private-wires";
import { allPages } from "@pyralog/sdk/client";
import { tableFromRows } from "#render";
import type { Context } from "../../context.ts";
import { actorOf } from "../../tx/act.ts";
import { findLocal } from "../circuit-folder.ts";
import { ask, fetchCircuit } from "../queries.ts";
import { named, namedText } from "../signals.ts";
import { fetchInstance, fieldNamesOf, readState } from "./party.ts";

/** A non-party sees only the public fields. */
export async function showInstance(
  context: Context,
  asked: { readonly instance: string; readonly folder: string | undefined },
): Promise<void> {
  const instance = await fetchInstance(context, asked.instance);
  const registered = await fetchCircuit(context, instance.circuitId);
  const { options, settings, keystore } = context;
  const hasKey = (options.from ?? settings.from) !== undefined || keystore.list().length === 1;
  const actor = hasKey ? await actorOf(context) : undefined;
  let state: Readonly<Record<string, string>> | null = null;
  if (actor !== undefined && instance.parties.includes(actor.address)) {
    const { fields } = await readState(context, { actor, instance });
    const local = await findLocal(context, { registered, folder: asked.folder });
    if (local === undefined) context.output.say("Pass --circuit FOLDER to see the fields' names.");
    const numbered = fields.map((_, at) => `state[${at}]`);
    state = named(local ? fieldNamesOf(local.signals, fields.length) : numbered, fields);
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
  const all = await allPages(async (pagination) => {
    const request = { party, pagination };
    const page = await ask(context, { method: queryWires.Instances, request });
    return { items: page.instances, pagination: page.pagination };
  });
  const instances = all.map(summaryOf);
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
