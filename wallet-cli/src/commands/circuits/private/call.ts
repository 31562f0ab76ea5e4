import { writeFileSync } from "node:fs";
import type { Any } from "@pyralog/chain/codec";
import { decryptState, type PlainState } from "@pyralog/circuits/private-state";
import { callWire, contextOf, type Instance } from "@pyralog/circuits/private-wires";
import { anyFromJson, jsonFromAny, knownType } from "@pyralog/sdk/words";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../../context.ts";
import { isObject } from "@pyralog/sdk/files";
import { act, actorOf, type Actor } from "../../tx/act.ts";
import { proveWith, requireLocal, type LocalCircuit } from "../circuit-folder.ts";
import { answerTx, fetchCircuit } from "../queries.ts";
import * as signals from "../signals.ts";
import { writing } from "../snarkjs-files.ts";
import * as party from "./party.ts";

interface Step {
  readonly actor: Actor;
  readonly instance: Instance;
  readonly local: LocalCircuit;
  readonly before: PlainState;
  readonly given: signals.Values;
}

const typeUrl = `/${callWire.name}`;
const shown = "your address, the instance, its encrypted state";

export async function callInstance(
  outer: Context,
  asked: Readonly<Record<"instance" | "input", string>> &
    Readonly<Record<"folder" | "output", string | undefined>>,
): Promise<void> {
  const context = new party.UnlockingContext(outer);
  const given = signals.readValues(asked.input);
  const actor = await actorOf(context);
  const instance = await party.fetchInstance(context, asked.instance);
  const before = await party.readState(context, { actor, instance });
  const registered = await fetchCircuit(context, instance.circuitId);
  const local = await requireLocal(context, { registered, folder: asked.folder });
  const names = party.fieldNamesOf(local.signals, before.fields.length);
  const { message, after } = await proveCall(context, { actor, instance, local, before, given });
  const state = signals.named(names, after.fields);
  const json = { id: String(instance.id), sequence: String(instance.sequence + 1n), state };
  const text = `State ${json.sequence}: ${signals.namedText(state)}`;
  const { output: file } = asked;
  if (file !== undefined && context.options.dryRun !== true) {
    writing(file, () =>
      writeFileSync(file, `${JSON.stringify(jsonFromAny(message, knownType), null, 2)}\n`),
    );
    const next = `Nothing was sent. To send it: pyralog private submit ${file}`;
    return context.output.answer({ json: { ...json, file }, text: `${text}\n${next}` });
  }
  const doing = [
    `calls private contract ${instance.id}`,
    `from ${signals.namedText(signals.named(names, before.fields))}`,
    `to ${signals.namedText(state)}`,
  ];
  const found = await act(context, {
    actor,
    messages: [message],
    doing,
    shown,
    isAnsweredLater: true,
  });
  if (found !== undefined) answerTx(context, { found, json, text });
}

/** The circuit computes the new state; the wallet learns it by decrypting the outputs. */
async function proveCall(
  context: Context,
  step: Step,
): Promise<{ readonly message: Any; readonly after: PlainState }> {
  const { actor, instance, local, before } = step;
  const nonce = party.randomField();
  const proved = await proveWith(context, { local, values: inputOf(step, nonce) });
  const [commitment = "", ...ciphertext] = proved.signals
    .slice(0, local.signals.outputs.length)
    .map(String);
  const state = { commitment, ciphertext };
  const after = decryptState(state, before.key);
  if (after?.nonce !== nonce) {
    const message = "nothing was sent: the circuit does not encrypt its state with PrivateState";
    throw new CommandError({ code: "PROOF_FAILED", message });
  }
  const { id: instanceId, sequence } = instance;
  const call = { caller: actor.address, instanceId, sequence, state, proof: proved.proof };
  return { message: { typeUrl, value: callWire.encode(call) }, after };
}

/** Arguments that the user leaves out are 0. */
function inputOf({ actor, instance, local, before, given }: Step, nonce: bigint): signals.Values {
  const { privateInputs } = local.signals;
  const fixed = new Map([
    ...signals.valuesOf(privateInputs, before.fields),
    ["key", [before.key]],
    ["oldNonce", [before.nonce]],
    ["newNonce", [nonce]],
    ["oldCommitment", [BigInt(instance.state.commitment)]],
    ["caller", [BigInt(instance.parties.indexOf(actor.address))]],
    ["context", [contextOf(instance, actor.chain.chainId)]],
  ]);
  const sizes = [...signals.sizesOf(privateInputs)].filter(([name]) => !fixed.has(name));
  const zeros = new Map(sizes.map(([name, length]) => [name, Array.from({ length }, () => 0n)]));
  const unknown = [...given.keys()].find((name) => !zeros.has(name));
  if (unknown === undefined) return new Map([...zeros, ...given, ...fixed]);
  const known = [...zeros.keys()].join(", ");
  throw usage(`the contract has no argument "${unknown.slice(0, 64)}"; it takes: ${known}`);
}

export async function submitCall(context: Context, file: string): Promise<void> {
  const json = signals.readJson(file);
  if (!isObject(json) || json["@type"] !== typeUrl) {
    throw usage(`${file} is not a call; \`pyralog private call --output FILE\` writes one`);
  }
  const message = anyFromJson({ json, known: knownType, path: "call" });
  const actor = await actorOf(context);
  const { caller } = callWire.decode(message.value);
  if (caller !== actor.address) throw usage(`the call is ${caller}'s; pass that key with --from`);
  await act(context, { actor, messages: [message], shown });
}
