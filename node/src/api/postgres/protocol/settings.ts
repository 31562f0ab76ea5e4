/** The settings of `SET` and `SHOW`. A value that would have no effect is refused. */
import { PostgresError, unsupported } from "../postgres-error.ts";

/** The version of PGlite, since clients choose their catalog queries by it. */
export const serverVersion = "19.0";

interface Setting {
  readonly name: string;
  readonly initial: string;
  /** The client is told of each change. */
  readonly isReported?: true;
  /** The value to keep, or undefined to refuse. A setting without this cannot be changed. */
  readonly parse?: (value: string) => string | undefined;
  /** What `parse` accepts, if that is more than the initial value. */
  readonly wanted?: string;
}

/** By lower-case name. */
export type Settings = ReadonlyMap<string, string>;

const valueLengthMax = 200;
const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1e3, min: 6e4, h: 36e5, d: 864e5 };
const durationMsMax = 2 ** 31 - 1;
const isReported = true;

const all: readonly Setting[] = [
  { name: "application_name", initial: "", isReported, parse: (value) => value },
  same("bytea_output", ["hex", /^hex$/i]),
  {
    name: "client_encoding",
    initial: "UTF8",
    isReported,
    // SQL_ASCII asks for no conversion.
    parse: (value) =>
      /^'?(?:utf-?8|unicode)'?$/i.test(value) ? "UTF8" : /^SQL_ASCII$/.exec(value)?.[0],
  },
  among("client_min_messages", ["notice", /^(?:debug[1-5]|log|notice|warning|error)$/i]),
  { ...same("DateStyle", ["ISO, MDY", /^iso(?:, *(?:mdy|ymd|dmy))?$/i]), isReported },
  isolation("default_transaction_isolation"),
  { ...same("default_transaction_read_only", ["on", /^(?:on|true|1)$/i]), isReported },
  // Any positive value asks for the shortest exact digits.
  among("extra_float_digits", ["1", /^[1-3]$/]),
  same("idle_in_transaction_session_timeout", ["0", /^0$/]),
  { name: "in_hot_standby", initial: "off", isReported },
  { name: "integer_datetimes", initial: "on", isReported },
  { ...same("IntervalStyle", ["postgres", /^postgres$/i]), isReported },
  { name: "is_superuser", initial: "off", isReported },
  // No query waits for a lock.
  duration("lock_timeout"),
  { name: "max_identifier_length", initial: "63" },
  { name: "max_index_keys", initial: "32" },
  {
    name: "search_path",
    initial: '"$user", public',
    parse: (value) => (/(?:^|,) *"?public"? *(?:,|$)/.test(value) ? value : undefined),
    wanted: "a path with public, the only schema",
  },
  { name: "server_encoding", initial: "UTF8", isReported },
  { name: "server_version", initial: serverVersion, isReported },
  { name: "server_version_num", initial: serverVersion.replace(".", "000") },
  { name: "session_authorization", initial: "", isReported },
  { ...same("standard_conforming_strings", ["on", /^(?:on|true|1)$/i]), isReported },
  duration("statement_timeout"),
  { ...same("TimeZone", ["UTC", /^(?:(?:etc\/)?(?:utc|gmt)|z|[+-]?00?(?::00)?)$/i]), isReported },
  isolation("transaction_isolation"),
  same("transaction_read_only", ["on", /^(?:on|true|1)$/i]),
];
const byName = new Map(all.map((setting) => [setting.name.toLowerCase(), setting]));

export function initialSettings(user: string): Settings {
  const initial = [...byName].map(([key, setting]) => [key, setting.initial] as const);
  return new Map([...initial, ["session_authorization", user]]);
}

/** @throws PostgresError */
export function withSetting(settings: Settings, [key, value]: readonly [string, string]): Settings {
  const { name, initial, parse, wanted = initial } = settingNamed(key);
  if (settings.get(key) === value) return settings;
  if (parse === undefined) {
    throw new PostgresError("cantChangeRuntimeParam", `parameter "${name}" cannot be changed`);
  }
  const parsed = parse(value.slice(0, valueLengthMax));
  if (parsed !== undefined) return new Map([...settings, [key, parsed]]);
  throw unsupported(`"${value}" is not supported for parameter "${name}"`, `Use ${wanted}.`);
}

/** @throws PostgresError */
export function settingNamed(key: string): Setting {
  const setting = byName.get(key);
  if (setting !== undefined) return setting;
  throw new PostgresError("undefinedObject", `unrecognized configuration parameter "${key}"`);
}

export function durationMs(value: string): number {
  const [, count, unit = "ms"] = /^(\d+) *(ms|s|min|h|d)?$/.exec(value) ?? [];
  return Number(count) * (unitsMs[unit] ?? 1);
}

/** A setting with one value, of which the pattern has the spellings. */
function same(name: string, [initial, pattern]: readonly [string, RegExp]): Setting {
  return { name, initial, parse: (value) => (pattern.test(value) ? initial : undefined) };
}

function among(name: string, [initial, pattern]: readonly [string, RegExp]): Setting {
  return { name, initial, parse: (value) => pattern.exec(value)?.[0].toLowerCase() };
}

function isolation(name: string): Setting {
  return among(name, ["read committed", /^read (?:un)?committed$/i]);
}

function duration(name: string): Setting {
  return {
    name,
    initial: "0",
    parse: (value) => (durationMs(value) <= durationMsMax ? value : undefined),
    wanted: "milliseconds, or a time such as '5s'",
  };
}
