import { etcd } from "@pyralog/chain/codec";
import { GrpcError, statusCode } from "@pyralog/grpc";
import { sqlLimits } from "./limits.ts";

const statuses: Readonly<Record<etcd.SqlErrorCode, number>> = {
  SQL_INVALID: statusCode.invalidArgument,
  SQL_DISABLED: statusCode.failedPrecondition,
  SQL_BUSY: statusCode.resourceExhausted,
  SQL_TIMEOUT: statusCode.deadlineExceeded,
  SQL_MEMORY: statusCode.resourceExhausted,
  SQL_RESULT_TOO_LARGE: statusCode.resourceExhausted,
  SQL_FAILED: statusCode.aborted,
};

/** What is wrong with a query that is `SQL_INVALID`; `other` for the remaining reasons. */
export type SqlErrorKind =
  | "syntax"
  | "write"
  | "unknownTable"
  | "unknownColumn"
  | "unknownFunction"
  | "ambiguousColumn"
  | "grouping"
  /** Any other error of binding, such as operands of the wrong types. */
  | "binding"
  | "conversion"
  | "outOfRange"
  | "divisionByZero"
  | "parameter"
  | "unsupported"
  | "limit"
  | "other";

export class SqlError extends GrpcError {
  readonly reason: etcd.SqlErrorCode;
  readonly detail: string;
  readonly kind: SqlErrorKind;

  constructor(
    reason: etcd.SqlErrorCode,
    fault: string | { readonly kind: SqlErrorKind; readonly detail: string },
  ) {
    const { kind, detail } =
      typeof fault === "string" ? { kind: "other" as const, detail: fault } : fault;
    const shortened = detail.slice(0, sqlLimits.errorCharactersMax);
    const message = `${etcd.sqlRefusals[reason]}: ${shortened}`;
    super({ code: "REFUSED", status: statuses[reason], message });
    this.reason = reason;
    this.detail = shortened;
    this.kind = kind;
  }
}

export function invalidQuery(kind: SqlErrorKind, detail: string): SqlError {
  return new SqlError("SQL_INVALID", { kind, detail });
}

export function memoryExceeded(bytesMax: number): SqlError {
  return new SqlError(
    "SQL_MEMORY",
    `the query needs more than ${bytesMax / 2 ** 20} MiB; read a longer prefix, simplify the ` +
      "query, or raise max_memory_mib under [sql] in config.toml",
  );
}
