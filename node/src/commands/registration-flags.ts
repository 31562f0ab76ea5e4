import { base64FromBytes } from "@pyralog/chain/base";
import { homePaths, loadValidatorPublicKey, orThrow } from "#config";
import { showAgent } from "./show-agent.ts";

/** What `pyralog validator register` and `gentx` need to know of a home, as flags with values. */
export function registrationFlags(home: string, name: string): readonly (readonly string[])[] {
  const publicKey = orThrow(loadValidatorPublicKey(homePaths(home).validatorKey));
  const [agent = "", agentKey = ""] = showAgent(home).split(" ");
  return [
    ["--name", name],
    ["--pubkey", base64FromBytes(publicKey)],
    ["--agent", agent],
    ["--agent-key", agentKey],
  ];
}
