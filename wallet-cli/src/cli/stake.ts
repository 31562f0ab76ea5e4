import type { Command } from "commander";
import { run, textOf } from "./run.ts";

export function defineStake(stake: Command): void {
  stake
    .command("validators")
    .description("list validators with their stake and commission")
    .action(run(({ commands, context }) => commands.listValidators(context)));
  stake
    .command("delegate <validator> <amount>")
    .description("delegate coins: stake delegate c0 100pyr --from alice")
    .action(
      run(({ commands, context, args: [validator = "", amount = ""] }) =>
        commands.delegate(context, { validator, amount }),
      ),
    );
  stake
    .command("undelegate <validator> <amount>")
    .description("unbond stake; it is paid out after the unbonding period")
    .action(
      run(({ commands, context, args: [validator = "", amount = ""] }) =>
        commands.undelegate(context, { validator, amount }),
      ),
    );
  stake
    .command("redelegate <from> <to> <amount>")
    .description("move stake to another validator at once")
    .action(
      run(({ commands, context, args: [validator = "", to = "", amount = ""] }) =>
        commands.redelegate(context, { validator, to, amount }),
      ),
    );
  stake
    .command("cancel <validator> <amount>")
    .description("cancel an unbonding")
    .option("--height <n>", "the unbonding's creation height, if there are several")
    .action(
      run(({ commands, context, args: [validator = "", amount = ""], own: { height } }) =>
        commands.cancelUnbonding(context, {
          validator,
          amount,
          height: height === undefined ? undefined : textOf(height),
        }),
      ),
    );
  defineEarnings(stake);
}

function defineEarnings(stake: Command): void {
  stake
    .command("rewards [who]")
    .description("show outstanding rewards")
    .action(run(({ commands, context, args: [who] }) => commands.showRewards(context, who)));
  stake
    .command("withdraw [validator]")
    .description("withdraw rewards from one validator, or from all")
    .option("--commission", "also withdraw an operator's commission")
    .action(
      run(({ commands, context, args: [validator], own }) =>
        commands.withdrawRewards(context, { validator, commission: own["commission"] === true }),
      ),
    );
  stake
    .command("positions [who]")
    .description("show delegations and unbondings")
    .action(run(({ commands, context, args: [who] }) => commands.showPositions(context, who)));
}

export function defineValidator(validator: Command): void {
  validator
    .command("create <amount>")
    .description("create a validator with this self-delegation")
    .requiredOption("--pubkey <key>", "what `pyralogd show-validator` prints, or a file with it")
    .option("--name <text>", "the validator's name (default: the key's name)", "")
    .option("--commission <part>", "the commission rate", "0.05")
    .option("--commission-max <part>", "the maximum commission rate", "0.2")
    .option("--commission-step <part>", "the maximum daily change of the rate", "0.01")
    .option("--website <url>", "the validator's website", "")
    .option("--details <text>", "a description", "")
    .action(
      run(({ commands, context, args: [amount = ""], own }) =>
        commands.createValidator(context, {
          amount,
          publicKey: textOf(own["pubkey"]),
          name: textOf(own["name"]),
          commission: textOf(own["commission"]),
          commissionMax: textOf(own["commissionMax"]),
          commissionStep: textOf(own["commissionStep"]),
          website: textOf(own["website"]),
          details: textOf(own["details"]),
        }),
      ),
    );
  validator
    .command("edit")
    .description("change the description or, once a day, the commission")
    .option("--name <text>", "the validator's name")
    .option("--website <url>", "the validator's website")
    .option("--details <text>", "a description")
    .option("--commission <part>", "the commission rate")
    .action(
      run(({ commands, context, own }) => {
        const given = (name: string): string | undefined =>
          own[name] === undefined ? undefined : textOf(own[name]);
        const [name, website, details] = [given("name"), given("website"), given("details")];
        const commission = given("commission");
        return commands.editValidator(context, { name, website, details, commission });
      }),
    );
  validator
    .command("unjail")
    .description("unjail the validator after its jail period")
    .action(run(({ commands, context }) => commands.unjail(context)));
  validator
    .command("show [validator]")
    .description("show a validator")
    .action(run(({ commands, context, args: [text] }) => commands.showValidator(context, text)));
}
