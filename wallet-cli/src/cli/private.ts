import type { Command } from "commander";
import { folderOption } from "./compute.ts";
import { givenIn, run, textOf, textsIn } from "./run.ts";

const help = `
The chain verifies each call, and only the parties can read the state:
  pyralog proof register credit-line.circom --from alice
  pyralog private publish-key --from bob
  pyralog private create 1 --party bob --state terms.json --from alice
  pyralog private call 1 --input draw.json --from bob`;

export function definePrivate(contracts: Command): void {
  contracts.addHelpText("after", help);
  contracts
    .command("publish-key")
    .description("publish your encryption key, so that others can make you a party")
    .action(run(({ commands, context }) => commands.publishEncryptionKey(context)));
  contracts
    .command("create <circuit>")
    .description("create an instance of a registered circuit")
    .requiredOption("--state <file>", "the first state as JSON")
    .option(
      "--party <who>",
      "a party, in order; may be repeated. You are party 0 unless you are listed",
      (who: string, others: readonly string[] | undefined) => [...(others ?? []), who],
    )
    .option(...folderOption)
    .action(
      run(({ commands, context, args: [circuit = ""], own }) =>
        commands.createInstance(context, {
          circuit,
          folder: givenIn(own["circuit"]),
          parties: textsIn(own["party"]),
          state: textOf(own["state"]),
        }),
      ),
    );
  defineCalls(contracts);
  contracts
    .command("show <instance>")
    .description("show an instance; for a party, also its decrypted state")
    .option(...folderOption)
    .action(
      run(({ commands, context, args: [instance = ""], own }) =>
        commands.showInstance(context, { instance, folder: givenIn(own["circuit"]) }),
      ),
    );
  contracts
    .command("list [who]")
    .description("list the instances that an account is party to")
    .action(run(({ commands, context, args: [who] }) => commands.listInstances(context, who)));
}

function defineCalls(contracts: Command): void {
  contracts
    .command("call <instance>")
    .description("prove a step from the current state, and send it")
    .requiredOption("--input <file>", "the call's arguments as JSON; those left out are 0")
    .option("--output <file>", "save the call for `private submit` instead of sending it")
    .option(...folderOption)
    .action(
      run(({ commands, context, args: [instance = ""], own }) =>
        commands.callInstance(context, {
          instance,
          input: textOf(own["input"]),
          folder: givenIn(own["circuit"]),
          output: givenIn(own["output"]),
        }),
      ),
    );
  contracts
    .command("submit <file>")
    .description("send a saved call; it is refused if the state has changed since")
    .action(run(({ commands, context, args: [file = ""] }) => commands.submitCall(context, file)));
}
