/** For the explorer, which has an `Rpc` of its own. Programs import the files beside this one. */
export { createClient } from "./create-client.ts";
export { accountFromPhrase, accountFromSecretKey, createPhrase } from "./keys.ts";
export type { Client, RollupAccount, ShieldedAccount } from "./types.ts";
