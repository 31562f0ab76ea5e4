/** `pyralog proof fulfil`: claims the bounty of one part, with a proof from files or made here. */
import { fromBigEndian } from "@pyralog/chain/base";
import * as wires from "@pyralog/circuits/compute-wires";
import { hexFromAddress } from "@pyralog/sdk/text";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { jsonOf } from "../rollup/coins.ts";
import { act, actorOf, type Actor } from "../tx/act.ts";
import { proveWith, requireLocal } from "./circuit-folder.ts";
import { warnOfRevealed } from "./front-running.ts";
import { answerTx, ask, fetchCircuit, idFrom } from "./queries.ts";
import { findSnapshot, readsRecords, withRecords } from "./records.ts";
import { taskNames } from "./request.ts";
import { named, namedText, readValues, valuesOf, withFixed, type Values } from "./signals.ts";
import { readProof, type Proof } from "./snarkjs-files.ts";

type Options = Readonly<
  Record<"part" | "input" | "folder" | "proof" | "public", string | undefined>
>;
type Part = wires.Part & { readonly at: number };

interface Job {
  readonly actor: Actor;
  readonly registered: wires.RegisteredCircuit;
  /** The open parts to choose from; never empty. */
  readonly parts: readonly Part[];
}

const { fulfilWire, proverSignal, queryWires } = wires;

export async function fulfilRequest(
  context: Context,
  asked: Options & { readonly request: string },
): Promise<void> {
  const requestId = idFrom(asked.request, "a request");
  const given = givenProof(asked);
  const actor = await actorOf(context);
  const open = await ask(context, { method: queryWires.Request, request: { id: requestId } });
  const registered = await fetchCircuit(context, open.request.circuitId);
  const job = { actor, registered, parts: openParts(open, asked.part) };
  const { part, proof, signals } =
    given === undefined ? await provePart(context, { job, asked }) : matchPart(job, given);
  const names = registered.circuit.outputs;
  const list = signals.slice(0, names.length).map(String);
  const claim = { prover: actor.address, requestId, part: part.at, outputs: list, proof };
  const messages = [{ typeUrl: `/${fulfilWire.name}`, value: fulfilWire.encode(claim) }];
  const shown = "your address, the outputs";
  const found = await act(context, { actor, messages, shown, isAnsweredLater: true });
  if (found === undefined) return;
  const [earned, outputs] = [jsonOf(BigInt(part.bounty), actor.chain), named(names, list)];
  answerTx(context, {
    found,
    json: { requestId: String(requestId), part: part.at, earned, outputs },
    text: `Earned ${earned.display} for part ${part.at}. ${namedText(outputs)}`.trim(),
  });
}

function givenProof({ proof, public: signals, input, folder }: Options): Proof | undefined {
  if (proof === undefined && signals === undefined) return undefined;
  if (proof === undefined || signals === undefined || (input ?? folder) !== undefined) {
    throw usage("give --proof and --public together, and without --input and --circuit");
  }
  return readProof({ proof, public: signals });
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
function matchPart(
  { actor, registered, parts }: Job,
  given: Proof,
): Proof & { readonly part: Part } {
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

/** Takes the first part that agrees with the user's input, and whose records the home has. */
async function provePart(
  context: Context,
  { job: { actor, registered, parts }, asked }: { readonly job: Job; readonly asked: Options },
): Promise<Proof & { readonly part: Part }> {
  const given = readValues(asked.input);
  const local = await requireLocal(context, { registered, folder: asked.folder });
  const { signals } = local;
  const taskOf = ({ inputs }: Part): Values => valuesOf(taskNames(registered), inputs);
  const agreeing = parts.filter((part) =>
    [...taskOf(part)].every(([name, list]) => (given.get(name) ?? list).join() === list.join()),
  );
  const part = agreeing.find(
    (each) => !readsRecords(signals, given) || findSnapshot(context, taskOf(each)) !== undefined,
  );
  if (agreeing.length === 0) throw usage("no open part has the public inputs of the input file");
  if (part === undefined) {
    throw usage("this home has the records of no open part; see `pyralog data commitments`");
  }
  const fixed = new Map([...taskOf(part), [proverSignal, [fromBigEndian(actor.bytes)]]]);
  const values = await withRecords(context, { signals, values: withFixed(given, fixed) });
  const proof = await proveWith(context, { local, values });
  warnOfRevealed(context, { signals, given, proof });
  return { ...proof, part };
}
