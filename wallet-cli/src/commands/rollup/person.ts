/** The user of a rollup, from the keystore. */
import { FollowedRollup, type RollupPerson } from "@pyralog/sdk/rollup";
import type { Context } from "../context.ts";

/** Asks for the password, once for the whole command. */
export async function rollupPerson(context: Context): Promise<RollupPerson> {
  const chain = await context.chain();
  const key = context.keystore.show(context.fromName());
  context.assertUsable(key.name, chain);
  const rollup = await FollowedRollup.open(context);
  const { secretKey } = await context.unlock(key.name);
  return { chain, key, secretKey, rollup };
}
