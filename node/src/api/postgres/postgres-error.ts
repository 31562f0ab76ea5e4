/** PostgreSQL's error codes, under their condition names. */
const sqlStates = {
  warning: "01000",
  protocolViolation: "08P01",
  featureNotSupported: "0A000",
  dataException: "22000",
  numericValueOutOfRange: "22003",
  datetimeFieldOverflow: "22008",
  divisionByZero: "22012",
  characterNotInRepertoire: "22021",
  invalidParameterValue: "22023",
  invalidTextRepresentation: "22P02",
  invalidBinaryRepresentation: "22P03",
  activeSqlTransaction: "25001",
  readOnlySqlTransaction: "25006",
  noActiveSqlTransaction: "25P01",
  inFailedSqlTransaction: "25P02",
  invalidSqlStatementName: "26000",
  invalidAuthorizationSpecification: "28000",
  invalidPassword: "28P01",
  invalidCursorName: "34000",
  invalidSavepointSpecification: "3B001",
  serializationFailure: "40001",
  syntaxErrorOrAccessRuleViolation: "42000",
  insufficientPrivilege: "42501",
  syntaxError: "42601",
  ambiguousColumn: "42702",
  undefinedColumn: "42703",
  undefinedObject: "42704",
  groupingError: "42803",
  undefinedFunction: "42883",
  undefinedTable: "42P01",
  undefinedParameter: "42P02",
  duplicateCursor: "42P03",
  duplicatePreparedStatement: "42P05",
  insufficientResources: "53000",
  outOfMemory: "53200",
  tooManyConnections: "53300",
  programLimitExceeded: "54000",
  objectNotInPrerequisiteState: "55000",
  cantChangeRuntimeParam: "55P02",
  queryCanceled: "57014",
  adminShutdown: "57P01",
  cannotConnectNow: "57P03",
  systemError: "58000",
  internalError: "XX000",
} as const;

export type Condition = keyof typeof sqlStates;

interface Details {
  /** The connection ends after a fatal error. */
  readonly isFatal?: boolean;
  readonly hint?: string | undefined;
  /** Drivers decide by this name whether to prepare a statement again. */
  readonly routine?: string;
}

export class PostgresError extends Error {
  readonly sqlState: string;
  details: Details = {};

  constructor(condition: Condition | { readonly sqlState: string }, message: string) {
    super(message);
    this.sqlState = typeof condition === "string" ? sqlStates[condition] : condition.sqlState;
  }

  with(details: Details): PostgresError {
    const copy = new PostgresError(this, this.message);
    copy.details = { ...this.details, ...details };
    return copy;
  }
}

export function fatal(condition: Condition, message: string): PostgresError {
  return new PostgresError(condition, message).with({ isFatal: true });
}

export function unsupported(message: string, hint?: string): PostgresError {
  return new PostgresError("featureNotSupported", message).with({ hint });
}

export function readOnly(command: string): PostgresError {
  return new PostgresError(
    "readOnlySqlTransaction",
    `cannot execute ${command}: SQL is read-only`,
  ).with({
    hint: "Write with `pyralog data` or an etcd client; define tables with `pyralog table`.",
  });
}
