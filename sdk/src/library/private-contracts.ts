/** `client.privateContracts()`, by the steps of `pyralog private`. */
import type { Instance } from "@pyralog/circuits/private-wires";
import { addressOf, attributeIn, callerOf, idOf } from "#actions";
import { fetchCircuit, inOrder, named, valuesFrom } from "#circuits";
import type { Rpc } from "#client";
import { contextOf } from "#context";
import {
  createAction,
  fetchInstance,
  fetchInstances,
  fieldNamesOf,
  proveCall,
  publishKeyAction,
  readState,
  stateSizeOf,
} from "#private-contracts";
import { receiptOf, type Sending } from "#tx";
import { provingFrom } from "./bounties.ts";
import type { CircuitSource, PrivateContracts, PrivateInstance } from "./circuit-types.ts";

export function openPrivateContracts(rpc: Rpc): PrivateContracts {
  const load = async (id: bigint, source: CircuitSource) => {
    const registered = await fetchCircuit(rpc, id);
    const size = stateSizeOf(registered);
    const circuit = await provingFrom(contextOf(rpc), { registered, source });
    return { circuit, names: fieldNamesOf(circuit.privateInputs, size) };
  };
  const open = async (request: Sending & Parameters<PrivateContracts["state"]>[0]) => {
    const actor = await callerOf(contextOf(rpc, request), request);
    const instance = await fetchInstance(rpc, idOf(request.id));
    const before = await readState(actor, instance);
    return { actor, instance, before, ...(await load(instance.circuitId, request.circuit)) };
  };
  return {
    instance: async (id) => summaryOf(await fetchInstance(rpc, idOf(id))),
    instancesOf: async (address) =>
      (await fetchInstances(rpc, await addressOf(contextOf(rpc), address))).map(summaryOf),
    async publishKey(request) {
      const actor = await callerOf(contextOf(rpc, request), request);
      return receiptOf(await actor.send(await publishKeyAction(actor)));
    },
    async create(request) {
      const [context, circuitId] = [contextOf(rpc, request), idOf(request.circuitId)];
      const actor = await callerOf(context, request);
      const parties = await Promise.all(request.parties.map((one) => addressOf(context, one)));
      const { names } = await load(circuitId, request.circuit);
      const fields = inOrder(valuesFrom(request.state, "state"), names);
      const found = await actor.send(
        await createAction(rpc, { actor, circuitId, parties, fields }),
      );
      return { ...receiptOf(found), id: BigInt(attributeIn(found, "instance_id")) };
    },
    async state(request) {
      const { names, before } = await open(request);
      return named(names, before.fields);
    },
    async call(request) {
      const given = valuesFrom(request.args, "args");
      const step = await open(request);
      const { message, after } = await proveCall({ ...step, given });
      const found = await step.actor.send({ messages: [message], spent: [] });
      return { ...receiptOf(found), state: named(step.names, after.fields) };
    },
  };
}

function summaryOf({
  id,
  circuitId,
  creator,
  parties,
  sequence,
  state,
}: Instance): PrivateInstance {
  return { id, circuitId, creator, parties, sequence, commitment: state.commitment };
}
