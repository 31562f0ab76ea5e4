/** `pyralog`: parses the arguments. Commands load on demand, so that help appears at once. */
import { Command, CommanderError, Option } from "commander";
import {
  acceptOtherSpellings,
  defineActors,
  defineCeremony,
  defineCluster,
  defineCompletion,
  defineContract,
  defineData,
  defineAuthz,
  defineFeegrant,
  defineGov,
  defineReplica,
  defineShard,
  definePrivate,
  defineProof,
  defineProver,
  defineRollup,
  defineShield,
  defineSql,
  defineHistory,
  defineIndex,
  defineTable,
  defineStake,
  defineStorage,
  defineTimelock,
  defineValidator,
  defineVdf,
  givenIn,
  helpLayout,
  run,
  taskHeading,
  textOf,
} from "#cli";
import type * as CommandsModule from "#commands";
import { defineVersion } from "../../bin/release.js";

const usageExit = 2;
/** The shortest mnemonic with one word missing. */
const phraseWordsMin = 11;
const waits = ["none", "pool", "block"];

const program = new Command("pyralog")
  .description("The client and wallet of a Pyralog network.")
  .option("--node <url>", "the node's RPC URL (default: the local network's)")
  .option("--home <dir>", "keys and settings (default: $PYRALOG_HOME, ./.pyralog, ~/.pyralog)")
  .option("--from <name>", "the key that signs, by name or address")
  .option("--json", "exactly one JSON object on standard output")
  .option("--yes", "answer every question with yes")
  .option("--dry-run", "show and simulate, and send nothing")
  .option("--gas <auto|n>", "the gas limit", "auto")
  .option("--fees <coins>", "the fee, such as 0.001pyr (default: by gas)")
  .option("--fee-granter <account>", "the account whose allowance pays the fee")
  .option("--on-behalf-of <account>", "act for an account that has granted it to --from")
  .option("--memo <text>", "a public note")
  .addOption(
    new Option("--wait <until>", "how long to wait for a transaction")
      .choices(waits)
      .default("block"),
  )
  .option("--password-file <file>", "read the password from the file's first line")
  .option("--verify", "prove what is read: headers by light client, values by state proofs")
  .option("--trust <height:hash>", "for --verify: a recent block that you trust")
  .option("--trust-period <duration>", "for --verify: how long a block is trusted (default: 168h)")
  .option(
    "--witness <url>",
    "for --verify: another node that must confirm the header; may be repeated",
    (url: string, urls: readonly string[] | undefined) => [...(urls ?? []), url],
  )
  .configureHelp(helpLayout)
  // Commander's messages echo the input, so `parse` checks them for secrets first.
  .configureOutput({ outputError: () => undefined })
  .exitOverride();

program.commandsGroup(taskHeading("Data", "data put colour red"));
defineData(noun("data", "the records of a cluster"));
defineSql(noun("sql", "query the records of a cluster with SQL"));
defineTable(noun("table", "named, typed views of prefixes"));
defineIndex(noun("index", "secondary indexes of tables"));
defineHistory(noun("history", "tamper-evident logs of prefixes"));
defineReplica(noun("replica", "replication between clusters"));
defineShard(noun("shard", "spread prefixes over several clusters"));
defineActors(noun("actors", "durable objects with mailboxes and timers"));
defineStorage(noun("storage", "backups that are paid while they are proved"));

program.commandsGroup(taskHeading("Coins and votes", "tx send bob 1.5pyr --from alice"));
defineKeys(noun("keys", "manage keys"));
defineAccount(noun("account", "accounts on the chain"));
defineTx(noun("tx", "transactions"));
defineStake(noun("stake", "staking and rewards"));
defineGov(noun("gov", "proposals and votes"));
defineAuthz(noun("authz", "let another account act for yours"));
defineFeegrant(noun("feegrant", "pay another account's fees"));
defineContract(noun("contract", "Solidity contracts"));

program.commandsGroup(taskHeading("Proofs", "shield deposit 10pyr --from alice"));
defineShield(noun("shield", "private payments"));
defineRollup(noun("rollup", "batched payments in the zk-SNARK rollup"));
definePrivate(noun("private", "private contracts"));
defineProof(noun("proof", "make and verify proofs"));
defineCeremony(noun("ceremony", "the trusted setup of a circuit's keys"));
defineProver(noun("prover", "the local zk-SNARK prover"));
defineTimelock(noun("timelock", "files that take time to open"));
defineVdf(noun("vdf", "a verifiable delay function"));

program.commandsGroup(taskHeading("Operating", "validator show c0"));
defineValidator(noun("validator", "manage your validator"));
defineCluster(noun("cluster", "the cluster registry, grants and in-doubt transactions"));
defineConfig(noun("config", "the wallet's settings"));
noun("status", "show the node's status").action(
  run(({ commands, context }) => commands.showStatus(context)),
);
defineCompletion(noun("completion", "print a script for shell completion"), program);
defineVersion(program);
program.helpCommand(true);
acceptOtherSpellings(program);

// A reader such as `head` may close the pipe. The command still finishes and sets its exit code.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code !== "EPIPE") throw error;
});
await parse();

function noun(name: string, description: string): Command {
  return program.command(name).description(description);
}

function defineKeys(keys: Command): void {
  keys
    .command("new <name>")
    .description("create a key from a new mnemonic (recovery phrase)")
    .option("--words <12|24>", "the length of the mnemonic", "24")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.newKey(context, { name, words: textOf(own["words"]) }),
      ),
    );
  keys
    .command("import <name>")
    .description("import a key; prompts for its mnemonic")
    .option("--index <n>", "the account index: m/44'/60'/0'/0/n", "0")
    .option("--private-key", "prompt for a private key instead")
    .option("--keystore <file>", "read a Web3 Secret Storage v3 file instead")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.importKey(context, {
          name,
          index: textOf(own["index"]),
          privateKey: own["privateKey"] === true,
          keystore: own["keystore"] === undefined ? undefined : textOf(own["keystore"]),
        }),
      ),
    );
  keys
    .command("list")
    .description("list keys and their addresses")
    .action(run(({ commands, context }) => commands.listKeys(context)));
  keys
    .command("show <name>")
    .description("show a key's public key and addresses")
    .action(run(({ commands, context, args: [name = ""] }) => commands.showKey(context, name)));
  keys
    .command("export <name>")
    .description("print a private key, after two confirmations")
    .option("--phrase", "print the mnemonic instead")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.exportKey(context, { name, phrase: own["phrase"] === true }),
      ),
    );
  keys
    .command("remove <name>")
    .description("remove a key from this home")
    .action(run(({ commands, context, args: [name = ""] }) => commands.deleteKey(context, name)));
  keys
    .command("change-password <name>")
    .description("encrypt a key under a new password")
    .option("--new-password-file <file>", "read the new password from the file's first line")
    .action(
      run(({ commands, context, args: [name = ""], own: { newPasswordFile } }) =>
        commands.changePassword(context, {
          name,
          newPasswordFile: newPasswordFile === undefined ? undefined : textOf(newPasswordFile),
        }),
      ),
    );
}

function defineAccount(account: Command): void {
  account
    .command("show [who]")
    .description("show an account, by key name or address")
    .action(run(({ commands, context, args: [who] }) => commands.showAccount(context, who)));
  account
    .command("balance [who]")
    .description("show an account's balance")
    .action(run(({ commands, context, args: [who] }) => commands.showBalance(context, who)));
  account
    .command("history [who]")
    .description("list what an account signed, paid and received, the newest first")
    .option("--limit <count>", "how many entries to list (default: 20, and all with --csv)")
    .option("--before <place>", "continue an earlier listing")
    .option("--all", "list the whole history")
    .option("--csv", "write a row for each movement of coins, for a spreadsheet")
    .action(
      run(({ commands, context, args: [who], own }) =>
        commands.showHistory(context, {
          who,
          limit: givenIn(own["limit"]),
          before: givenIn(own["before"]),
          all: own["all"] === true,
          csv: own["csv"] === true,
        }),
      ),
    );
}

function defineTx(tx: Command): void {
  tx.command("send <to> <amount>")
    .description("send coins: tx send bob 1.5pyr --from alice")
    .action(
      run(({ commands, context, args: [to = "", amount = ""] }) =>
        commands.sendTx(context, { to, amount }),
      ),
    );
  tx.command("show <hash>")
    .description("show a transaction and its result")
    .action(
      run(({ commands, context, args: [hash = ""] }) => commands.showTx(context, hash), "hash"),
    );
  tx.command("wait <hash>")
    .description("wait until a transaction is in a block")
    .option("--timeout <duration>", "how long to wait", "60s")
    .action(
      run(
        ({ commands, context, args: [hash = ""], own }) =>
          commands.waitTx(context, { hash, timeout: textOf(own["timeout"]) }),
        "hash",
      ),
    );
}

function defineConfig(config: Command): void {
  config
    .command("show", { isDefault: true })
    .description("show all settings")
    .action(run(({ commands, context }) => commands.showConfig(context)));
  config
    .command("get <name>")
    .description("show a setting: node, from, gas-price, prefix or sequencer")
    .action(run(({ commands, context, args: [name = ""] }) => commands.getSetting(context, name)));
  config
    .command("set <name> <value>")
    .description("change a setting")
    .action(
      run(({ commands, context, args: [name = "", value = ""] }) =>
        commands.setSetting(context, { name, value }),
      ),
    );
  config
    .command("unset <name>")
    .description("remove a setting")
    .action(
      run(({ commands, context, args: [name = ""] }) => commands.unsetSetting(context, name)),
    );
}

async function parse(): Promise<void> {
  try {
    await program.parseAsync();
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return;
    process.exitCode = usageExit;
    await explain(error.message.replace(/^error: /, ""), error.code === "commander.help");
  }
}

/** Reports commander's usage error, unless commander has already shown help. */
async function explain(message: string, isShown: boolean): Promise<void> {
  const { code, message: text } = (await secretIn(message)) ?? { code: "USAGE", message };
  if (!isShown) process.stderr.write(`error: ${text}\n`);
  if (!process.argv.includes("--json")) return;
  process.stdout.write(`${JSON.stringify({ error: { code, message: text } })}\n`);
}

/** Skips the slow check for command lines too short to hold a mnemonic or a key. */
async function secretIn(message: string): Promise<CommandsModule.CommandError | undefined> {
  const args = process.argv.slice(2);
  const isShort = args.join(" ").split(/\s+/).length < phraseWordsMin;
  if (isShort && !/[0-9a-f]{64}/i.test(message)) return undefined;
  const { holdsSecret, secretTyped } = await import("#commands");
  return (await holdsSecret({ args, message })) ? secretTyped("a secret", "argument") : undefined;
}
