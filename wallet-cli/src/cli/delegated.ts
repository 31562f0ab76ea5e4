import type { Command } from "commander";
import { givenIn, run, type OwnOptions } from "./run.ts";

const expires = ["--expires <when>", "a duration such as 30d, or a time (default: never)"] as const;

export function defineAuthz(authz: Command): void {
  authz
    .command("grant <grantee> <permission>")
    .description("permit vote, send, delegate, undelegate, redelegate, withdraw or a type URL")
    .option("--limit <amount>", "the total that may be sent or staked")
    .option("--allow <list>", "the only recipients or validators, separated by commas")
    .option("--deny <list>", "the excluded validators, separated by commas")
    .option(...expires)
    .action(
      run(({ commands, context, args: [grantee, permission], own }) =>
        commands.grantPermission(context, { ...textsOf(own), grantee, permission }),
      ),
    );
  authz
    .command("revoke <grantee> <permission>")
    .description("revoke a permission")
    .action(
      run(({ commands, context, args: [grantee, permission] }) =>
        commands.revokePermission(context, { grantee, permission }),
      ),
    );
  authz
    .command("exec <file>")
    .description('send {"messages": […]} in Cosmos SDK JSON for the --on-behalf-of account')
    .action(run(({ commands, context, args: [file = ""] }) => commands.executeFile(context, file)));
  authz
    .command("list [account]")
    .description("list the permissions that an account has given and received")
    .action(
      run(({ commands, context, args: [account] }) =>
        commands.listDelegated(context, { kind: "grants", account }),
      ),
    );
}

export function defineFeegrant(feegrant: Command): void {
  feegrant
    .command("grant <grantee>")
    .description("pay the fees of an account's transactions that name you as --fee-granter")
    .option("--limit <amount>", "the total of fees (default: unlimited)")
    .option("--period <duration>", "how often --period-limit is renewed, such as 1d")
    .option("--period-limit <amount>", "the fees of each period")
    .option("--messages <list>", "only for these permissions, and exec, separated by commas")
    .option(...expires)
    .action(
      run(({ commands, context, args: [grantee], own }) =>
        commands.grantFees(context, { ...textsOf(own), grantee }),
      ),
    );
  feegrant
    .command("revoke <grantee>")
    .description("stop paying an account's fees")
    .action(run(({ commands, context, args: [who = ""] }) => commands.revokeFees(context, who)));
  feegrant
    .command("list [account]")
    .description("list the allowances that an account has given and received")
    .action(
      run(({ commands, context, args: [account] }) =>
        commands.listDelegated(context, { kind: "allowances", account }),
      ),
    );
}

function textsOf(own: OwnOptions): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(Object.entries(own).map(([name, value]) => [name, givenIn(value)]));
}
