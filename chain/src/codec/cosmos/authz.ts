/** proto/cosmos/authz/v1beta1, with the authorizations of bank and staking. */
import { timestampWire } from "../comet-types.ts";
import {
  byteStrings,
  embedded,
  enumerationOf,
  message,
  optional,
  repeated,
  string,
  strings,
  type MessageValue,
} from "../wire/index.ts";
import { anyWire, coinWire, pageRequestWire, pageResponseWire } from "./base.ts";

const name = (type: string): string => `cosmos.authz.v1beta1.${type}`;

export const genericWire = message(name("GenericAuthorization"), { msg: string(1) });

export const sendWire = message("cosmos.bank.v1beta1.SendAuthorization", {
  spendLimit: repeated(1, coinWire),
  allowList: strings(2),
});

export const stakeAction = {
  unspecified: 0,
  delegate: 1,
  undelegate: 2,
  redelegate: 3,
  cancelUnbondingDelegation: 4,
} as const;

/** The message type that each `stakeAction` authorizes. */
export const stakeMessages: ReadonlyMap<number, string> = new Map([
  [stakeAction.delegate, "/cosmos.staking.v1beta1.MsgDelegate"],
  [stakeAction.undelegate, "/cosmos.staking.v1beta1.MsgUndelegate"],
  [stakeAction.redelegate, "/cosmos.staking.v1beta1.MsgBeginRedelegate"],
  [stakeAction.cancelUnbondingDelegation, "/cosmos.staking.v1beta1.MsgCancelUnbondingDelegation"],
]);

const validatorsWire = message("cosmos.staking.v1beta1.StakeAuthorization.Validators", {
  address: strings(1),
});

export const stakeWire = message("cosmos.staking.v1beta1.StakeAuthorization", {
  maxTokens: optional(1, coinWire),
  allowList: optional(2, validatorsWire),
  denyList: optional(3, validatorsWire),
  authorizationType: enumerationOf("cosmos.staking.v1beta1.AuthorizationType", stakeAction)(4),
});

export const authorizationWires = [genericWire, sendWire, stakeWire] as const;

export const grantWire = message(name("Grant"), {
  authorization: embedded(1, anyWire),
  expiration: optional(2, timestampWire),
});
export type Grant = MessageValue<typeof grantWire>;

const parties = { granter: string(1), grantee: string(2) };

export const grantAuthorizationWire = message(name("GrantAuthorization"), {
  ...parties,
  authorization: embedded(3, anyWire),
  expiration: optional(4, timestampWire),
});
export type GrantAuthorization = MessageValue<typeof grantAuthorizationWire>;

export const msgGrantWire = message(name("MsgGrant"), {
  ...parties,
  grant: embedded(3, grantWire),
});
export const msgRevokeWire = message(name("MsgRevoke"), { ...parties, msgTypeUrl: string(3) });
export const msgExecWire = message(name("MsgExec"), {
  grantee: string(1),
  msgs: repeated(2, anyWire),
});
export const msgExecResponseWire = message(name("MsgExecResponse"), { results: byteStrings(1) });

const pagination = optional(2, pageRequestWire);
const page = { pagination: optional(2, pageResponseWire) };
const listed = { grants: repeated(1, grantAuthorizationWire), ...page };

export const queryWires = {
  Grants: {
    request: message(name("QueryGrantsRequest"), {
      ...parties,
      msgTypeUrl: string(3),
      pagination: optional(4, pageRequestWire),
    }),
    response: message(name("QueryGrantsResponse"), { grants: repeated(1, grantWire), ...page }),
  },
  GranterGrants: {
    request: message(name("QueryGranterGrantsRequest"), { granter: string(1), pagination }),
    response: message(name("QueryGranterGrantsResponse"), listed),
  },
  GranteeGrants: {
    request: message(name("QueryGranteeGrantsRequest"), { grantee: string(1), pagination }),
    response: message(name("QueryGranteeGrantsResponse"), listed),
  },
};
