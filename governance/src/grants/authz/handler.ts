import { equalBytes } from "@pyralog/chain/base";
import { authz, emptyResponseWire, type Any } from "@pyralog/chain/codec";
import {
  announce,
  defineMessage,
  refusals,
  TxError,
  type BoundMessage,
  type Context,
  type MessageType,
} from "@pyralog/chain/execution";
import { timeFromWire, type Address } from "@pyralog/chain/types";
import { GrantTable, type GrantId } from "../grant-table.ts";
import {
  parseParties,
  parseParty,
  partiesToText,
  type GrantServices,
  type Parsing,
} from "../parties.ts";
import { authzRefusals } from "../refusals.ts";
import { checkExpiration, isExpired, requireMessageType, timeToText } from "../terms.ts";
import { parseAuthorization, type Authorization } from "./authorizations.ts";

export const grants: GrantTable = new GrantTable("authz");

type Id = Required<GrantId>;

interface Granting {
  readonly id: Id;
  readonly grant: authz.Grant;
  readonly authorization: Authorization;
}

/** A message of a `MsgExec`. */
interface Action {
  readonly signer: Address;
  readonly packed: Any;
  readonly message: BoundMessage;
}

/** With a grant of either type, the grantee could send every other type too. */
const escalating = new Set([authz.msgGrantWire, authz.msgExecWire].map(({ name }) => `/${name}`));

/** The gas for checking one byte of a stored authorization, whose addresses are parsed again. */
const gasPerByte = 10;

export function authzMessages(services: GrantServices): readonly MessageType[] {
  return [grantMessage(services), execMessage(services), revokeMessage(services)];
}

/** @throws TxError, CodecError */
export function parseGrant(wire: authz.GrantAuthorization, parsing: Parsing): Granting {
  const parties = parseParties(wire, parsing);
  const authorization = parseAuthorization(wire.authorization, parsing.addresses);
  const { typeUrl } = authorization;
  if (!requireMessageType(typeUrl, parsing.services).isNestable) {
    throw new TxError(refusals.INVALID_REQUEST, `${typeUrl} can stand in a transaction only`);
  }
  if (escalating.has(typeUrl)) {
    const detail = `a grant of ${typeUrl} would cover every message type; grant each type instead`;
    throw new TxError(refusals.INVALID_REQUEST, detail);
  }
  checkExpiration(wire.expiration, authzRefusals.INVALID_EXPIRATION);
  const grant = { authorization: wire.authorization, expiration: wire.expiration };
  return { id: { ...parties, typeUrl }, grant, authorization };
}

function grantMessage(services: GrantServices): MessageType {
  return defineMessage({
    module: "authz",
    wire: authz.msgGrantWire,
    response: emptyResponseWire("cosmos.authz.v1beta1.MsgGrantResponse"),
    parse: (wire, addresses) => parseGrant({ ...wire, ...wire.grant }, { addresses, services }),
    aminoName: "cosmos-sdk/MsgGrant",
    amino: ({ granter, grantee, grant }, { authorization }) => ({
      grant: { authorization: authorization.amino(), expiration: timeToText(grant.expiration) },
      grantee,
      granter,
    }),
    signers: ({ id }) => [id.granter],
    execute(context, { id, grant }) {
      const { store, block } = context;
      if (grant.expiration !== undefined && timeFromWire(grant.expiration) <= block.time) {
        throw new TxError(authzRefusals.INVALID_EXPIRATION);
      }
      services.accounts.ensure(store, id.grantee);
      grants.delete(store, id);
      grants.add(store, { id, grant });
      emit(context, { event: "EventGrant", id });
      return {};
    },
  });
}

function revokeMessage(services: GrantServices): MessageType {
  return defineMessage({
    module: "authz",
    wire: authz.msgRevokeWire,
    response: emptyResponseWire("cosmos.authz.v1beta1.MsgRevokeResponse"),
    parse(wire, addresses): Id {
      requireMessageType(wire.msgTypeUrl, services);
      return { ...parseParties(wire, { addresses, services }), typeUrl: wire.msgTypeUrl };
    },
    aminoName: "cosmos-sdk/MsgRevoke",
    amino: ({ granter, grantee, msgTypeUrl }) => ({ grantee, granter, msg_type_url: msgTypeUrl }),
    signers: ({ granter }) => [granter],
    execute(context, id) {
      revoke(context, id);
      return {};
    },
  });
}

function execMessage(services: GrantServices): MessageType {
  return defineMessage({
    module: "authz",
    wire: authz.msgExecWire,
    response: authz.msgExecResponseWire,
    // oxlint-disable-next-line max-params -- the shape is `defineMessage`'s
    parse(wire, addresses, bindNested) {
      // What does not decode, or is nested too deeply, is refused before any other fault.
      const actions = wire.msgs.map((packed) => actionOf(packed, bindNested(packed)));
      const grantee = parseParty(wire.grantee, { addresses, services, role: "grantee" });
      if (actions.length === 0) {
        throw new TxError(refusals.INVALID_REQUEST, "messages cannot be empty");
      }
      return { grantee, actions };
    },
    aminoName: "cosmos-sdk/MsgExec",
    amino({ grantee }, { actions }) {
      const msgs = actions.map(({ message, packed }) => message.amino(packed.value));
      return msgs.every((each) => each !== undefined) ? { grantee, msgs } : undefined;
    },
    signers: ({ grantee }) => [grantee],
    nested: ({ actions }) => actions.map(({ message }) => message),
    execute: (context, { grantee, actions }) => ({
      results: actions.map(({ signer: granter, packed, message }, index) => {
        if (!equalBytes(granter, grantee)) useGrant(context, { granter, grantee, ...packed });
        const mark = context.events.mark();
        announce(context, message);
        const result = message.execute(context);
        context.events.annotate(mark, { authz_msg_index: String(index) });
        return result;
      }),
    }),
  });
}

function actionOf(packed: Any, message: BoundMessage): Action {
  const [signer, ...others] = message.signers;
  if (signer === undefined || others.length > 0) throw new TxError(authzRefusals.NOT_ONE_SIGNER);
  return { signer, packed, message };
}

/** Charges the message to its grant. @throws TxError unless the grant covers it. */
function useGrant(context: Context, use: Id & Any): void {
  const { store, block, gas } = context;
  const grant = grants.get(store, use);
  if (grant === undefined) throw notFound(context, use);
  if (isExpired(grant.expiration, block.time)) {
    throw new TxError(authzRefusals.AUTHORIZATION_EXPIRED);
  }
  gas.consume(gasPerByte * grant.authorization.value.length, "authorization");
  const left = parseAuthorization(grant.authorization, block.addresses).accept(use.value);
  if (left === "spent") revoke(context, use);
  else if (left !== "unchanged") {
    grants.update(store, { id: use, grant: { ...grant, authorization: left } });
  }
}

function revoke(context: Context, id: Id): void {
  if (!grants.delete(context.store, id)) throw notFound(context, id);
  emit(context, { event: "EventRevoke", id });
}

function notFound({ block }: Context, id: Id): TxError {
  const { granter, grantee } = partiesToText(id, block.addresses);
  const detail = `${granter} has not granted ${id.typeUrl} to ${grantee}`;
  return new TxError(authzRefusals.NO_AUTHORIZATION, detail);
}

/** The values of the SDK's typed events are JSON. */
function emit(
  { events, block }: Context,
  { event, id }: { readonly event: string; readonly id: Id },
): void {
  const { granter, grantee } = partiesToText(id, block.addresses);
  events.emit(`cosmos.authz.v1beta1.${event}`, {
    grantee: `"${grantee}"`,
    granter: `"${granter}"`,
    msg_type_url: `"${id.typeUrl}"`,
  });
}
