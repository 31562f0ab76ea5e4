import { emptyResponseWire, feegrant, type authz } from "@pyralog/chain/codec";
import {
  defineMessage,
  refusals,
  TxError,
  type Context,
  type GrantedFee,
  type MessageType,
} from "@pyralog/chain/execution";
import { GrantTable } from "../grant-table.ts";
import { grantLimits } from "../limits.ts";
import {
  parseParties,
  partiesToText,
  type GrantServices,
  type Parsing,
  type Parties,
} from "../parties.ts";
import { feegrantRefusals } from "../refusals.ts";
import { isExpired, requireMessageType } from "../terms.ts";
import { parseAllowance, type Allowance } from "./allowances.ts";

export const allowances: GrantTable = new GrantTable("feegrant");

interface Granting {
  readonly id: Parties;
  readonly grant: authz.Grant;
  readonly allowance: Allowance;
}

const response = (name: string): ReturnType<typeof emptyResponseWire> =>
  emptyResponseWire(`cosmos.feegrant.v1beta1.${name}Response`);

export function feegrantMessages(services: GrantServices): readonly MessageType[] {
  return [grantMessage(services), revokeMessage(services), pruneMessage];
}

/** @throws TxError, CodecError */
export function parseGrant(wire: feegrant.Grant, parsing: Parsing): Granting {
  const id = parseParties(wire, parsing);
  const allowance = parseAllowance(wire.allowance);
  for (const typeUrl of allowance.allowedMessages) requireMessageType(typeUrl, parsing.services);
  const grant = { authorization: wire.allowance, expiration: allowance.expiration };
  return { id, grant, allowance };
}

function grantMessage(services: GrantServices): MessageType {
  return defineMessage({
    module: "feegrant",
    wire: feegrant.msgGrantWire,
    response: response("MsgGrantAllowance"),
    parse(wire, addresses) {
      const granting = parseGrant(wire, { addresses, services });
      if (granting.allowance.isPeriodUncovered !== true) return granting;
      const detail = "period spend limit has different currency than basic spend limit";
      throw new TxError(refusals.INVALID_COINS, detail);
    },
    aminoName: "cosmos-sdk/MsgGrantAllowance",
    amino: ({ granter, grantee }, { allowance }) => ({
      allowance: allowance.amino(),
      grantee,
      granter,
    }),
    signers: ({ id }) => [id.granter],
    execute(context, { id, grant }) {
      const { store, block } = context;
      const old = allowances.get(store, id);
      if (old !== undefined && !isExpired(old.expiration, block.time)) {
        const detail = "fee allowance already exists; revoke it first";
        throw new TxError(refusals.INVALID_REQUEST, detail);
      }
      if (isExpired(grant.expiration, block.time)) {
        throw new TxError(refusals.INVALID_REQUEST, "expiration is before current block time");
      }
      // The grantee needs an account number to sign, but no coins.
      services.accounts.ensure(store, id.grantee);
      if (old !== undefined) allowances.delete(store, id);
      allowances.add(store, { id, grant });
      context.events.emit("set_feegrant", partiesToText(id, block.addresses));
      return {};
    },
  });
}

function revokeMessage(services: GrantServices): MessageType {
  return defineMessage({
    module: "feegrant",
    wire: feegrant.msgRevokeWire,
    response: response("MsgRevokeAllowance"),
    parse: (wire, addresses) => parseParties(wire, { addresses, services }),
    aminoName: "cosmos-sdk/MsgRevokeAllowance",
    amino: ({ granter, grantee }) => ({ grantee, granter }),
    signers: ({ granter }) => [granter],
    execute(context, id) {
      revoke(context, id);
      return {};
    },
  });
}

const pruneMessage: MessageType = defineMessage({
  module: "feegrant",
  wire: feegrant.msgPruneWire,
  response: response("MsgPruneAllowances"),
  parse: ({ pruner }, addresses) => addresses.require(pruner, "pruner"),
  signers: (pruner) => [pruner],
  execute({ store, block, events }, pruner) {
    allowances.prune(store, { now: block.time, count: grantLimits.prunedPerMessage });
    events.emit("prune_feegrant", { pruner: block.addresses.text(pruner) });
    return {};
  },
});

function revoke({ store, block, events }: Context, id: Parties): void {
  if (!allowances.delete(store, id)) throw new TxError(feegrantRefusals.ALLOWANCE_NOT_FOUND);
  events.emit("revoke_feegrant", partiesToText(id, block.addresses));
}

/** Charges a fee to its allowance. The ante handler moves the coins. @throws TxError */
export function useFeeGrant(context: Context, use: GrantedFee): void {
  const { store, block, events } = context;
  const grant = allowances.get(store, use);
  if (grant === undefined) throw new TxError(feegrantRefusals.ALLOWANCE_NOT_FOUND);
  if (isExpired(grant.expiration, block.time)) {
    throw new TxError(feegrantRefusals.ALLOWANCE_EXPIRED);
  }
  const left = parseAllowance(grant.authorization).accept({ ...use, now: block.time });
  const parties = partiesToText(use, block.addresses);
  events.emit("use_feegrant", parties);
  if (left === "spent") {
    revoke(context, use);
    return;
  }
  allowances.update(store, { id: use, grant: { ...grant, authorization: left } });
  events.emit("update_feegrant", parties);
}
