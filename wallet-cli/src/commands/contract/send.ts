/** `pyralog contract deploy` and `send`: sends an Ethereum transaction and reports its result. */
import type { Interface, ParamType } from "ethers";
import { bytesFromHex, concatBytes, emptyBytes, hexFromBytes } from "@pyralog/chain/base";
import type { JsonObject } from "@pyralog/chain/types";
import { ethereumResultWire, type EthereumLog } from "@pyralog/contracts/wires";
import type { Chain, FoundTx } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import {
  hexText,
  jsonFromValue,
  namedText,
  textFromValue,
  valuesFromTexts,
} from "@pyralog/sdk/contracts";
import { bothFromAmount, hexFromAddress, plain } from "@pyralog/sdk/text";
import { partyText } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { actorOf } from "../tx/act.ts";
import { answerFromFound, lineFromFound } from "../tx/tx-answer.ts";
import { abiFromFile, artifactFromFile } from "./artifact.ts";
import { encodeCall, type Asked } from "./call.ts";
import { functionCalled } from "./function.ts";
import { submitEthereum, valueFrom } from "./submit-ethereum.ts";

interface Paying {
  /** Coins sent with the call, such as `1.5pyr`. */
  readonly value: string | undefined;
}

export async function sendToContract(context: Context, asked: Asked & Paying): Promise<void> {
  const spoken = await functionCalled(asked.called, asked.abi);
  const { abi, fragment, isWhole } = spoken;
  const { name } = fragment;
  if (fragment.constant) throw usage(`${name} changes nothing: use \`pyralog contract call\``);
  if (isWhole) assertTakes(fragment.payable, { value: asked.value, name });
  const actor = await actorOf(context);
  const { chain } = actor;
  const value = valueFrom(asked.value, chain);
  const { prefix } = chain;
  const { data, contract, values } = await encodeCall(context, { ...asked, spoken, prefix });
  const found = await submitEthereum(context, {
    actor,
    call: { from: actor.bytes, to: contract.address, data, value },
    spoken: abi,
    doing: [
      `calls ${name} of ${partyText(context, { party: contract, prefix })}`,
      ...argumentLines(fragment.inputs, values),
      ...paidLines(value, chain),
    ],
  });
  if (found !== undefined) answerDone(context, { found, abi });
}

export async function deployContract(
  context: Context,
  asked: Paying & {
    readonly file: string;
    readonly texts: readonly string[];
    readonly abi: string | undefined;
  },
): Promise<void> {
  const { name, bytecode, abi: own } = await artifactFromFile(asked.file);
  const abi = asked.abi === undefined ? own : await abiFromFile(asked.abi);
  if (abi !== undefined) assertTakes(abi.deploy.payable, { value: asked.value, name });
  const actor = await actorOf(context);
  const { chain } = actor;
  const value = valueFrom(asked.value, chain);
  const spell = (text: string): string => hexFromAddress(context.party(text, chain.prefix).address);
  if (abi === undefined && asked.texts.length > 0) {
    throw usage(`${asked.file} does not say what ${name} takes; name its ABI with --abi`);
  }
  const inputs = abi?.deploy.inputs ?? [];
  const values = valuesFromTexts(inputs, { texts: asked.texts, spell, of: name });
  const given = abi === undefined ? emptyBytes : bytesFromHex(abi.encodeDeploy(values).slice(2));
  const found = await submitEthereum(context, {
    actor,
    call: { from: actor.bytes, to: emptyBytes, data: concatBytes([bytecode, given]), value },
    spoken: abi,
    doing: [
      `deploys ${name}, ${bytecode.length} bytes`,
      ...argumentLines(inputs, values),
      ...paidLines(value, chain),
    ],
  });
  if (found !== undefined) answerDone(context, { found, abi });
}

function assertTakes(
  isPayable: boolean,
  { value, name }: { readonly value: string | undefined; readonly name: string },
): void {
  if (value !== undefined && !isPayable) throw usage(`${name} takes no coins: leave --value out`);
}

function argumentLines(types: readonly ParamType[], values: readonly unknown[]): readonly string[] {
  return types.map((type, index) => {
    const name = type.name === "" ? type.type : type.name;
    return plain(`  ${name} = ${textFromValue(type, values[index])}`);
  });
}

function paidLines(amount: bigint, { denominations }: Chain): readonly string[] {
  const denom = denominations[0]?.base ?? "apyr";
  return amount === 0n ? [] : [`and pays it ${bothFromAmount({ denom, amount }, denominations)}`];
}

function answerDone(
  context: Context,
  done: { readonly found: FoundTx; readonly abi: Interface | undefined },
): void {
  const { found, abi } = done;
  const { hash, contract, logs } = ethereumResultWire.decode(found.data);
  const made = contract.length === 0 ? undefined : hexFromAddress(contract);
  const told = logs.map((log) => eventOf(log, abi));
  context.output.answer({
    json: {
      ...answerFromFound(found),
      ethereumHash: `0x${hexFromBytes(hash)}`,
      contract: made ?? null,
      events: told.map(({ json }) => json),
    },
    text: [
      lineFromFound(found),
      ...(made === undefined ? [] : [`contract  ${made}`]),
      ...told.map(({ text }) => text),
    ].join("\n"),
  });
}

interface Told {
  readonly json: JsonObject;
  readonly text: string;
}

function eventOf(log: EthereumLog, abi: Interface | undefined): Told {
  const contract = hexFromAddress(log.address);
  const [topics, data] = [log.topics.map(hexText), hexText(log.data)];
  const raw = { contract, topics, data };
  const unnamed = {
    json: { ...raw, event: null },
    text: `event ${topics[0] ?? ""} of ${contract}`,
  };
  try {
    const named = abi?.parseLog({ topics, data }) ?? undefined;
    if (named === undefined) return unnamed;
    const { fragment, args, name: event } = named;
    const values = fragment.inputs.map((type, index) => jsonFromValue(type, args[index]));
    return { json: { ...raw, event, arguments: values }, text: namedText(fragment, args) };
  } catch (cause) {
    // Another contract's event may have the same name and a different layout.
    if (!(cause instanceof Error)) throw cause;
    return unnamed;
  }
}
