import type { Command } from "commander";
import { atCluster, atPlace, clusterIn, placeIn } from "./data-place.ts";
import { givenIn, run, textsIn, type OwnOptions } from "./run.ts";

const revision = "--revision <n>";
const cluster = ["--cluster <name>", "the cluster that must have anchored the log"] as const;
const collect = (text: string, texts: readonly string[] = []): string[] => [...texts, text];

export function defineHistory(group: Command): void {
  atPlace(group.command("enable <prefix>"))
    .description("log every change under a prefix from now on; a log cannot be removed")
    .action(
      run(({ commands, context, args: [prefix = ""], own }) =>
        commands.enableLog(context, { prefix, ...placeIn(own) }),
      ),
    );
  atPlace(group.command("list"))
    .description("show the logged prefixes that you may read")
    .action(run(({ commands, context, own }) => commands.listLogs(context, placeIn(own))));
  atPlace(group.command("log <key>"))
    .description("show who changed a key, and when; newest first")
    .option("--prefix", "all keys that begin with it, key by key")
    .option(revision, "leave out later changes")
    .option("--limit <n>", "at most this many changes")
    .action(
      run(({ commands, context, args: [key = ""], own }) =>
        commands.showChanges(context, {
          key,
          isPrefix: own["prefix"] === true,
          revision: givenIn(own["revision"]),
          limit: givenIn(own["limit"]),
          ...placeIn(own),
        }),
      ),
    );
  defineProofs(group);
  defineAnchors(group);
  atPlace(group.command("erase <key>"))
    .description("delete a record, and remove its values from the log for good")
    .option("--compact", "also compact the store, which ends reads of all older revisions")
    .action(
      run(({ commands, context, args: [key = ""], own }) =>
        commands.eraseKey(context, { key, compact: own["compact"] === true, ...placeIn(own) }),
      ),
    );
}

function defineProofs(group: Command): void {
  withAnchor(group.command("prove <key>"))
    .description("write a proof of a key's last change")
    .option(revision, "the last change up to this revision")
    .option("--no-value", "prove only who changed the key, and when")
    .option("--anchor-wait <seconds>", "how long to wait for the change's anchor (default: 90)")
    .option("--output <file>", "- is standard output (default: history-LOG-ENTRY.json)")
    .action(
      run(({ commands, context, args: [key = ""], own }) =>
        commands.proveKey(context, {
          key,
          revision: givenIn(own["revision"]),
          withoutValue: own["value"] === false,
          output: givenIn(own["output"]),
          wait: givenIn(own["anchorWait"]),
          ...anchorIn(own),
          ...placeIn(own),
        }),
      ),
    );
  withAnchor(group.command("audit <prefix>"))
    .description("replay a log, and compare it with its anchor and the records")
    .option(
      "--against <file>",
      "an earlier proof that the log must extend; may be repeated",
      collect,
    )
    .action(
      run(({ commands, context, args: [prefix = ""], own }) =>
        commands.auditLog(context, {
          prefix,
          against: textsIn(own["against"]),
          ...anchorIn(own),
          ...placeIn(own),
        }),
      ),
    );
}

function defineAnchors(group: Command): void {
  group
    .command("verify <file>")
    .description("check a proof against the chain; with --trust, by the light client")
    .option(...cluster)
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.verifyProofFile(context, { file, cluster: givenIn(own["cluster"]) }),
      ),
    );
  atCluster(group.command("break [prefix]"))
    .description("as the operator, declare in public that a log has lost anchored changes")
    .requiredOption("--reason <text>", "stays on the chain for good")
    .option("--log <id>", "in place of a prefix: an anchored log that the cluster no longer has")
    .action(
      run(({ commands, context, args: [prefix], own }) =>
        commands.declareBreak(context, {
          prefix,
          log: givenIn(own["log"]),
          reason: givenIn(own["reason"]) ?? "",
          ...clusterIn(own),
        }),
      ),
    );
}

function withAnchor(command: Command): Command {
  return atPlace(command)
    .option(...cluster)
    .option("--no-anchor", "do without the chain, and take the cluster's word for the log's head");
}

function anchorIn(own: OwnOptions): {
  readonly usesAnchor: boolean;
  readonly cluster: string | undefined;
} {
  return { usesAnchor: own["anchor"] !== false, cluster: givenIn(own["cluster"]) };
}
