import { addressFromText } from "@pyralog/sdk/text";
import { chain } from "./head.ts";

/** An account's or a validator operator's address, in bech32 or hex. @throws RenderError */
export function parseAddress(text: string): Uint8Array {
  const { prefix } = chain();
  const isOperator = text.toLowerCase().startsWith(`${prefix}valoper1`);
  return addressFromText(text, isOperator ? `${prefix}valoper` : prefix);
}
