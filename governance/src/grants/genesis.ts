/** Grants in genesis: a list in protobuf's JSON, as the SDK writes it. */
import { ChainError, type Work } from "@pyralog/chain/base";
import { authz, feegrant, type Any, type Message } from "@pyralog/chain/codec";
import {
  exportList,
  type GenesisContext,
  type GenesisNode,
  type QueryContext,
} from "@pyralog/chain/execution";
import { isObject, jsonFromAny, messageFromJson, type Known } from "@pyralog/chain/proto-json";
import type { Json } from "@pyralog/chain/types";
import { listedFrom, type GrantId, type GrantTable, type Listed } from "./grant-table.ts";
import type { GrantServices } from "./parties.ts";

const types: readonly Message<object>[] = [
  ...authz.authorizationWires,
  ...feegrant.allowanceWires,
  authz.grantAuthorizationWire,
  feegrant.grantWire,
];
const known: Known = (typeUrl) => types.find(({ name }) => typeUrl === `/${name}`);

interface Import<Wire> {
  readonly list: GenesisNode;
  readonly table: GrantTable;
  readonly services: GrantServices;
  readonly wire: Message<Wire> & Message<object>;
  /** The stateless checks of the message that makes such a grant. */
  readonly parse: (wire: Wire) => { readonly id: GrantId; readonly grant: authz.Grant };
}

/** An expired grant is imported too, and deleted by the first block. */
export function importGrants<Wire>({ store }: GenesisContext, source: Import<Wire>): void {
  for (const node of source.list.items()) {
    const entry = parseEntry(node, source);
    if (source.table.get(store, entry.id) !== undefined) node.refuse("write each grant once");
    source.services.accounts.ensure(store, entry.id.grantee);
    source.table.add(store, entry);
  }
}

function parseEntry<Wire>(
  node: GenesisNode,
  { wire, parse }: Import<Wire>,
): ReturnType<Import<Wire>["parse"]> {
  try {
    const fields = messageFromJson(wire, { json: node.json, known, path: "grant" });
    const untyped: Message<object> = wire;
    return parse(wire.decode(untyped.encode(fields)));
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    return node.refuse(`write a valid grant (${error.message})`);
  }
}

export function exportGrants(
  { store }: QueryContext,
  { table, packed }: { readonly table: GrantTable; readonly packed: (listed: Listed) => Any },
): Work<readonly Json[]> {
  return exportList(store, {
    prefix: table.prefix,
    take(id, value) {
      const json = jsonFromAny(packed(listedFrom(id, value)), known);
      const fields = Object.entries<Json>(isObject(json) ? json : {});
      return Object.fromEntries(fields.filter(([name]) => name !== "@type"));
    },
  });
}
