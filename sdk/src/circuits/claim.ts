/** Claims the bounty of one part of a request. */
import { fromBigEndian } from "@pyralog/chain/base";
import * as wires from "@pyralog/circuits/compute-wires";
import { anyOf, type Action, type Caller } from "#actions";
import type { Rpc } from "#client";
import { CommandError, usage } from "#context";
import { hexFromAddress } from "#text";
import { taskNames } from "./bounties.ts";
import { fetchCircuit, fetchRequest } from "./queries.ts";
import { named, valuesOf, withFixed, type Values } from "./signals.ts";
import type { Proof } from "./snarkjs-json.ts";

export type Part = wires.Part & { readonly at: number };

export interface Job {
  readonly actor: Pick<Caller, "name" | "bytes" | "address">;
  readonly requestId: bigint;
  readonly registered: wires.RegisteredCircuit;
  /** The open parts to choose from; never empty. */
  readonly parts: readonly Part[];
}

export interface Claim extends Proof {
  readonly part: Part;
}

const { proverSignal } = wires;

/** @throws CommandError `REQUEST_CLOSED` */
export async function fetchJob(
  rpc: Rpc,
  { part, ...job }: Pick<Job, "actor" | "requestId"> & { readonly part: string | undefined },
): Promise<Job> {
  const found = await fetchRequest(rpc, job.requestId);
  const registered = await fetchCircuit(rpc, found.request.circuitId);
  return { ...job, registered, parts: openParts(found, part) };
}

export function taskOf({ registered }: Job, { inputs }: Part): Values {
  return valuesOf(taskNames(registered), inputs);
}

/** The open parts that agree with the public inputs among `given`; never none. */
export function agreeingParts(job: Job, given: Values): readonly Part[] {
  const agreeing = job.parts.filter((part) =>
    [...taskOf(job, part)].every(
      ([name, list]) => (given.get(name) ?? list).join() === list.join(),
    ),
  );
  if (agreeing.length > 0) return agreeing;
  throw usage("no open part has the public inputs of the input file");
}

/** The prover's values with the part's public inputs and the prover's address. */
export function inputFor(job: Job, of: { readonly part: Part; readonly given: Values }): Values {
  const own = [proverSignal, [fromBigEndian(job.actor.bytes)]] as const;
  return withFixed(of.given, new Map([...taskOf(job, of.part), own]));
}

export function claimAction(
  { actor, requestId, registered }: Job,
  { part, proof, signals }: Claim,
): Action & { readonly outputs: Readonly<Record<string, string>> } {
  const names = registered.circuit.outputs;
  const outputs = signals.slice(0, names.length).map(String);
  const claim = { prover: actor.address, requestId, part: part.at, outputs, proof };
  return { messages: [anyOf(wires.fulfilWire, claim)], spent: [], outputs: named(names, outputs) };
}

function openParts(
  { request, parts }: { readonly request: wires.Request; readonly parts: readonly wires.Part[] },
  wanted: string | undefined,
): readonly Part[] {
  const chosen = parts
    .map((part, at) => ({ ...part, at }))
    .filter(({ at }) => wanted === undefined || String(at) === wanted);
  if (chosen.length === 0) throw usage(`--part is a number from 0 to ${parts.length - 1}`);
  const open = chosen.filter(({ prover }) => prover === "");
  if (open.length > 0 && !request.refunded) return open;
  const reason = open.length > 0 ? "the request has expired" : "another proof came first";
  const message = `${reason}; \`pyralog proof requests\` lists the open ones`;
  throw new CommandError({ code: "REQUEST_CLOSED", message });
}

/** Finds the part by the proof's public inputs. The chain verifies the proof itself. */
export function matchPart({ actor, registered, parts }: Job, given: Proof): Claim {
  const { outputs, inputs: names } = registered.circuit;
  const count = outputs.length + names.length;
  if (given.signals.length !== count) throw falseProof(`the circuit has ${count} public signals`);
  const inputs = given.signals.slice(outputs.length);
  const proverAt = names.indexOf(proverSignal);
  if (inputs[proverAt] !== fromBigEndian(actor.bytes)) {
    const own = `"${proverSignal}": "${hexFromAddress(actor.bytes)}"`;
    throw falseProof(`it is bound to another address than ${actor.name}'s; prove with ${own}`);
  }
  const task = inputs.toSpliced(proverAt, 1).join();
  const part = parts.find((each) => each.inputs.join() === task);
  if (part === undefined) throw falseProof("no open part has its public inputs");
  return { ...given, part };
}

function falseProof(reason: string): CommandError {
  return new CommandError({ code: "PROOF_FALSE", message: `the proof does not fit: ${reason}` });
}
