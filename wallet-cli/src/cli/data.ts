import type { Command } from "commander";
import { defineCommitments } from "./commitments.ts";
import { atPlace, placeIn } from "./data-place.ts";
import { defineCrdts } from "./replica.ts";
import { givenIn, run, textOf, textsIn } from "./run.ts";
import { provingKey } from "./shield.ts";
import { defineFind } from "./table.ts";

const prefix = ["--prefix", "all keys with this prefix"] as const;

export function defineData(data: Command): void {
  defineAcross(data);
  atPlace(data.command("put <key> <value>"))
    .description("store a record: data put colour red")
    .action(
      run(({ commands, context, args: [key = "", value = ""], own }) =>
        commands.putRecord(context, { key, value, ...placeIn(own) }),
      ),
    );
  atPlace(data.command("get <key>"))
    .description("read a record")
    .option(...prefix)
    .action(
      run(({ commands, context, args: [key = ""], own }) =>
        commands.getRecords(context, { key, isPrefix: own["prefix"] === true, ...placeIn(own) }),
      ),
    );
  atPlace(data.command("remove <key>"))
    .description("delete a record")
    .option(...prefix)
    .action(
      run(({ commands, context, args: [key = ""], own }) =>
        commands.deleteRecords(context, { key, isPrefix: own["prefix"] === true, ...placeIn(own) }),
      ),
    );
  defineFind(data);
  defineTransfers(data);
  defineCrdts(data);
  defineCommitments(data);
  atPlace(data.command("watch <key>"))
    .description("follow the changes of a record until Ctrl-C")
    .option(...prefix)
    .action(
      run(({ commands, context, args: [key = ""], own }) => {
        // Exit when the reader closes the pipe, since nothing else would end the watch.
        process.stdout.once("error", () => process.exit());
        const keys = { key, isPrefix: own["prefix"] === true, ...placeIn(own) };
        return commands.watchRecords(context, keys);
      }),
    );
}

const formatsHelp = `
JSON Lines has one object a line, with keyBase64 or valueBase64 for binary data:
  {"key": "colour", "value": "red"}
CSV has a header; "base64" in the optional column encoding marks binary data:
  key,value
  colour,red`;

function defineTransfers(data: Command): void {
  atPlace(data.command("import <file>"))
    .description("store the records of a file; - is standard input")
    .option("--format <jsonl|csv>", "the file's format (default: by its content)")
    .addHelpText("after", formatsHelp)
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.importRecords(context, { file, format: givenIn(own["format"]), ...placeIn(own) }),
      ),
    );
  atPlace(data.command("export [file]"))
    .description("write the records of one revision to a file, or to standard output")
    .option("--prefix <text>", "only keys with this prefix")
    .option("--revision <n>", "an earlier revision (default: the current one)")
    .option("--format <jsonl|csv>", "the file's format (default: csv for *.csv, else jsonl)")
    .addHelpText("after", formatsHelp)
    .action(
      run(({ commands, context, args: [file = "-"], own }) =>
        commands.exportRecords(context, {
          file,
          prefix: textOf(own["prefix"]),
          revision: givenIn(own["revision"]),
          format: givenIn(own["format"]),
          ...placeIn(own),
        }),
      ),
    );
}

const acrossHelp = `
Steps: put KEY VALUE | get KEY | del KEY | if KEY = VALUE | if KEY missing | if KEY exists
Quote keys and values that contain spaces. A file has the same steps, on any number of lines:
  at c0  put /stock/7 sold
  at c1  if /order/7 = open  put /order/7 paid
  pay bob 5pyr
  pay-shielded pyrshield1… 5pyr`;

function defineAcross(data: Command): void {
  data
    .command("across")
    .description("run an atomic cross-cluster transaction")
    .option("--at <cluster steps...>", 'one cluster\'s steps: --at c0 "put /stock/7 sold"')
    .option("--pay <who amount...>", "a payment, made on commit: --pay bob 5pyr")
    .option("--pay-shielded <address amount...>", "a private payment from your shielded balance")
    .option("--paid-at <cluster>", "the cluster that may check it (default: the first)")
    .option(...provingKey)
    .option("--file <file>", "read steps and payments from a file")
    .option("--within <heights>", "the deadline for the clusters' votes, in blocks", "100")
    .addHelpText("after", acrossHelp)
    .action(
      run(({ commands, context, own }) =>
        commands.sendAcross(context, {
          at: textsIn(own["at"]),
          pay: textsIn(own["pay"]),
          payShielded: textsIn(own["payShielded"]),
          paidAt: givenIn(own["paidAt"]),
          file: givenIn(own["file"]),
          within: textOf(own["within"]),
        }),
      ),
    );
  data
    .command("outcome <number>")
    .description("show the outcome of a cross-cluster transaction")
    .option("--reads", "also show the values that --from bought with a shielded payment")
    .action(
      run(({ commands, context, args: [text = ""], own }) =>
        commands.showOutcome(context, { text, hasReads: own["reads"] === true }),
      ),
    );
}
