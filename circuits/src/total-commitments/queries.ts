import {
  defineQuery,
  defineWalkingQuery,
  paginate,
  type QueryMethod,
} from "@pyralog/chain/execution";
import { publishedWire, queryWires } from "#totals-wires";
import { commitmentKey, commitmentsOf } from "./state-keys.ts";

export const totalsQueries: readonly QueryMethod[] = [
  defineQuery({
    path: "/pyralog.totals.v1.Query/Commitment",
    wires: queryWires.Commitment,
    answer({ store, block }, { owner, root }) {
      const value = store.get(commitmentKey(block.addresses.require(owner, "owner"), root));
      return { published: value === undefined ? undefined : publishedWire.decode(value) };
    },
  }),
  defineWalkingQuery({
    path: "/pyralog.totals.v1.Query/Commitments",
    wires: queryWires.Commitments,
    *answer({ store, block }, { owner, pagination: request }) {
      const { items: commitments, pagination } = yield* paginate({
        store,
        prefix: commitmentsOf(block.addresses.require(owner, "owner")),
        request,
        take: (_, value) => publishedWire.decode(value),
      });
      return { commitments, pagination };
    },
  }),
];
