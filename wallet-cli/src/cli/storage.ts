import type { Command } from "commander";
import { atCluster, clusterIn } from "./data-place.ts";
import { givenIn, run, textOf } from "./run.ts";

export function defineStorage(storage: Command): void {
  defineDeal(storage);
  atCluster(storage.command("accept <deal>"))
    .description("as the provider: verify and store the replica, then lock the collateral")
    .option("--url <url>", "the public RPC of a node of your cluster (default: --node)")
    .option("--source <url>", "download from this RPC instead of the one in the deal")
    .action(
      run(({ commands, context, args: [id = ""], own }) =>
        commands.acceptDeal(context, {
          id,
          url: givenIn(own["url"]),
          source: givenIn(own["source"]),
          ...clusterIn(own),
        }),
      ),
    );
  storage
    .command("status [deal]")
    .description("show one deal, or list those of --from, or all")
    .action(run(({ commands, context, args: [id] }) => commands.showDeals(context, id)));
  atCluster(storage.command("fetch <deal>"))
    .description("as the owner: download a replica, verify it, and restore its records")
    .option("--into <prefix>", "restore under this prefix instead of the original one")
    .option("--overwrite", "replace keys that have another value now")
    .option("--source <url>", "download from this RPC instead of the one in the deal")
    .action(
      run(({ commands, context, args: [id = ""], own }) =>
        commands.fetchReplica(context, {
          id,
          into: givenIn(own["into"]),
          overwrites: own["overwrite"] === true,
          source: givenIn(own["source"]),
          ...clusterIn(own),
        }),
      ),
    );
  storage
    .command("cancel <deal>")
    .description("withdraw an offer that is not accepted yet")
    .action(run(({ commands, context, args: [id = ""] }) => commands.cancelDeal(context, id)));
  atCluster(storage.command("clean"))
    .description("delete from a cluster what the deals of --from no longer need")
    .action(run(({ commands, context, own }) => commands.cleanDeals(context, clusterIn(own))));
}

function defineDeal(storage: Command): void {
  atCluster(storage.command("deal <prefix>"))
    .description("offer an encrypted backup of a prefix to another cluster, and escrow its pay")
    .requiredOption("--with <cluster>", "the provider, by name or operator")
    .requiredOption("--pay <amount>", "for the whole duration")
    .requiredOption("--for <duration>", "such as 10m, 12h or 90d")
    .option("--collateral <amount>", "what the provider loses with the data (default: the pay)")
    .option("--every <duration>", "between two audits (default: a tenth of --for, 5s to 1h)")
    .option("--url <url>", "the public RPC of a node of your cluster (default: --node)")
    .action(
      run(({ commands, context, args: [prefix = ""], own }) =>
        commands.offerDeal(context, {
          prefix,
          provider: textOf(own["with"]),
          pay: textOf(own["pay"]),
          duration: textOf(own["for"]),
          collateral: givenIn(own["collateral"]),
          every: givenIn(own["every"]),
          url: givenIn(own["url"]),
          ...clusterIn(own),
        }),
      ),
    );
}
