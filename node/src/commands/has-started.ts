import { existsSync } from "node:fs";
import { join } from "node:path";
import { heightSigned, homePaths } from "#config";

/** Whether the home is bound to its genesis: it has chain data, or its key has signed. */
export function hasStarted(home: string): boolean {
  const { data, signRecord } = homePaths(home);
  return existsSync(join(data, "chain.db")) || heightSigned(signRecord) > 0n;
}
