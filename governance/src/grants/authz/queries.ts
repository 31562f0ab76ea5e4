import type { Work } from "@pyralog/chain/base";
import { authz, type MessageValue } from "@pyralog/chain/codec";
import {
  defineWalkingQuery,
  QueryError,
  type Page,
  type QueryContext,
  type QueryMethod,
} from "@pyralog/chain/execution";
import type { Listed } from "../grant-table.ts";
import { partiesToText, queriedAddress } from "../parties.ts";
import { grants } from "./handler.ts";

const path = (method: string): string => `/cosmos.authz.v1beta1.Query/${method}`;

export const authzQueries: readonly QueryMethod[] = [
  defineWalkingQuery({
    path: path("Grants"),
    wires: authz.queryWires.Grants,
    *answer(context, { msgTypeUrl: typeUrl, pagination: request, ...parties }) {
      const { store } = context;
      const granter = queriedAddress(context, parties.granter);
      const grantee = queriedAddress(context, parties.grantee);
      if (typeUrl === "") {
        const page = yield* grants.pageOfGranter([granter, grantee], { store, request });
        return { grants: page.items.map(({ grant }) => grant), pagination: page.pagination };
      }
      const grant = grants.get(store, { granter, grantee, typeUrl });
      if (grant !== undefined) return { grants: [grant], pagination: undefined };
      throw new QueryError("NotFound", `authorization not found for ${typeUrl.slice(0, 128)} type`);
    },
  }),
  defineWalkingQuery({
    path: path("GranterGrants"),
    wires: authz.queryWires.GranterGrants,
    answer(context, { granter, pagination: request }) {
      const listing = { store: context.store, request };
      return listOf(context, grants.pageOfGranter([queriedAddress(context, granter)], listing));
    },
  }),
  defineWalkingQuery({
    path: path("GranteeGrants"),
    wires: authz.queryWires.GranteeGrants,
    answer(context, { grantee, pagination: request }) {
      const listing = { store: context.store, request };
      return listOf(context, grants.pageOfGrantee(queriedAddress(context, grantee), listing));
    },
  }),
];

function* listOf(
  context: QueryContext,
  page: Work<Page<Listed>>,
): Work<MessageValue<typeof authz.queryWires.GranterGrants.response>> {
  const { items, pagination } = yield* page;
  return { grants: items.map((item) => grantToWire(context, item)), pagination };
}

export function grantToWire({ block }: QueryContext, listed: Listed): authz.GrantAuthorization {
  return { ...partiesToText(listed, block.addresses), ...listed.grant };
}
