/** Requests for proofs, and the claims of their bounties. */
import * as wires from "@pyralog/circuits/compute-wires";
import { anyOf, coinOf, type Action, type Caller } from "#actions";
import type { Coin, Rpc } from "#client";
import { usage, type CallContext } from "#context";
import { fetchCircuit, fetchRequest } from "./queries.ts";
import { inOrder, named, numberFrom, valuesFrom } from "./signals.ts";

export interface BountyRequest {
  readonly id: bigint;
  readonly circuitId: bigint;
  readonly requester: string;
  readonly status: "open" | "proved" | "expired";
  readonly partCount: number;
  readonly partsProved: number;
  readonly escrow: bigint;
  readonly expiresAt: Date;
}

export interface BountyPart {
  readonly part: number;
  readonly status: BountyRequest["status"];
  readonly bounty: bigint;
  /** By name, in decimal. */
  readonly inputs: Readonly<Record<string, string>>;
  /** Undefined until it is proved, like the outputs. */
  readonly prover: string | undefined;
  readonly outputs: Readonly<Record<string, string>> | undefined;
}

const { computeLimits, proverSignal } = wires;

export function requestFrom(request: wires.Request): BountyRequest {
  const { id, circuitId, requester, parts, partsProved, refunded } = request;
  return {
    id,
    circuitId,
    requester,
    status: refunded ? "expired" : partsProved === parts ? "proved" : "open",
    partCount: parts,
    partsProved,
    escrow: BigInt(request.escrow),
    expiresAt: new Date(Number(request.expiresAt / 1_000_000n)),
  };
}

export interface Bounty extends BountyRequest {
  readonly circuitName: string;
  readonly parts: readonly BountyPart[];
}

export async function fetchBounty(rpc: Rpc, id: bigint): Promise<Bounty> {
  const found = await fetchRequest(rpc, id);
  const registered = await fetchCircuit(rpc, found.request.circuitId);
  const request = requestFrom(found.request);
  const parts = found.parts.map(({ inputs, outputs, prover, bounty }, part): BountyPart => ({
    part,
    status: prover === "" ? request.status : "proved",
    bounty: BigInt(bounty),
    inputs: named(taskNames(registered), inputs),
    prover: prover === "" ? undefined : prover,
    outputs: prover === "" ? undefined : named(registered.circuit.outputs, outputs),
  }));
  return { ...request, circuitName: registered.circuit.name, parts };
}

/** The public inputs that a request fixes. */
export function taskNames({ circuit }: wires.RegisteredCircuit): readonly string[] {
  return circuit.inputs.filter((name) => name !== proverSignal);
}

/** The bounty is split evenly among the parts. @throws CommandError `USAGE` */
export async function requestAction(
  context: CallContext,
  asked: {
    readonly requester: string;
    readonly circuitId: bigint;
    /** One part is an object of signals or a list of numbers; several are a list of those. */
    readonly inputs: { readonly json: unknown; readonly place: string };
    readonly bounty: Coin;
    readonly seconds: bigint;
  },
): Promise<Action & { readonly partCount: number }> {
  const { requester, circuitId, bounty, seconds } = asked;
  const registered = await fetchCircuit(context.rpc, circuitId);
  if (!registered.circuit.inputs.includes(proverSignal)) {
    throw usage(
      `circuit ${circuitId} has no public input named ${proverSignal}, so anybody could steal a ` +
        "proof from the mempool; add that input and register the circuit again",
    );
  }
  const tasks = tasksFrom(asked.inputs, taskNames(registered));
  const [count, { denom }] = [BigInt(tasks.length), coinOf(0n, await context.chain())];
  if (bounty.denom !== denom || bounty.amount < count) {
    throw usage(`the bounty is in the chain's own coin, and at least 1${denom} for each part`);
  }
  const parts = tasks.map((inputs, at) => ({
    inputs: inputs.map(String),
    bounty: String(bounty.amount / count + (at === 0 ? bounty.amount % count : 0n)),
  }));
  const message = anyOf(wires.requestProofWire, { requester, circuitId, parts, seconds });
  return { messages: [message], spent: [bounty], partCount: parts.length };
}

function tasksFrom(
  { json, place }: { readonly json: unknown; readonly place: string },
  names: readonly string[],
): readonly (readonly bigint[])[] {
  const tasks: readonly unknown[] =
    Array.isArray(json) && typeof json[0] === "object" ? json : [json];
  const { partsMax } = computeLimits;
  if (tasks.length > partsMax) throw usage(`a request has at most ${partsMax} parts`);
  return tasks.map((task) => {
    if (!Array.isArray(task)) return inOrder(valuesFrom(task, place), names);
    if (task.length === names.length) return task.map((each) => numberFrom(each, place));
    throw usage(`${place} must list ${names.length} numbers: ${names.join(", ")}`);
  });
}

export function registerAction(
  { address: owner, chain }: Pick<Caller, "address" | "chain">,
  { circuit, fee }: { readonly circuit: wires.RegisteredCircuit["circuit"]; readonly fee: bigint },
): Action {
  const message = anyOf(wires.registerWire, { owner, circuit, feeMax: String(fee) });
  return { messages: [message], spent: [coinOf(fee, chain)] };
}
