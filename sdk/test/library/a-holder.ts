import type { JsonObject } from "@pyralog/chain/types";
import { createClient } from "../../src/library/create-client.ts";
import { accountFromPhrase, createPhrase } from "../../src/library/keys.ts";
import { WholeChain } from "../client/a-whole-chain.ts";

/** A client of the whole application. `op` runs the validator c0; each account has 1,000 PYR. */
export async function aHolder(sections: JsonObject = {}) {
  const phrase = createPhrase();
  const at = (index: number) => accountFromPhrase(phrase, index);
  const [op, other, alice, bob, poor] = await Promise.all([at(0), at(1), at(2), at(3), at(4)]);
  const addresses = [op, other, alice, bob].map(({ address }) => address);
  const chain = new WholeChain(addresses, sections);
  return { chain, client: await createClient(chain), op, alice, bob, poor };
}

export type Holder = Awaited<ReturnType<typeof aHolder>>;
