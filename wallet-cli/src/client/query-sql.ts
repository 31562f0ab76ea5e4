/** One SQL query at a data port, with its refusals as typed errors. */
import { ChainError } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "./client-error.ts";
import { hasStatus, type Method } from "./grpc.ts";

type Query = Method<etcd.SqlRequest, etcd.SqlResponse>;

const method: Query = {
  path: "pyralog.cluster.v1.Sql/Query",
  request: etcd.sqlRequestWire,
  response: etcd.sqlResponseWire,
  // The node ends a query at its own deadline, which is ten minutes at most.
  answerMsMax: 610_000,
};

/** @throws ChainError with a code of `etcd.sqlRefusals`, and what `call` throws */
export async function querySql(
  call: (method: Query) => Promise<etcd.SqlResponse>,
): Promise<etcd.SqlResponse> {
  try {
    return await call(method);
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
