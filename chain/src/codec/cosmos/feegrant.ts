/** proto/cosmos/feegrant/v1beta1. */
import { durationWire, timestampWire } from "../comet-types.ts";
import {
  embedded,
  message,
  optional,
  repeated,
  string,
  strings,
  type MessageValue,
} from "../wire/index.ts";
import { anyWire, coinWire, pageRequestWire, pageResponseWire } from "./base.ts";

const name = (type: string): string => `cosmos.feegrant.v1beta1.${type}`;

export const basicWire = message(name("BasicAllowance"), {
  spendLimit: repeated(1, coinWire),
  expiration: optional(2, timestampWire),
});
export type BasicAllowance = MessageValue<typeof basicWire>;

export const periodicWire = message(name("PeriodicAllowance"), {
  basic: embedded(1, basicWire),
  period: embedded(2, durationWire),
  periodSpendLimit: repeated(3, coinWire),
  periodCanSpend: repeated(4, coinWire),
  periodReset: embedded(5, timestampWire),
});
export type PeriodicAllowance = MessageValue<typeof periodicWire>;

export const allowedMsgWire = message(name("AllowedMsgAllowance"), {
  allowance: embedded(1, anyWire),
  allowedMessages: strings(2),
});

export const allowanceWires = [basicWire, periodicWire, allowedMsgWire] as const;

const parties = { granter: string(1), grantee: string(2) };
const granted = { ...parties, allowance: embedded(3, anyWire) };

export const grantWire = message(name("Grant"), granted);
export type Grant = MessageValue<typeof grantWire>;

export const msgGrantWire = message(name("MsgGrantAllowance"), granted);
export const msgRevokeWire = message(name("MsgRevokeAllowance"), parties);
export const msgPruneWire = message(name("MsgPruneAllowances"), { pruner: string(1) });

const pagination = optional(2, pageRequestWire);
const listed = { allowances: repeated(1, grantWire), pagination: optional(2, pageResponseWire) };

export const queryWires = {
  Allowance: {
    request: message(name("QueryAllowanceRequest"), parties),
    response: message(name("QueryAllowanceResponse"), { allowance: embedded(1, grantWire) }),
  },
  Allowances: {
    request: message(name("QueryAllowancesRequest"), { grantee: string(1), pagination }),
    response: message(name("QueryAllowancesResponse"), listed),
  },
  AllowancesByGranter: {
    request: message(name("QueryAllowancesByGranterRequest"), { granter: string(1), pagination }),
    response: message(name("QueryAllowancesByGranterResponse"), listed),
  },
};
