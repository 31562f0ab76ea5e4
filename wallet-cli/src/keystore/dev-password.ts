import { existsSync } from "node:fs";
import { join } from "node:path";
import { readTextFile } from "@pyralog/sdk/files";

/** The password of development keys, stored in plain text beside them with mode 0600. */
export function devPasswordPath(home: string): string {
  return join(home, "dev-password");
}

/** Returns undefined if the home has no development keys. */
export function loadDevPassword(home: string): string | undefined {
  const path = devPasswordPath(home);
  return existsSync(path) ? readTextFile(path).trim() : undefined;
}
