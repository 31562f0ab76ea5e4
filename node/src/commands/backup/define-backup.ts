/** Defines `backup` and `restore`. Each implementation is loaded on demand. */
import type { Command } from "commander";
import { checkConfig, CommandError } from "#config";
import { withRestoreFlags } from "../cluster/restore-flags.ts";
import type { BackupOptions } from "./backup.ts";
import type { InspectOptions } from "./inspect.ts";
import type { RestoreHomeOptions } from "./restore.ts";

interface Shell {
  readonly home: () => string;
  readonly print: (text: string) => void;
  readonly atDataPort: (command: Command) => Command;
}

const jsonFlag = ["--json", "print one JSON object"] as const;
const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

export function defineBackup(program: Command, shell: Shell): void {
  const { home, print, atDataPort } = shell;
  const saveFile = async (file: string): Promise<void> => {
    const { backup } = await import("./backup.ts");
    print(await backup({ ...parent.opts<BackupOptions>(), home: home(), file }));
  };
  const parent = atDataPort(program.command("backup <file>"))
    .description("save records, keys, configuration and chain of a running or stopped node")
    .option("--no-chain", "leave out blocks and chain state, which peers can supply")
    .option(
      "--all-shards",
      "also save all shards at one revision (default on the root, if all run)",
    )
    .option("--no-all-shards", "save only the shard of this node")
    .option("--recipient <age1…>", "encrypt to this key (default: backup.recipients)", collect)
    .option(...jsonFlag)
    .action(saveFile);
  const list = parent
    .command("list [url]")
    .description("show what a continuous backup can restore (default: backup.url)");
  const verify = parent
    .command("verify [url]")
    .description("check all files, restore into a temporary home, and compare hashes");
  for (const command of [withStoreFlags(list), withStoreFlags(withPointFlags(verify))]) {
    command.option(...jsonFlag).action(async (url: string | undefined) => {
      const { json, ...ofFile } = parent.opts<BackupOptions>();
      const own = command.opts<InspectOptions>();
      const { location } = checkConfig({ home: home(), environment: process.env }).config.backup;
      // Before continuous backup these words were file names, and without it they still are.
      if (url === undefined && location === undefined && Object.keys(own).length === 0) {
        process.stderr.write(`backup.url is empty, so "${command.name()}" names the file\n`);
        return saveFile(command.name());
      }
      if (Object.keys(ofFile).some((name) => parent.getOptionValueSource(name) === "cli")) {
        const message = `these flags are for saving a file; name it ./${command.name()}`;
        throw new CommandError({ code: "ARGUMENT_INVALID", message });
      }
      const { listBackup, verifyBackup } = await import("./inspect.ts");
      const run = command === list ? listBackup : verifyBackup;
      return print(await run({ ...own, home: home(), url, json }));
    });
  }
  withStoreFlags(withPointFlags(withRestoreFlags(program.command("restore <file-or-url>"))))
    .description("make a home from a backup file or a continuous backup, with signing off")
    .option("--replace", "replace an existing home's records, and a file's configuration too")
    .option("--all-shards", "restore the keys of all shards, into one cluster without shards")
    .option(...jsonFlag)
    .action(async (file: string, own: RestoreHomeOptions) => {
      const { restore } = await import("./restore.ts");
      print(await restore({ ...own, home: home(), file }));
    });
}

function withPointFlags(command: Command): Command {
  return command
    .option("--to-time <time>", "the state at this time, as 2026-05-01T12:00:00Z (default: latest)")
    .option("--to-revision <number>", "the state just after this revision was written")
    .option("-i, --identity <file>", "decrypt with this file of `age-keygen`", collect);
}

function withStoreFlags(command: Command): Command {
  return command
    .option(
      "--from <name>",
      "a name, cluster id or timeline of `backup list`, if there are several",
    )
    .option("--s3-endpoint <url>", "the S3 server (default: backup.s3_endpoint)")
    .option("--s3-region <name>", "its region (default: backup.s3_region)")
    .option("--s3-path-style", "put the bucket in the path (default: backup.s3_path_style)")
    .option("--s3-credentials-file <file>", "its keys (default: backup.s3_credentials_file)");
}
