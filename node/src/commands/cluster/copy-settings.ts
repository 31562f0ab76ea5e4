/** A copy has its original's settings and agent key, and must not act in the original's name. */
import { savedSetting, saveSettings } from "#config";
import { shellLine } from "../shell-line.ts";

type Settings = Readonly<Record<string, string>>;

const whenOff: Settings = { "backup.url": "", "cluster.anchor_interval": "0s" };

/** Turns off the continuous backup and anchoring. Returns the former values of what it changed. */
export function isolateCopy(home: string): Settings {
  const former = Object.keys(whenOff)
    .map((key) => [key, String(savedSetting(home, key))] as const)
    .filter(([key, value]) => value !== whenOff[key]);
  saveSettings(home, Object.fromEntries(former.map(([key]) => [key, whenOff[key] ?? ""])));
  return Object.fromEntries(former);
}

export function copyNotice(home: string, former: Settings): string | undefined {
  const pairs = Object.entries(former).map(([key, value]) => `${key}=${value}`);
  if (pairs.length === 0) return undefined;
  const undo = shellLine(["pyralogd", "config", "set", "--home", home, ...pairs]);
  return `a copy ships no backups and anchors nothing; if it replaces the original, run ${undo}`;
}
