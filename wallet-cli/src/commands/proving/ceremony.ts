/** `pyralog ceremony init|contribute|verify|finalize`. None of them needs a node or a key. */
import { join } from "node:path";
import type { Ceremony, CeremonyStatus } from "@pyralog/circuits/ceremony";
import { keyIdOf } from "@pyralog/circuits/verification-key";
import { canonicalKey } from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import { plain, type Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { withProgress } from "./progress.ts";

type Circuit = Parameters<Ceremony["init"]>[0];

export interface Place {
  readonly folder: string;
  readonly beaconLimit?: string | undefined;
}

/** The circuit that a participant expects. */
export interface Expectation extends Place {
  readonly circuit: string | undefined;
  readonly batchSize: string | undefined;
}

export async function initCeremony(
  context: Context,
  asked: Expectation & { readonly circuit: string; readonly phase1: string | undefined },
): Promise<void> {
  const { folder, phase1 } = asked;
  const circuit = await circuitFrom(context, asked);
  const status = await inFolder(context, { ...asked, act: (own) => own.init(circuit, phase1) });
  answer(context, { status, next: `pyralog ceremony contribute ${folder} --name NAME` });
}

async function expectedIn(context: Context, asked: Expectation): Promise<Circuit | undefined> {
  const isGiven = (asked.circuit ?? asked.batchSize) !== undefined;
  return isGiven ? circuitFrom(context, asked) : undefined;
}

async function circuitFrom(context: Context, asked: Expectation): Promise<Circuit> {
  const { circuit: name = "", batchSize = "3" } = asked;
  if (name !== "rollup" && asked.batchSize !== undefined) {
    throw usage("--batch-size is for --circuit rollup");
  }
  if (!/^\d+$/.test(batchSize)) throw usage("--batch-size is a whole number, such as 3");
  if (name === "rollup") return { name, batchSize: Number(batchSize) };
  if (name === "joinsplit") return { name };
  if (!name.endsWith(".circom")) throw usage("--circuit is joinsplit, rollup or a .circom file");
  const { describeCircuit, readCustomCircuit } = await import("@pyralog/circuits/prover");
  const circuit = readCustomCircuit(name);
  // Reports the compiler's errors before the folder is made.
  await withProgress(context, (progress) => describeCircuit(circuit, { progress }));
  return circuit;
}

export async function contributeToCeremony(
  context: Context,
  asked: Expectation & { readonly name: string },
): Promise<void> {
  const { folder, name } = asked;
  const expected = await expectedIn(context, asked);
  const { phase, hash, received } = await inFolder(context, {
    ...asked,
    act: (own) => own.contribute(name, expected),
  });
  if (expected === undefined) warnOfSources(context, { folder, status: received });
  const { json, text } = resultOf(received);
  context.output.answer({
    json: { phase, name, hash, received: json },
    text:
      `${text}\nContributed to phase ${phase}. Publish this hash, and look for it in the final ` +
      `transcript:\n${hash}\nPass the folder on, or close the phase: ` +
      `pyralog ceremony finalize ${folder}`,
  });
}

export async function verifyCeremony(context: Context, asked: Expectation): Promise<void> {
  const { folder } = asked;
  const expected = await expectedIn(context, asked);
  const status = await inFolder(context, { ...asked, act: (own) => own.verify(expected) });
  if (expected === undefined) warnOfSources(context, { folder, status });
  answer(context, { status, next: undefined });
}

/** The pool's and the rollup's sources are those of this installation. */
function warnOfSources(
  { output }: Context,
  { folder, status }: { readonly folder: string; readonly status: CeremonyStatus },
): void {
  if (status.circuit !== "custom") return;
  output.say(
    `warning: the circuit was taken from ${join(folder, "circuit")}, which the coordinator ` +
      `wrote; compare it with your own: pyralog ceremony verify ${folder} --circuit FILE.circom`,
  );
}

export async function finalizeCeremony(
  context: Context,
  asked: Parameters<Ceremony["finalize"]>[0] & Place,
): Promise<void> {
  const { folder } = asked;
  const status = await inFolder(context, { ...asked, act: (own) => own.finalize(asked) });
  if (status.key !== undefined && status.circuit === "custom") {
    return answer(context, { status, next: `pyralog proof register ${folder} --from KEY` });
  }
  if (status.key !== undefined && asked.url === undefined) {
    context.output.say(
      "The proposal names no URL, so every wallet must be given the proving key. " +
        "To name one, finalize again with --url.",
    );
  }
  const next =
    status.key === undefined
      ? `pyralog ceremony contribute ${folder} --name NAME`
      : `pyralog gov propose ${join(folder, "proposal.json")} --from KEY`;
  answer(context, { status, next });
}

function inFolder<Value>(
  context: Context,
  asked: Place & { readonly act: (own: Ceremony) => Promise<Value> },
): Promise<Value> {
  const { folder, act, beaconLimit: limit } = asked;
  if (limit !== undefined && !/^\d{1,3}$/.test(limit)) {
    throw usage("--beacon-limit is a whole number, such as 31");
  }
  const beaconLimit = limit === undefined ? undefined : Number(limit);
  return withProgress(context, async (see) => {
    const ceremonies = await import("@pyralog/circuits/ceremony");
    return act(new ceremonies.Ceremony(folder, { see, beaconLimit }));
  });
}

function answer(
  { output }: Context,
  { status, next }: { readonly status: CeremonyStatus; readonly next: string | undefined },
): void {
  const { json, text } = resultOf(status);
  output.answer({ json, text: next === undefined ? text : `${text}\nNext: ${next}` });
}

function resultOf({ circuit, constraints, stage, phases, key, url }: CeremonyStatus): Result {
  const contributions = phases.flatMap((phase, index) =>
    phase.map(({ name, hash, beacon }) => ({
      phase: index + 1,
      name,
      hash,
      beacon: beacon ?? null,
    })),
  );
  const files = key && {
    // The chain hashes the bytes that it is sent, and `proof register` sends the canonical form.
    verificationKey:
      circuit === "custom"
        ? keyIdOf(canonicalKey(JSON.parse(key.verificationKeyJson)))
        : key.verificationKey,
    provingKeyHash: key.provingKey,
    provingKey: key.path,
    provingKeyUrl: url ?? null,
    proposal: circuit === "custom" ? null : join(key.path, "..", "proposal.json"),
  };
  const stages = { phase1: "phase 1 is open", phase2: "phase 2 is open", finalized: "finalized" };
  const lines = [
    `Ceremony for ${circuit}: ${stages[stage]}.`,
    `Constraints ${constraints}`,
    ...contributions.map(({ phase, name, hash, beacon }) => {
      const who = beacon === null ? JSON.stringify(name) : `beacon ${beacon}`;
      return `Verified in phase ${phase}: ${who}\n  ${hash}`;
    }),
    ...(files === undefined
      ? []
      : [
          `Verification key ${files.verificationKey} (its id on the chain)`,
          `Proving key ${files.provingKeyHash} (${files.provingKey})`,
        ]),
    ...(url === undefined || url === "" ? [] : [`Proposed URL ${plain(url)}`]),
  ];
  return { json: { circuit, constraints, stage, contributions, ...files }, text: lines.join("\n") };
}
