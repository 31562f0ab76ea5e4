import { concatBytes } from "#base";
import {
  defineQuery,
  defineWalkingQuery,
  paginate,
  QueryError,
  type QueryContext,
  type QueryMethod,
} from "#execution";
import type { Address } from "#types";
import { findAnchor, findLog, logsPrefix, readBreaks, readLogs } from "./records.ts";
import { anchoredLogWire, queryWires } from "./wire.ts";

const path = (method: string): string => `/pyralog.anchors.v1.Query/${method}`;

export const anchorQueries: readonly QueryMethod[] = [
  defineQuery({
    path: path("Log"),
    wires: queryWires.Log,
    answer(context, { cluster, id }) {
      const name = { operator: operatorIn(context, cluster), id: idIn(id) };
      const log = findLog(context.store, name);
      if (log === undefined) throw new QueryError("NotFound", "the log has no anchor");
      return { log, breaks: readBreaks(context.store, { ...log, ...name }) };
    },
  }),
  defineQuery({
    path: path("Logs"),
    wires: queryWires.Logs,
    answer: (context, { cluster }) => ({
      logs: readLogs(context.store, operatorIn(context, cluster)),
    }),
  }),
  defineWalkingQuery({
    path: path("LogsById"),
    wires: queryWires.LogsById,
    *answer({ store }, { id, pagination }) {
      const page = yield* paginate({
        store,
        prefix: concatBytes([logsPrefix, idIn(id)]),
        request: pagination,
        take: (_, value) => anchoredLogWire.decode(value),
      });
      return { logs: page.items, pagination: page.pagination };
    },
  }),
  defineQuery({
    path: path("Anchor"),
    wires: queryWires.Anchor,
    answer(context, { cluster, id, number }) {
      const name = { operator: operatorIn(context, cluster), id: idIn(id) };
      const anchor = findAnchor(context.store, { ...name, number });
      if (anchor === undefined) throw new QueryError("NotFound", `the log has no anchor ${number}`);
      return { anchor };
    },
  }),
];

function operatorIn({ block }: QueryContext, cluster: string): Address {
  const operator = block.addresses.operators.parse(cluster);
  if (operator.kind === "refused") throw new QueryError("InvalidArgument", operator.error);
  return operator.value;
}

function idIn(id: Uint8Array): Uint8Array {
  if (id.length !== 32) throw new QueryError("InvalidArgument", "a log's id has 32 bytes");
  return id;
}
