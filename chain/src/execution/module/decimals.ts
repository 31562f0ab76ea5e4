/** Decimals of 18 places, as the SDK's LegacyDec: in genesis with a point, on the wire without. */
import type { GenesisNode } from "../genesis/genesis-node.ts";
import { refusals, TxError } from "./refusals.ts";

export const decimalOne = 10n ** 18n;

const places = 18;
const pattern = /^(?<whole>[0-9]{1,60})(?:\.(?<part>[0-9]{1,18}))?$/;
/** Shares have no upper limit: each slash makes later delegations buy more of them. */
const genesisPattern = /^(?<whole>[0-9]+)(?:\.(?<part>[0-9]{1,18}))?$/;
const wirePattern = /^[0-9]{1,78}$/;

/** `0.1` to 10^17; otherwise the default, where nothing is written. */
export function decimalFromGenesis(node: GenesisNode, otherwise: bigint): bigint {
  if (node.isAbsent) return otherwise;
  const { whole, part = "" } = genesisPattern.exec(node.text())?.groups ?? {};
  if (whole === undefined) node.refuse('write a decimal such as "0.100000000000000000"');
  return BigInt(whole) * decimalOne + BigInt(part.padEnd(places, "0"));
}

/** `0.334`, as the newer services write decimals on the wire. @throws TxError `INVALID_REQUEST` */
export function decimalFromText(text: string, what: string): bigint {
  const { whole, part = "" } = pattern.exec(text)?.groups ?? {};
  if (whole !== undefined) return BigInt(whole) * decimalOne + BigInt(part.padEnd(places, "0"));
  throw new TxError(refusals.INVALID_REQUEST, `${what} is no decimal such as 0.5`);
}

/** @throws TxError `INVALID_REQUEST`: nothing that votes or pays is negative. */
export function decimalFromWire(text: string, what: string): bigint {
  if (wirePattern.test(text)) return BigInt(text);
  throw new TxError(refusals.INVALID_REQUEST, `${what} is no decimal of 18 places`);
}

/** What is on the wire with its point, as amino JSON and genesis have it. */
export function decimalToText(atomics: string): string {
  const digits = atomics.padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`;
}
