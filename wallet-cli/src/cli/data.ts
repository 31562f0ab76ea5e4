import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run, textOf, textsIn } from "./run.ts";

const prefix = ["--prefix", "all keys that begin so"] as const;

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
  atPlace(data.command("watch <key>"))
    .description("follow the changes of a record until Ctrl-C")
    .option(...prefix)
    .action(
      run(({ commands, context, args: [key = ""], own }) => {
        // Nothing else ends it when nobody reads on.
        process.stdout.once("error", () => process.exit());
        const keys = { key, isPrefix: own["prefix"] === true, ...placeIn(own) };
        return commands.watchRecords(context, keys);
      }),
    );
}

const acrossHelp = `
Steps: put KEY VALUE | get KEY | del KEY | if KEY = VALUE | if KEY missing | if KEY exists
Quotes hold together what has spaces. A file says the same in any number of lines:
  at c0  put /stock/7 sold
  at c1  if /order/7 = open  put /order/7 paid
  pay bob 5pyr`;

function defineAcross(data: Command): void {
  data
    .command("across")
    .description("change the data of several clusters, or of none")
    .option("--at <cluster steps...>", 'what one is to do: --at c0 "put /stock/7 sold"')
    .option("--pay <who amount...>", "what is paid if all agree: --pay bob 5pyr")
    .option("--file <file>", "all of that in a file")
    .option("--within <heights>", "how many blocks the clusters have to agree", "100")
    .addHelpText("after", acrossHelp)
    .action(
      run(({ commands, context, own }) =>
        commands.sendAcross(context, {
          at: textsIn(own["at"]),
          pay: textsIn(own["pay"]),
          file: givenIn(own["file"]),
          within: textOf(own["within"]),
        }),
      ),
    );
  data
    .command("outcome <number>")
    .description("what became of a transaction across clusters")
    .action(
      run(({ commands, context, args: [number = ""] }) => commands.showOutcome(context, number)),
    );
}
