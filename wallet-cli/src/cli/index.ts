/** The command line: which words there are, and which command each of them calls. */
export { defineContract } from "./contract.ts";
export { defineData } from "./data.ts";
export { defineCluster, defineGov } from "./gov.ts";
export { defineCeremony, defineProver } from "./proving.ts";
export { defineProof } from "./proof.ts";
export { defineRollup } from "./rollup.ts";
export { run, textOf } from "./run.ts";
export { defineShield } from "./shield.ts";
export { defineStake, defineValidator } from "./stake.ts";
export { defineShard } from "./shard.ts";
export { defineReplica } from "./replica.ts";
export { definePrivate } from "./private.ts";
export { defineStorage } from "./storage.ts";
export { defineActors } from "./actors.ts";
export { defineTimelock, defineVdf } from "./delay.ts";
export { defineSql } from "./sql.ts";
