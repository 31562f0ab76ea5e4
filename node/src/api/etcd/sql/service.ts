/** pyralog.cluster.v1.Sql. */
import { concatBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { unary, type Methods } from "#api/grpc";
import { SqlError, type Parameter } from "#sql";
import type { SqlQueries } from "./queries.ts";

const queryPath = "/pyralog.cluster.v1.Sql/Query";
const inferPath = "/pyralog.cluster.v1.Sql/InferColumns";
const queryWires = { request: etcd.sqlRequestWire, response: etcd.sqlResponseWire };
const inferWires = {
  request: etcd.inferColumnsRequestWire,
  response: etcd.inferColumnsResponseWire,
};

export function sqlMethods(queries: SqlQueries, host: string): Methods {
  return {
    [queryPath]: unary(queryWires, async (request, caller) => {
      const parameters = request.parameters.map(parameterFrom);
      const { bytes, revisions } = await queries.run("run", {
        ...request,
        parameters,
        caller,
        host,
      });
      // Protobuf messages merge when concatenated, so the node never decodes the rows.
      const rest = { ...etcd.sqlResponseWire.empty(), revisions };
      return concatBytes([bytes, etcd.sqlResponseWire.encode(rest)]);
    }),
    [inferPath]: unary(inferWires, async ({ prefix }, caller) => {
      return (await queries.run("infer", { query: prefix, parameters: [], caller, host })).bytes;
    }),
  };
}

export function sqlRefused(reason: string): Methods {
  const refuse = (): Promise<never> => Promise.reject(new SqlError("SQL_DISABLED", reason));
  return { [queryPath]: unary(queryWires, refuse), [inferPath]: unary(inferWires, refuse) };
}

function parameterFrom({ value, type, isNull }: etcd.SqlParameter): Parameter {
  return { text: isNull ? null : value, type };
}
