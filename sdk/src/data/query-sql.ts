/** One SQL query at a data port, with its refusals as typed errors. */
import { ChainError } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import { hasStatus, type Method } from "./grpc.ts";

type Query = Method<etcd.SqlRequest, etcd.SqlResponse>;

const method: Query = {
  path: "pyralog.cluster.v1.Sql/Query",
  request: etcd.sqlRequestWire,
  response: etcd.sqlResponseWire,
  // The node ends a query at its own deadline, which is ten minutes at most.
  answerMsMax: 610_000,
};

const inferMethod: Method<{ readonly prefix: string }, etcd.InferColumnsResponse> = {
  ...method,
  path: "pyralog.cluster.v1.Sql/InferColumns",
  request: etcd.inferColumnsRequestWire,
  response: etcd.inferColumnsResponseWire,
};

/** @throws ChainError with a code of `etcd.sqlRefusals`, and what `call` throws */
export function querySql(
  call: (method: Query) => Promise<etcd.SqlResponse>,
): Promise<etcd.SqlResponse> {
  return withTypedErrors(() => call(method));
}

/** Proposes a table's columns from all records of a prefix. It throws as `querySql` does. */
export function inferColumns(
  call: (method: typeof inferMethod) => Promise<etcd.InferColumnsResponse>,
): Promise<etcd.InferColumnsResponse> {
  return withTypedErrors(() => call(inferMethod));
}

async function withTypedErrors<Response>(call: () => Promise<Response>): Promise<Response> {
  try {
    return await call();
  } catch (cause) {
    if (!(cause instanceof ClientError)) throw cause;
    if (hasStatus(cause, "unimplemented")) {
      const message = `${etcd.sqlRefusals.SQL_DISABLED}: this endpoint is etcd or an older node`;
      throw new ChainError({ code: "SQL_DISABLED", message, cause });
    }
    const { message, facts } = cause;
    const [code] =
      Object.entries(etcd.sqlRefusals).find(([, text]) => message.startsWith(text)) ?? [];
    throw code === undefined ? cause : new ChainError({ code, message, facts, cause });
  }
}
