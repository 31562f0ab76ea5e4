import { existsSync } from "node:fs";
import {
  createAgentKey,
  homePaths,
  loadAgentText,
  orThrow,
  requireNodeHome,
  saveAgentKey,
} from "#config";

/**
 * The account that answers for the cluster, and what others seal for it, as `pyralog cluster agent`
 * takes them. A home that an earlier version made gets its key now.
 */
export function showAgent(home: string): string {
  requireNodeHome(home);
  const path = homePaths(home).agentKey;
  if (!existsSync(path)) saveAgentKey(path, createAgentKey());
  return orThrow(loadAgentText(path));
}
