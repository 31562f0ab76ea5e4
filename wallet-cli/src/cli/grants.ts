import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run } from "./run.ts";

export function defineGrants(cluster: Command): void {
  atPlace(cluster.command("grant <account> <prefix>"))
    .description("let an account's cross-cluster transactions access keys with a prefix")
    .option("--read", "grant read-only access")
    .option("--price <amount>", "what a transaction must pay for each key that it touches")
    .option("--pay-to <address>", "the shielded address that gets the price")
    .action(
      run(({ commands, context, args: [account = "", prefix = ""], own }) =>
        commands.grantKeys(context, {
          account,
          prefix,
          isReadOnly: own["read"] === true,
          price: givenIn(own["price"]),
          payTo: givenIn(own["payTo"]),
          ...placeIn(own),
        }),
      ),
    );
  atPlace(cluster.command("revoke <account> <prefix>"))
    .description("revoke a grant")
    .action(
      run(({ commands, context, args: [account = "", prefix = ""], own }) =>
        commands.revokeKeys(context, { account, prefix, ...placeIn(own) }),
      ),
    );
  atPlace(cluster.command("skip-blocks"))
    .description("let your cluster skip pruned blocks that it has not processed")
    .action(run(({ commands, context, own }) => commands.skipBlocks(context, placeIn(own))));
  atPlace(cluster.command("in-doubt"))
    .description("list cross-cluster transactions whose outcome your cluster cannot apply")
    .action(run(({ commands, context, own }) => commands.listInDoubt(context, placeIn(own))));
  atPlace(cluster.command("resolve <outcome> <id...>"))
    .description("commit or abort in-doubt transactions in your cluster, and unlock their keys")
    .action(
      run(({ commands, context, args: [outcome = "", ...ids], own }) =>
        commands.resolveInDoubt(context, { outcome, ids, ...placeIn(own) }),
      ),
    );
  atPlace(cluster.command("grants"))
    .description("list grants")
    .action(run(({ commands, context, own }) => commands.listGrants(context, placeIn(own))));
}
