import { existsSync, readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { proverSignal } from "@pyralog/circuits/compute-wires";
import { fieldCountOf } from "@pyralog/circuits/private-wires";
import { keyIdOf } from "@pyralog/circuits/verification-key";
import { attributeIn, coinOf } from "@pyralog/sdk/actions";
import { openFolder } from "@pyralog/sdk/circuit-files";
import {
  canonicalKey,
  checkedKey,
  fetchCircuits,
  fetchRegisterFee,
  registerAction,
} from "@pyralog/sdk/circuits";
import { usage } from "@pyralog/sdk/context";
import { assertHolds } from "@pyralog/sdk/tx";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { checkKeyPair, isFolder, keep, saveFolder, setUp } from "./circuit-folder.ts";
import { noteOutputs } from "./front-running.ts";
import { readJson } from "./input-files.ts";
import { answerTx } from "./queries.ts";

type Registration = Readonly<Record<"name" | "url" | "outputs" | "inputs", string | undefined>> & {
  /** A `.circom` file, a circuit's folder, or a verification key. */
  readonly source: string;
};

interface Layout {
  readonly outputs: readonly string[];
  readonly inputs: readonly string[];
}

export async function setUpCircuit(
  context: Context,
  { file, folder }: { readonly file: string; readonly folder: string },
): Promise<void> {
  if (context.options.dryRun === true) throw usage("this command has no dry run; omit --dry-run");
  if (existsSync(folder) && !(isFolder(folder) && readdirSync(folder).length === 0)) {
    throw usage(`${folder} exists, and may hold keys that are in use; name a new folder`);
  }
  const local = await setUp(context, file);
  saveFolder(local, folder);
  const { outputs, publicInputs: inputs, constraints } = local.signals;
  const keyId = keyIdOf(canonicalKey(local.keyJson));
  noteOutputs(context, { outputs, inputs });
  context.output.answer({
    json: { folder, keyId, constraints, outputs, inputs },
    text:
      `Wrote ${folder}: ${constraints} constraints, outputs [${outputs.join(", ")}], ` +
      `public inputs [${inputs.join(", ")}].\nNext: pyralog proof register ${folder} --from KEY`,
  });
}

export async function registerCircuit(context: Context, asked: Registration): Promise<void> {
  const actor = await actorOf(context);
  const { chain } = actor;
  const fee = await fetchRegisterFee(context.rpc);
  const spent = [coinOf(fee, chain)];
  await assertHolds(context, { from: context.keystore.show(actor.name), chain, spent });
  const { keyJson, folder, ...layout } = await readSource(context, asked);
  if (!layout.inputs.includes(proverSignal) && fieldCountOf(layout) === undefined) {
    context.output.say(
      `warning: without a public input named ${proverSignal}, this circuit cannot take requests; ` +
        `add \`signal input ${proverSignal};\` and list it as public in \`component main\``,
    );
  }
  noteOutputs(context, layout);
  const { name = nameFrom(asked.source), url = "" } = asked;
  const circuit = { name, verificationKey: canonicalKey(keyJson), ...layout, url };
  const action = registerAction(actor, { circuit, fee });
  const found = await act(context, { actor, ...action, isAnsweredLater: true });
  if (found === undefined) return;
  const id = attributeIn(found, "circuit_id");
  const kept = folder === null ? "" : ` Other provers need a copy of ${folder}`;
  const json = { id, name, keyId: keyIdOf(circuit.verificationKey), ...layout, folder };
  answerTx(context, { found, json, text: `Registered circuit ${id}.${kept}` });
}

async function readSource(
  context: Context,
  asked: Registration,
): Promise<Layout & { readonly keyJson: unknown; readonly folder: string | null }> {
  const { source } = asked;
  if (!isFolder(source) && !source.endsWith(".circom")) {
    const keyJson = readJson(source);
    const count = checkedKey(keyJson, source).ic.length - 1;
    return { keyJson, folder: null, ...layoutFrom(asked, count) };
  }
  if ((asked.outputs ?? asked.inputs) !== undefined) {
    throw usage("--outputs and --inputs are for a verification key; sources name their signals");
  }
  const local = await (isFolder(source) ? openFolder : setUp)(context, source);
  const { keyJson, signals } = local;
  checkedKey(keyJson, source);
  if (isFolder(source)) await checkKeyPair(local);
  const folder = keep(context, local);
  return { keyJson, folder, outputs: signals.outputs, inputs: signals.publicInputs };
}

/** A bare key has no signal names. The default is one output, then inputs, with `prover` last. */
function layoutFrom(asked: Registration, count: number): Layout {
  const inputs = asked.inputs === undefined ? undefined : namesFrom(asked.inputs, "in");
  const outputs =
    asked.outputs === undefined
      ? numbered("out", count - (inputs?.length ?? count - 1))
      : namesFrom(asked.outputs, "out");
  const rest = count - outputs.length;
  const layout = {
    outputs,
    inputs: inputs ?? (rest > 0 ? [...numbered("in", rest - 1), proverSignal] : []),
  };
  if (layout.inputs.length === rest) return layout;
  throw usage(`the key has ${count} public signals; --outputs and --inputs must name each once`);
}

function namesFrom(text: string, stem: string): readonly string[] {
  if (/^\d{1,2}$/.test(text)) return numbered(stem, Number(text));
  return text.split(",").flatMap((name) => (name.trim() === "" ? [] : name.trim()));
}

function numbered(stem: string, length: number): readonly string[] {
  return length === 1 ? [stem] : Array.from({ length }, (_, at) => `${stem}[${at}]`);
}

function nameFrom(source: string): string {
  const stem = basename(resolve(source)).replace(/\.(?:circom|json)$/, "");
  return stem === "" ? "circuit" : stem.replaceAll(/[^\w.-]/g, "_").slice(0, 64);
}

export async function listCircuits(context: Context): Promise<void> {
  const all = await fetchCircuits(context.rpc);
  const circuits = all.map(({ id, owner, keyId, circuit: { name, outputs, inputs, url } }) => {
    return { id: String(id), name, owner, keyId, outputs, inputs, url };
  });
  const rows = circuits.map(({ id, name, owner, outputs, inputs }) => {
    return [id, name, owner, outputs.join(","), inputs.join(",")];
  });
  const head = ["id", "name", "owner", "outputs", "public inputs"];
  const text = rows.length === 0 ? "No circuit is registered." : tableFromRows(head, rows);
  context.output.answer({ json: { circuits }, text });
}
