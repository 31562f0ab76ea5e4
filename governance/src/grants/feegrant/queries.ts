import type { Work } from "@pyralog/chain/base";
import { feegrant, type MessageValue } from "@pyralog/chain/codec";
import {
  defineQuery,
  defineWalkingQuery,
  QueryError,
  type Page,
  type QueryContext,
  type QueryMethod,
} from "@pyralog/chain/execution";
import type { Listed } from "../grant-table.ts";
import { partiesToText, queriedAddress } from "../parties.ts";
import { allowances } from "./handler.ts";

const path = (method: string): string => `/cosmos.feegrant.v1beta1.Query/${method}`;

export const feegrantQueries: readonly QueryMethod[] = [
  defineQuery({
    path: path("Allowance"),
    wires: feegrant.queryWires.Allowance,
    answer(context, request) {
      const granter = queriedAddress(context, request.granter);
      const grantee = queriedAddress(context, request.grantee);
      const grant = allowances.get(context.store, { granter, grantee });
      if (grant === undefined) throw new QueryError("NotFound", "fee-grant not found");
      return { allowance: allowanceToWire(context, { granter, grantee, grant }) };
    },
  }),
  defineWalkingQuery({
    path: path("Allowances"),
    wires: feegrant.queryWires.Allowances,
    answer(context, { grantee, pagination: request }) {
      const listing = { store: context.store, request };
      return listOf(context, allowances.pageOfGrantee(queriedAddress(context, grantee), listing));
    },
  }),
  defineWalkingQuery({
    path: path("AllowancesByGranter"),
    wires: feegrant.queryWires.AllowancesByGranter,
    answer(context, { granter, pagination: request }) {
      const listing = { store: context.store, request };
      return listOf(context, allowances.pageOfGranter([queriedAddress(context, granter)], listing));
    },
  }),
];

function* listOf(
  context: QueryContext,
  page: Work<Page<Listed>>,
): Work<MessageValue<typeof feegrant.queryWires.Allowances.response>> {
  const { items, pagination } = yield* page;
  return { allowances: items.map((item) => allowanceToWire(context, item)), pagination };
}

export function allowanceToWire({ block }: QueryContext, listed: Listed): feegrant.Grant {
  return { ...partiesToText(listed, block.addresses), allowance: listed.grant.authorization };
}
