/** `pyralog contract call`: a read-only contract call. */
import { bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import type { Json } from "@pyralog/chain/types";
import type { ContractCall } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import {
  assertContract,
  jsonFromValue,
  readContract,
  textFromValue,
  valuesFromTexts,
} from "@pyralog/sdk/contracts";
import { hexFromAddress, type Result } from "@pyralog/sdk/text";
import type { Context, Party } from "../context.ts";
import { functionCalled, type Spoken } from "./function.ts";

export interface Asked {
  /** An address, or a key's name. */
  readonly contract: string;
  /** A name or a signature. */
  readonly called: string;
  readonly texts: readonly string[];
  readonly abi: string | undefined;
}

export async function askContract(context: Context, asked: Asked): Promise<void> {
  const spoken = await functionCalled(asked.called, asked.abi);
  const { prefix } = await context.chain();
  const { data, contract } = await encodeCall(context, { ...asked, spoken, prefix });
  const call: ContractCall = { from: askerOf(context), to: contract.address, data, value: 0n };
  const returned = await readContract(context.rpc, { call, spoken: spoken.abi });
  context.output.answer(resultFrom(returned, spoken));
}

/** @throws CommandError `USAGE`, `CONTRACT_UNKNOWN` */
export async function encodeCall(
  context: Context,
  asked: Asked & { readonly spoken: Spoken; readonly prefix: string },
): Promise<{ readonly contract: Party; readonly data: Uint8Array; readonly values: unknown[] }> {
  const { texts, prefix, spoken } = asked;
  const { abi, fragment } = spoken;
  const contract = context.party(asked.contract, prefix);
  const spell = (text: string): string => hexFromAddress(context.party(text, prefix).address);
  const of = fragment.format("sighash");
  const values = [...valuesFromTexts(fragment.inputs, { texts, spell, of })];
  await assertContract(context.rpc, contract.address);
  const data = bytesFromHex(abi.encodeFunctionData(fragment, values).slice(2));
  return { contract, data, values };
}

/** The default signer, if known, since a call's result may depend on the caller. */
function askerOf(context: Context): Uint8Array {
  const { options, settings, keystore } = context;
  const name = options.from ?? settings.from;
  return name === undefined ? new Uint8Array(0) : keystore.show(context.keyName(name)).address;
}

function resultFrom(returned: Uint8Array, { abi, fragment }: Spoken): Result {
  const raw = `0x${hexFromBytes(returned)}`;
  const { outputs } = fragment;
  if (outputs.length === 0) return { json: { returned: [], data: raw }, text: raw };
  try {
    const values = abi.decodeFunctionResult(fragment, returned);
    const json: Json = outputs.map((type, index) => jsonFromValue(type, values[index]));
    const lines = outputs.map((type, index) => {
      const name = outputs.length === 1 || type.name === "" ? "" : `${type.name} = `;
      return `${name}${textFromValue(type, values[index])}`;
    });
    return { json: { returned: json, data: raw }, text: lines.join("\n") };
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const signature = fragment.format("minimal");
    throw usage(`the answer ${raw.slice(0, 80)} does not fit ${signature}; look at its types`);
  }
}
