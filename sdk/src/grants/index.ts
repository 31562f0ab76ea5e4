/** Delegated permissions: the modules `authz` and `feegrant`. */
export { openGrants, withAddresses, type Grants } from "./calls.ts";
export {
  allowanceMessage,
  grantMessages,
  revokeAllowanceMessage,
  revokeMessages,
  type AllowanceTerms,
  type GrantTerms,
  type Parties,
} from "./messages.ts";
export { fetchAllowances, fetchGrants, type Allowance, type Grant } from "./queries.ts";
