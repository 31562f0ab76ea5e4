import type { Command } from "commander";
import { run, textOf } from "./run.ts";

type Value = Parameters<typeof textOf>[0];

function givenIn(value: Value): string | undefined {
  return value === undefined ? undefined : textOf(value);
}

const viewKey = ["--view-key <file>", "use a viewing key instead of one of your keys"] as const;

export const provingKey = [
  "--proving-key <file|url>",
  "where to load the chain's proving key from, if it is not cached",
] as const;

const shieldHelp = `
Coins go into a pool that all share, change hands inside it unseen, and come out again:
  pyralog shield deposit 10pyr --from alice
  pyralog shield send bob 3pyr --from alice
  pyralog shield balance --from bob
Read-only commands need the password too, to decrypt the notes.`;

export function defineShield(shield: Command): void {
  shield.addHelpText("after", shieldHelp);
  shield
    .command("address")
    .description("show your shielded address")
    .action(run(({ commands, context }) => commands.showShieldedAddress(context)));
  shield
    .command("balance")
    .description("show your shielded balance")
    .option(...viewKey)
    .action(
      run(({ commands, context, own }) =>
        commands.showShieldedBalance(context, givenIn(own["viewKey"])),
      ),
    );
  shield
    .command("sync")
    .description("scan the pool for new notes")
    .option(...viewKey)
    .action(
      run(({ commands, context, own }) => commands.syncShielded(context, givenIn(own["viewKey"]))),
    );
  shield
    .command("notes")
    .description("list your notes and outgoing payments")
    .option(...viewKey)
    .action(
      run(({ commands, context, own }) => commands.listNotes(context, givenIn(own["viewKey"]))),
    );
  defineTransfers(shield);
  shield
    .command("view-key")
    .description("print your viewing key, which reveals all payments but cannot spend")
    .action(run(({ commands, context }) => commands.showViewKey(context)));
  shield
    .command("disclose <payment>")
    .description("create a receipt for a payment, by its number in `notes`, or verify a receipt")
    .action(run(({ commands, context, args: [text = ""] }) => commands.disclose(context, text)));
}

const sendHelp = `
TO is what the receiver's \`pyralog shield address\` prints, or a key of yours.
Here only the receiver can read the --memo:
  pyralog shield send pyrshield1… 1.5pyr --memo "for the cake"`;

function defineTransfers(shield: Command): void {
  shield
    .command("deposit <amount>")
    .description("deposit coins into the pool; the amount is public")
    .option(...provingKey)
    .action(
      run(({ commands, context, args: [amount = ""] }) =>
        commands.depositShielded(context, amount),
      ),
    );
  shield
    .command("send <to> <amount>")
    .description("pay privately: shield send pyrshield1… 1.5pyr")
    .option(...provingKey)
    .addHelpText("after", sendHelp)
    .action(
      run(({ commands, context, args: [to = "", amount = ""] }) =>
        commands.sendShielded(context, { to, amount }),
      ),
    );
  shield
    .command("withdraw <amount>")
    .description("withdraw coins from the pool; amount and receiver are public")
    .option("--to <who>", "a key's name or a public address (default: the key that signs)")
    .option(...provingKey)
    .action(
      run(({ commands, context, args: [amount = ""], own }) =>
        commands.withdrawShielded(context, { amount, to: givenIn(own["to"]) }),
      ),
    );
}
