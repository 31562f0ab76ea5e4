/** Creating and calling instances. They are numbered from 1, and never deleted. */
import type { OwedProof } from "@pyralog/chain/abci";
import { fromBigEndian } from "@pyralog/chain/base";
import type { Context, Store } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { oweProof, requireCircuit } from "#compute";
import { contextOf, fieldCountOf, instanceWire, type Instance, type State } from "#private-wires";
import type { Creation } from "./messages.ts";
import { refusal } from "./refusals.ts";
import { countKey, idBytes, instanceKey, partyKey } from "./state-keys.ts";

interface Call {
  readonly caller: Address;
  readonly instanceId: bigint;
  readonly sequence: bigint;
  readonly state: State;
  readonly proof: Uint8Array;
}

export function findInstance(store: Store, id: bigint): Instance | undefined {
  return store.read(instanceKey(id), instanceWire);
}

/** The first state is not proved: each party decrypts and checks it. @throws TxError */
export function addInstance(
  { store, block }: Context,
  creation: Creation & { readonly sequence: bigint },
): bigint {
  const fields = fieldCountOf(requireCircuit(store, creation.circuitId).circuit);
  if (fields === undefined) throw refusal("NOT_A_CONTRACT");
  requireLength(creation.state, fields + 1);
  const id = fromBigEndian(store.get(countKey) ?? idBytes(0n)) + 1n;
  store.set(countKey, idBytes(id));
  store.write(instanceKey(id), { codec: instanceWire, value: { ...creation, id } });
  for (const party of creation.parties) {
    store.set(partyKey(block.addresses.require(party, "party"), id), idBytes(id));
  }
  return id;
}

/** The chain supplies the old commitment, the caller's index and the context. */
export function proofOwed(context: Context, call: Call): OwedProof {
  const { store, block } = context;
  const { instance, party } = requireCallable(context, call);
  const { commitment, ciphertext } = call.state;
  const inputs = [
    ...[commitment, ...ciphertext, instance.state.commitment, party].map(BigInt),
    contextOf(instance, block.chain.chainId),
  ];
  const registered = requireCircuit(store, instance.circuitId);
  return oweProof(context, { registered, inputs, proof: call.proof });
}

/** Checks again: an earlier message of the transaction may have called the instance. */
export function applyCall(context: Context, call: Call): void {
  const { instance } = requireCallable(context, call);
  const value = { ...instance, sequence: instance.sequence + 1n, state: call.state };
  context.store.write(instanceKey(instance.id), { codec: instanceWire, value });
  context.events.emit("private_contract_called", {
    instance_id: String(instance.id),
    caller: context.block.addresses.text(call.caller),
    sequence: String(value.sequence),
  });
}

function requireCallable(
  { store, block }: Context,
  call: Call,
): { readonly instance: Instance; readonly party: number } {
  const instance = findInstance(store, call.instanceId);
  if (instance === undefined) throw refusal("INSTANCE_UNKNOWN", String(call.instanceId));
  const caller = block.addresses.text(call.caller);
  const party = instance.parties.indexOf(caller);
  if (party < 0) throw refusal("NOT_A_PARTY", caller);
  if (call.sequence !== instance.sequence) {
    const detail = `it starts from state ${call.sequence}, not ${instance.sequence}`;
    throw refusal("CALL_STALE", detail);
  }
  requireLength(call.state, instance.state.ciphertext.length);
  return { instance, party };
}

function requireLength({ ciphertext }: State, length: number): void {
  if (ciphertext.length === length) return;
  throw refusal("MESSAGE_INVALID", `the ciphertext has ${length} numbers for this circuit`);
}
