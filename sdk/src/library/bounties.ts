/** `client.bounties()`, by the steps of `pyralog proof`. */
import { defined } from "@pyralog/chain/base";
import { computeLimits, type RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import { attributeIn, callerOf, coinOf, idOf } from "#actions";
import {
  agreeingParts,
  canonicalKey,
  checkedKey,
  claimAction,
  fetchBounty,
  fetchCircuits,
  fetchJob,
  fetchRegisterFee,
  fetchRequests,
  inputFor,
  matchPart,
  proofFromJson,
  registerAction,
  requestAction,
  requestFrom,
  valuesFrom,
  type Proof,
  type Proving,
} from "#circuits";
import type { Rpc } from "#client";
import { contextOf, usage, type CallContext } from "#context";
import { assertAmount } from "#text";
import { receiptOf } from "#tx";
import type { Bounties, CircuitSource } from "./circuit-types.ts";
import { openCircuit } from "./open-circuit.ts";

export function openBounties(rpc: Rpc): Bounties {
  return {
    circuits: async () =>
      (await fetchCircuits(rpc)).map(({ id, owner, circuit: { name, outputs, inputs, url } }) => {
        return { id, owner, name, outputs, inputs, url };
      }),
    requests: async ({ all = false } = {}) =>
      (await fetchRequests(rpc, { open: !all })).map(requestFrom),
    request: async (id) => fetchBounty(rpc, idOf(id)),
    async register(request) {
      const { name, outputs, inputs, url = "", verificationKey: json } = request;
      checkedKey(json, "verificationKey");
      const actor = await callerOf(contextOf(rpc, request), request);
      const circuit = { name, outputs, inputs, url, verificationKey: canonicalKey(json) };
      const found = await actor.send(
        registerAction(actor, { circuit, fee: await fetchRegisterFee(rpc) }),
      );
      return { ...receiptOf(found), id: BigInt(attributeIn(found, "circuit_id")) };
    },
    async offer(request) {
      const { parts, bounty, seconds } = request;
      assertAmount(bounty);
      if (!Number.isInteger(seconds) || seconds < 1 || seconds > computeLimits.secondsMax) {
        throw usage(`seconds is a whole number from 1 to ${computeLimits.secondsMax}`);
      }
      const context = contextOf(rpc, request);
      const actor = await callerOf(context, request);
      const action = await requestAction(context, {
        requester: actor.address,
        circuitId: idOf(request.circuitId),
        inputs: { json: parts, place: "parts" },
        bounty: coinOf(bounty, actor.chain),
        seconds: BigInt(seconds),
      });
      const found = await actor.send(action);
      return { ...receiptOf(found), id: BigInt(attributeIn(found, "request_id")) };
    },
    fulfil: (request) => fulfil(contextOf(rpc, request), request),
  };
}

async function fulfil(
  context: CallContext,
  request: Parameters<Bounties["fulfil"]>[0],
): ReturnType<Bounties["fulfil"]> {
  const actor = await callerOf(context, request);
  const wanted = { actor, requestId: idOf(request.id), part: request.part?.toString() };
  const job = await fetchJob(context.rpc, wanted);
  let proof: Proof;
  if ("circuit" in request) {
    const given = valuesFrom(request.input, "input");
    const part = defined(agreeingParts(job, given)[0], "some part agrees");
    const circuit = await provingFrom(context, { ...job, source: request.circuit });
    proof = await circuit.prove(inputFor(job, { part, given }));
  } else proof = proofFromJson(request);
  const claim = matchPart(job, proof);
  const { outputs, ...action } = claimAction(job, claim);
  const { at: part, bounty } = claim.part;
  return { ...receiptOf(await actor.send(action)), part, earned: BigInt(bounty), outputs };
}

export async function provingFrom(
  context: CallContext,
  {
    registered,
    source,
  }: { readonly registered: RegisteredCircuit; readonly source: CircuitSource },
): Promise<Proving> {
  if (typeof source === "string") return openCircuit(context, { registered, path: source });
  return {
    privateInputs: source.privateInputs ?? [],
    prove: async (values) => proofFromJson(await source.prove(Object.fromEntries(values))),
  };
}
