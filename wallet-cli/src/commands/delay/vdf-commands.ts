import { createHash } from "node:crypto";
import { bigEndian } from "@pyralog/chain/base";
import { plain } from "@pyralog/sdk/text";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { isObject, parseJson, readInputFile } from "@pyralog/sdk/files";
import { squaringsFrom, squaringsMax, withProgress, type AmountWords } from "./amount.ts";
import { createGroup, elementBytes } from "./group.ts";
import { assertFree, writeWhole } from "./new-file.ts";
import { evaluate, isValid, rsa2048, type Evaluation } from "./vdf.ts";

const format = "pyralog.vdf.v1";
const fields = new Set(["format", "input", "squarings", "output", "proof", "randomness"]);

const hexOf = (value: bigint): string => value.toString(16).padStart(2 * elementBytes, "0");

function randomnessOf({ output }: Evaluation): string {
  return createHash("sha256").update(bigEndian(output, elementBytes)).digest("hex");
}

export async function evaluateVdf(
  context: Context,
  words: AmountWords & { readonly input: string; readonly file: string | undefined },
): Promise<void> {
  const { output } = context;
  const { input, file } = words;
  const group = createGroup(rsa2048, (text) => output.say(text));
  const squarings = squaringsFrom(words, group);
  if (file !== undefined) assertFree(file);
  if (isDryRun(context, `square ${squarings} times`)) return;
  const work = evaluate(group, { input, squarings });
  const result = await withProgress(work, { output, total: 2 * squarings });
  const numbers = { output: hexOf(result.output), proof: hexOf(result.proof) };
  const json = { format, input, squarings, ...numbers, randomness: randomnessOf(result) };
  const text = JSON.stringify(json, undefined, 2);
  if (file !== undefined) await writeWhole(file, [Buffer.from(`${text}\n`)]);
  output.answer({ json, text: file === undefined ? text : json.randomness });
}

export function verifyVdf({ output }: Context, file: string): Promise<void> {
  const json = parseJson(readInputFile(file), file);
  const evaluation = evaluationFrom(json);
  if (evaluation === undefined || !isObject(json)) {
    throw usage(`${file} is not what \`pyralog vdf eval\` writes`);
  }
  const { input, squarings } = evaluation;
  const randomness = randomnessOf(evaluation);
  const group = createGroup(rsa2048, () => undefined);
  if (json["randomness"] !== randomness || !isValid(group, evaluation)) {
    const message = `the proof in ${file} is false: this is not the output for its input`;
    throw new CommandError({ code: "PROOF_FAILED", message });
  }
  output.answer({
    json: { valid: true, input, squarings, randomness },
    text: `Valid: ${squarings} squarings of "${plain(input)}" give ${randomness}`,
  });
  return Promise.resolve();
}

function evaluationFrom(json: unknown): Evaluation | undefined {
  if (!isObject(json) || Object.keys(json).some((name) => !fields.has(name))) return undefined;
  const { input, squarings } = json;
  const [output, proof] = [json["output"], json["proof"]].map((text) =>
    typeof text === "string" && /^[0-9a-f]{512}$/.test(text) ? BigInt(`0x${text}`) : undefined,
  );
  const isCount = typeof squarings === "number" && Number.isInteger(squarings);
  if (!isCount || squarings < 1 || squarings > squaringsMax) return undefined;
  const isText = typeof input === "string" && input.isWellFormed();
  if (json["format"] !== format || !isText) return undefined;
  return output === undefined || proof === undefined
    ? undefined
    : { input, squarings, output, proof };
}
