/** Field tables of the supported Cosmos SDK 0.50 messages. Their modules validate the values. */
export * from "./auth.ts";
export * from "./bank.ts";
export * from "./base.ts";
export * from "./consensus.ts";
export * from "./crypto.ts";
export * from "./node-service.ts";
export * from "./params.ts";
export * from "./staking.ts";
export * from "./tx.ts";
export * from "./tx-service.ts";
export * from "./gov.ts";
export * as authz from "./authz.ts";
export * as feegrant from "./feegrant.ts";
