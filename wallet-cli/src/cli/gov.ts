import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { defineGrants } from "./grants.ts";
import { run, textOf } from "./run.ts";

export function defineGov(gov: Command): void {
  gov
    .command("propose <file>")
    .description("submit a proposal in Cosmos SDK JSON: title, summary, messages, deposit")
    .option("--deposit <coins>", "the initial deposit (default: the file's, else the minimum)")
    .action(
      run(({ commands, context, args: [file = ""], own: { deposit } }) =>
        commands.propose(context, {
          file,
          deposit: deposit === undefined ? undefined : textOf(deposit),
        }),
      ),
    );
  gov
    .command("deposit <id> <amount>")
    .description("add to a proposal's deposit")
    .action(
      run(({ commands, context, args: [id = "", amount = ""] }) =>
        commands.depositFor(context, { id, amount }),
      ),
    );
  gov
    .command("vote <id> <vote>")
    .description("vote yes, no, abstain or veto; or weighted: yes=0.7,abstain=0.3")
    .action(
      run(({ commands, context, args: [id = "", vote = ""] }) =>
        commands.vote(context, { id, vote }),
      ),
    );
  gov
    .command("cancel <id>")
    .description("cancel your proposal; part of the deposit is lost")
    .action(run(({ commands, context, args: [id = ""] }) => commands.cancelProposal(context, id)));
  defineViews(gov);
}

function defineViews(gov: Command): void {
  gov
    .command("try <proposal>")
    .description("simulate a proposal or a proposal file, and show what it would change")
    .action(run(({ commands, context, args: [text = ""] }) => commands.tryOut(context, text)));
  gov
    .command("list")
    .description("list proposals, newest first")
    .action(run(({ commands, context }) => commands.listProposals(context)));
  gov
    .command("show <id>")
    .description("show a proposal and its tally")
    .action(run(({ commands, context, args: [id = ""] }) => commands.showProposal(context, id)));
  gov
    .command("tally <id>")
    .description("show a proposal's tally")
    .action(run(({ commands, context, args: [id = ""] }) => commands.showTally(context, id)));
  gov
    .command("params")
    .description("show the governance parameters")
    .action(run(({ commands, context }) => commands.showRules(context)));
}

export function defineCluster(cluster: Command): void {
  atPlace(cluster.command("list"))
    .description("list the clusters with region, reachability and round-trip time")
    .action(run(({ commands, context, own }) => commands.listClusters(context, placeIn(own))));
  cluster
    .command("show <cluster>")
    .description("show a cluster")
    .action(run(({ commands, context, args: [name = ""] }) => commands.showCluster(context, name)));
  cluster
    .command("join <name>")
    .description("register the cluster of the --from validator, or update its entry")
    .option("--region <text>", "the cluster's region", "")
    .option("--endpoints <urls>", "its service URLs, separated by commas", "")
    .option("--software <version>", "its software version", "")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.joinNetwork(context, {
          name,
          region: textOf(own["region"]),
          endpoints: textOf(own["endpoints"]),
          version: textOf(own["software"]),
        }),
      ),
    );
  cluster
    .command("agent <address> <key>")
    .description("register your cluster's agent, as `pyralogd show-agent` prints it")
    .action(
      run(({ commands, context, args: [address = "", key = ""] }) =>
        commands.setAgent(context, { address, key }),
      ),
    );
  cluster
    .command("leave")
    .description("leave the network with your cluster")
    .action(run(({ commands, context }) => commands.leaveNetwork(context)));
  defineGrants(cluster);
}
