import { writeFileSync } from "node:fs";
import { callWire } from "@pyralog/circuits/private-wires";
import { provingOf } from "@pyralog/sdk/circuit-files";
import { fetchCircuit, named } from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import { isObject } from "@pyralog/sdk/files";
import { fetchInstance, fieldNamesOf, proveCall, readState } from "@pyralog/sdk/private-contracts";
import { anyFromJson, jsonFromAny, knownType } from "@pyralog/sdk/words";
import type { Context } from "../../context.ts";
import { act, actorOf, userOf } from "../../tx/act.ts";
import { requireLocal } from "../circuit-folder.ts";
import { namedText, readJson, readValues } from "../input-files.ts";
import { answerTx, idFrom } from "../queries.ts";
import { writing } from "../snarkjs-files.ts";
import { UnlockingContext } from "./unlocking-context.ts";

const typeUrl = `/${callWire.name}`;
const shown = "your address, the instance, its encrypted state";

export async function callInstance(
  outer: Context,
  asked: Readonly<Record<"instance" | "input", string>> &
    Readonly<Record<"folder" | "output", string | undefined>>,
): Promise<void> {
  const context = new UnlockingContext(outer);
  const given = readValues(asked.input);
  const actor = await userOf(context);
  const instance = await fetchInstance(context.rpc, idFrom(asked.instance, "an instance"));
  const before = await readState(actor, instance);
  const registered = await fetchCircuit(context.rpc, instance.circuitId);
  const local = await requireLocal(context, { registered, folder: asked.folder });
  const names = fieldNamesOf(local.signals.privateInputs, before.fields.length);
  const circuit = provingOf(context, local);
  const { message, after } = await proveCall({ actor, instance, circuit, before, given });
  const state = named(names, after.fields);
  const json = { id: String(instance.id), sequence: String(instance.sequence + 1n), state };
  const text = `State ${json.sequence}: ${namedText(state)}`;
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
    `from ${namedText(named(names, before.fields))}`,
    `to ${namedText(state)}`,
  ];
  const found = await actor.send({ messages: [message], spent: [], doing, shown });
  if (found !== undefined) answerTx(context, { found, json, text });
}

export async function submitCall(context: Context, file: string): Promise<void> {
  const json = readJson(file);
  if (!isObject(json) || json["@type"] !== typeUrl) {
    throw usage(`${file} is not a call; \`pyralog private call --output FILE\` writes one`);
  }
  const message = anyFromJson({ json, known: knownType, path: "call" });
  const actor = await actorOf(context);
  const { caller } = callWire.decode(message.value);
  if (caller !== actor.address) throw usage(`the call is ${caller}'s; pass that key with --from`);
  await act(context, { actor, messages: [message], shown });
}
