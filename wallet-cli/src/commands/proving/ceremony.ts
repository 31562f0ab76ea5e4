/** `pyralog ceremony init|contribute|verify|finalize`. None of them needs a node or a key. */
import { join } from "node:path";
import type { Ceremony, CeremonyStatus } from "@pyralog/circuits/ceremony";
import { usage } from "../command-error.ts";
import type { Context } from "../context.ts";
import { withProgress } from "./progress.ts";

export async function initCeremony(
  context: Context,
  asked: {
    readonly folder: string;
    readonly circuit: string;
    readonly batchSize: string | undefined;
    readonly phase1: string | undefined;
  },
): Promise<void> {
  const { folder, batchSize = "3", phase1 } = asked;
  if (asked.circuit !== "rollup" && asked.batchSize !== undefined) {
    throw usage("--batch-size is for --circuit rollup");
  }
  if (!/^\d+$/.test(batchSize)) throw usage("--batch-size is a whole number, such as 3");
  const circuit = await circuitFrom(context, { name: asked.circuit, batchSize: Number(batchSize) });
  const status = await inFolder(context, { folder, act: (own) => own.init(circuit, phase1) });
  answer(context, { status, next: `pyralog ceremony contribute ${folder} --name NAME` });
}

async function circuitFrom(
  context: Context,
  { name, batchSize }: { readonly name: string; readonly batchSize: number },
): Promise<Parameters<Ceremony["init"]>[0]> {
  if (name === "rollup") return { name, batchSize };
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
  { folder, name }: { readonly folder: string; readonly name: string },
): Promise<void> {
  const { phase, hash } = await inFolder(context, { folder, act: (own) => own.contribute(name) });
  context.output.answer({
    json: { phase, name, hash },
    text:
      `Contributed to phase ${phase}. Publish this hash, and look for it in the final ` +
      `transcript:\n${hash}\nPass the folder on, or close the phase: ` +
      `pyralog ceremony finalize ${folder}`,
  });
}

export async function verifyCeremony(context: Context, folder: string): Promise<void> {
  const status = await inFolder(context, { folder, act: (own) => own.verify() });
  answer(context, { status, next: undefined });
}

export async function finalizeCeremony(
  context: Context,
  asked: Parameters<Ceremony["finalize"]>[0] & { readonly folder: string },
): Promise<void> {
  const { folder } = asked;
  const status = await inFolder(context, { folder, act: (own) => own.finalize(asked) });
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
  { folder, act }: { readonly folder: string; readonly act: (own: Ceremony) => Promise<Value> },
): Promise<Value> {
  return withProgress(context, async (see) => {
    const ceremonies = await import("@pyralog/circuits/ceremony");
    return act(new ceremonies.Ceremony(folder, { see }));
  });
}

function answer(
  { output }: Context,
  of: {
    readonly status: CeremonyStatus;
    readonly next: string | undefined;
  },
): void {
  const { circuit, constraints, stage, phases, key } = of.status;
  const contributions = phases.flatMap((phase, index) =>
    phase.map(({ name, hash, beacon }) => ({
      phase: index + 1,
      name,
      hash,
      beacon: beacon ?? null,
    })),
  );
  const files = key && {
    verificationKey: key.verificationKey,
    provingKeyHash: key.provingKey,
    provingKey: key.path,
    proposal: circuit === "custom" ? null : join(key.path, "..", "proposal.json"),
  };
  const stages = { phase1: "phase 1 is open", phase2: "phase 2 is open", finalized: "finalized" };
  const lines = [
    `Ceremony for ${circuit}: ${stages[stage]}.`,
    ...contributions.map(({ phase, name, hash, beacon }) => {
      const who = beacon === null ? JSON.stringify(name) : `beacon ${beacon}`;
      return `Verified in phase ${phase}: ${who}\n  ${hash}`;
    }),
    ...(key === undefined
      ? []
      : [`Verification key ${key.verificationKey}`, `Proving key ${key.provingKey} (${key.path})`]),
    ...(of.next === undefined ? [] : [`Next: ${of.next}`]),
  ];
  const json = { circuit, constraints, stage, contributions, ...files };
  output.answer({ json, text: lines.join("\n") });
}
