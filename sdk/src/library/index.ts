/** For the explorer, which has an `Rpc` of its own. Programs import the files beside this one. */
export { openShielded } from "./shielded.ts";
export type { ShieldedAccount } from "./types.ts";
