/** The wallet's own settings in the home: `pyralog config` shows and changes them. */
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { assertNoRepeats, isObject, readTextFile } from "@pyralog/sdk/files";
import { usage } from "@pyralog/sdk/context";

export const settingNames = ["node", "from", "gas-price", "prefix", "sequencer"] as const;
export type SettingName = (typeof settingNames)[number];
export type Settings = Readonly<Partial<Record<SettingName, string>>>;

/** `--home`, else `$PYRALOG_HOME`, else `./.pyralog` where there is one, else `~/.pyralog`. */
export function resolveHome(flag: string | undefined): string {
  const { PYRALOG_HOME: variable = "" } = process.env;
  if (flag !== undefined) return resolve(flag);
  if (variable !== "") return resolve(variable);
  return existsSync(".pyralog") ? resolve(".pyralog") : join(homedir(), ".pyralog");
}

function settingsPath(home: string): string {
  return join(home, "wallet.json");
}

/** @throws CommandError `USAGE` if the file is invalid. */
export function loadSettings(home: string): Settings {
  const path = settingsPath(home);
  if (!existsSync(path)) return {};
  const json = parsed(path);
  for (const name of Object.keys(json)) {
    if (!isSettingName(name)) {
      throw usage(`${path}: ${name} is no setting; remove it, or use ${settingNames.join(", ")}`);
    }
  }
  return json;
}

export function saveSettings(home: string, settings: Settings): void {
  const path = settingsPath(home);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, `${JSON.stringify(settings, undefined, 2)}\n`);
  renameSync(`${path}.new`, path);
}

export function isSettingName(name: string): name is SettingName {
  return settingNames.some((known) => known === name);
}

function parsed(path: string): Readonly<Record<string, string>> {
  const text = readTextFile(path);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    const [place = ""] = /\(line \d+ column \d+\)/.exec(String(error)) ?? [];
    throw usage(`${path} is not JSON; correct it ${place} or remove it`.replace("  ", " "));
  }
  assertNoRepeats(text, path);
  const example = '{"node": "http://127.0.0.1:26657"}';
  if (!isObject(json)) throw usage(`${path} must hold texts only, as ${example}`);
  const texts = Object.entries(json).map(([name, value]) => {
    if (typeof value === "string") return [name, value] as const;
    throw usage(`${path} must hold texts only, as ${example}; ${name} is none`);
  });
  return Object.fromEntries(texts);
}
