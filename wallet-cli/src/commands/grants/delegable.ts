import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

/** Other commands send nothing, or need the account's secret key, which a grantee lacks. */
const delegable = `tx send, gov vote, gov deposit, gov propose, gov cancel, stake delegate,
  stake undelegate, stake redelegate, stake cancel, stake withdraw, validator edit,
  validator unjail, authz exec, authz revoke, feegrant grant, feegrant revoke`.split(/,\s+/);

/** @throws CommandError `USAGE` if the command would ignore `--on-behalf-of`. */
export function assertDelegable({ options }: Context, command: string): void {
  if (options.onBehalfOf === undefined || delegable.includes(command)) return;
  throw usage(`--on-behalf-of works only with ${delegable.join(", ")}`);
}
