/** Gives each failure its SQLSTATE. */
import type { etcd } from "@pyralog/chain/codec";
import { statusCode } from "@pyralog/grpc";
import { ClusterError } from "#cluster/mvcc";
import type { Log } from "#ports";
import { SqlError, type SqlErrorKind } from "#sql";
import { PostgresError, readOnly, type Condition } from "./postgres-error.ts";

const ofReason: Readonly<Record<Exclude<etcd.SqlErrorCode, "SQL_INVALID">, Condition>> = {
  SQL_DISABLED: "objectNotInPrerequisiteState",
  SQL_BUSY: "insufficientResources",
  SQL_TIMEOUT: "queryCanceled",
  SQL_MEMORY: "outOfMemory",
  SQL_RESULT_TOO_LARGE: "programLimitExceeded",
  SQL_FAILED: "systemError",
};

const ofKind: Readonly<Record<Exclude<SqlErrorKind, "write">, Condition>> = {
  syntax: "syntaxError",
  unknownTable: "undefinedTable",
  unknownColumn: "undefinedColumn",
  unknownFunction: "undefinedFunction",
  ambiguousColumn: "ambiguousColumn",
  grouping: "groupingError",
  binding: "syntaxErrorOrAccessRuleViolation",
  conversion: "invalidTextRepresentation",
  outOfRange: "numericValueOutOfRange",
  divisionByZero: "divisionByZero",
  parameter: "undefinedParameter",
  unsupported: "featureNotSupported",
  limit: "programLimitExceeded",
  other: "dataException",
};

/** Clients try a serialization failure again, which is the remedy for an election or a move. */
const ofStatus: ReadonlyMap<number, Condition> = new Map([
  [statusCode.permissionDenied, "insufficientPrivilege"],
  [statusCode.resourceExhausted, "insufficientResources"],
  [statusCode.unavailable, "serializationFailure"],
  [statusCode.aborted, "serializationFailure"],
  [statusCode.deadlineExceeded, "serializationFailure"],
]);

export function explainError(error: unknown, log: Log): PostgresError {
  if (error instanceof PostgresError) return error;
  if (error instanceof SqlError) {
    const { reason, kind, detail } = error;
    if (reason !== "SQL_INVALID") return new PostgresError(ofReason[reason], detail);
    return kind === "write" ? readOnly("this statement") : new PostgresError(ofKind[kind], detail);
  }
  if (error instanceof ClusterError) {
    const condition = ofStatus.get(error.status) ?? "objectNotInPrerequisiteState";
    return new PostgresError(condition, error.message.replace("etcdserver: ", ""));
  }
  log.write("error", "A PostgreSQL query has failed.", { error });
  return new PostgresError("internalError", "internal error; the node's log has the cause");
}
