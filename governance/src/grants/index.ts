/**
 * Delegated permissions, following the Cosmos SDK 0.50: x/authz lets one account send messages for
 * another, and x/feegrant lets it spend another's coins on fees. Both keep a `GrantTable`.
 */
export { createAuthzModule } from "./authz/module.ts";
export { createFeegrantModule } from "./feegrant/module.ts";
export { grantLimits } from "./limits.ts";
export type { GrantServices } from "./parties.ts";
