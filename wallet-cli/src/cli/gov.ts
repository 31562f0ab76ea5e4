import type { Command } from "commander";
import { defineGrants } from "./grants.ts";
import { run, textOf } from "./run.ts";

export function defineGov(gov: Command): void {
  gov
    .command("propose <file>")
    .description("a proposal in JSON, as for the Cosmos SDK: title, summary, messages, deposit")
    .option("--deposit <coins>", "how much to put down (default: the file's, else the minimum)")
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
    .description("help a proposal to a vote")
    .action(
      run(({ commands, context, args: [id = "", amount = ""] }) =>
        commands.depositFor(context, { id, amount }),
      ),
    );
  gov
    .command("vote <id> <vote>")
    .description("yes, no, abstain or veto; or in parts: yes=0.7,abstain=0.3")
    .action(
      run(({ commands, context, args: [id = "", vote = ""] }) =>
        commands.vote(context, { id, vote }),
      ),
    );
  gov
    .command("cancel <id>")
    .description("take back a proposal of your own; a part of the deposit is lost")
    .action(run(({ commands, context, args: [id = ""] }) => commands.cancelProposal(context, id)));
  defineViews(gov);
}

function defineViews(gov: Command): void {
  gov
    .command("try <proposal>")
    .description("what a proposal, or a file with one, would change: tried on a copy of the state")
    .action(run(({ commands, context, args: [text = ""] }) => commands.tryOut(context, text)));
  gov
    .command("list")
    .description("all proposals, the latest first")
    .action(run(({ commands, context }) => commands.listProposals(context)));
  gov
    .command("show <id>")
    .description("what it would do, and how the votes stand")
    .action(run(({ commands, context, args: [id = ""] }) => commands.showProposal(context, id)));
  gov
    .command("tally <id>")
    .description("the votes in numbers")
    .action(run(({ commands, context, args: [id = ""] }) => commands.showTally(context, id)));
  gov
    .command("params")
    .description("by which rules votes count")
    .action(run(({ commands, context }) => commands.showRules(context)));
}

export function defineCluster(cluster: Command): void {
  cluster
    .command("list")
    .description("the clusters of the network, and who may join")
    .action(run(({ commands, context }) => commands.listClusters(context)));
  cluster
    .command("show <cluster>")
    .description("one cluster")
    .action(run(({ commands, context, args: [name = ""] }) => commands.showCluster(context, name)));
  cluster
    .command("join <name>")
    .description("ask to join with the validator of --from, or change what you say of it")
    .option("--region <text>", "where it stands", "")
    .option("--endpoints <urls>", "where its services answer, separated by commas", "")
    .option("--software <version>", "what it runs", "")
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
    .description("say who answers for your cluster: what `pyralogd show-agent` prints")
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
