/** Finds a validator or cluster. Names can be spoofed, so address-shaped text never matches one. */
import { bech32FromBytes } from "@pyralog/chain/crypto";
import type { Chain } from "#client";
import { addressFromText, hasAddressShape } from "#text";
import { usage, type CallContext } from "#context";

interface Named {
  readonly name: string;
  readonly operator: string;
}

interface Search<Entry extends Named> {
  readonly noun: "validator" | "cluster";
  /** An operator's address in any spelling, a name on the chain, or the name of a local key. */
  readonly text: string;
  readonly entries: readonly Entry[];
  readonly chain: Chain;
}

const listedMax = 16;

export function operatorAddress(bytes: Uint8Array, { prefix }: Chain): string {
  return bech32FromBytes({ prefix: `${prefix}valoper`, bytes });
}

/** @throws CommandError `USAGE` if none or several match; RenderError `ADDRESS_INVALID` */
export function findOperator<Entry extends Named>(
  context: CallContext,
  search: Search<Entry>,
): Entry {
  const { noun, text, entries } = search;
  const [only, ...others] = matchesOf(context, search);
  if (only === undefined) {
    const names = entries.map(({ name }) => name).slice(0, listedMax);
    const list = noun === "cluster" ? "cluster list" : "stake validators";
    throw usage(
      `there is no ${noun} ${text}; there are: ${names.toSorted().join(", ")} ` +
        `(see \`pyralog ${list}\`)`,
    );
  }
  if (others.length === 0) return only;
  const choices = [only, ...others]
    .slice(0, listedMax)
    .map(({ name, operator }) => (name === text ? operator : `${operator} (your key ${text})`));
  throw usage(
    `several ${noun}s are called ${text}; name one by its address: ${choices.join(", ")}`,
  );
}

function matchesOf<Entry extends Named>(
  { keystore }: CallContext,
  { text, entries, chain }: Search<Entry>,
): readonly Entry[] {
  if (hasAddressShape(text)) {
    const prefix = /valoper1/i.test(text) ? `${chain.prefix}valoper` : chain.prefix;
    const address = operatorAddress(addressFromText(text.trim(), prefix), chain);
    return entries.filter(({ operator }) => operator === address);
  }
  const own = keystore.has(text) ? operatorAddress(keystore.show(text).address, chain) : undefined;
  return entries.filter(({ name, operator }) => name === text || operator === own);
}
