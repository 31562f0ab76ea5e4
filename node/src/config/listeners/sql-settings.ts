import { ok, refused } from "@pyralog/chain/base";
import { count, duration, text, type ReadSetting, type Setting } from "../setting.ts";
import { postgres, type PostgresConfig } from "./postgres-settings.ts";

export interface SqlConfig {
  /** `local`: on a loopback data port only. `on`: elsewhere too, for authenticated users. */
  readonly access: "local" | "on" | "off";
  readonly timeoutMs: number;
  readonly memoryBytesMax: number;
  readonly resultBytesMax: number;
  readonly queriesMax: number;
  readonly postgres: PostgresConfig;
}

const place = { file: "config.toml", section: "sql" } as const;
const mebibyte = 2 ** 20;
/** Clients' timeouts are slightly longer than this. */
const timeoutMsMax = 600_000;

export function sql(read: ReadSetting): SqlConfig {
  const number = (name: string, options: Parameters<typeof count>[1]): number =>
    read(place, count(name, options));
  return {
    access: read(
      place,
      text<SqlConfig["access"]>("access", {
        initial: "local",
        about: '"local" (on a loopback address), "on" (elsewhere too, for users only) or "off".',
        wanted: 'write "local", "on" or "off"',
        parse: (written) =>
          written === "local" || written === "on" || written === "off"
            ? ok(written)
            : refused("is none of the choices"),
      }),
    ),
    timeoutMs: read(place, timeout()),
    memoryBytesMax:
      mebibyte *
      number("max_memory_mib", {
        initial: 1024,
        min: 256,
        max: 2 ** 20,
        about: "A query's process is killed above this resident memory.",
      }),
    resultBytesMax:
      mebibyte *
      number("max_result_mib", { initial: 16, min: 1, max: 128, about: "The largest result." }),
    queriesMax: number("max_queries", {
      initial: 4,
      min: 1,
      max: 64,
      about: "Queries that run at once; more are refused.",
    }),
    postgres: postgres(read),
  };
}

function timeout(): Setting<number> {
  const about = "A query's process is killed after this time; at most 10m.";
  const setting = duration("timeout", { initial: "30s", minMs: 100, about });
  return {
    ...setting,
    parse(raw) {
      const parsed = setting.parse(raw);
      const isLong = parsed.kind === "ok" && parsed.value > timeoutMsMax;
      return isLong ? refused("is longer than 10m") : parsed;
    },
  };
}
