/**
 * Users, roles, permissions and tokens, with etcd's semantics. Pure.
 */
export { nobody, type Identity } from "./access.ts";
export { Auth } from "./auth.ts";
export { checkLeaseKeys, checkTxnAccess, type KeyAccess } from "./request-access.ts";
export { issuedSecondOf, tokenLimits } from "./tokens.ts";
