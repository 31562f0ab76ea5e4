import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run, textsIn } from "./run.ts";

const createHelp = `
Types: text, boolean, integer, bigint, double, decimal(digits,scale), date, timestamp,
timestamptz, uuid, json. Example:
  pyralog table create orders /orders/ "customer text not null, total decimal(18,2)"`;

const findHelp = `
Operators: = != < <= > >=. Example:
  pyralog data find orders customer=ada "total>=100"`;

const collect = (text: string, texts: readonly string[] = []): string[] => [...texts, text];

export function defineTable(group: Command): void {
  atPlace(group.command("create <name> <prefix> [columns]"))
    .description("name a prefix, and give types to the fields of its JSON records")
    .option("--strict", "refuse writes that do not fit")
    .option("--infer", "take the columns from the records; with --dry-run, only propose them")
    .addHelpText("after", createHelp)
    .action(
      run(({ commands, context, args: [name = "", prefix = "", columns = ""], own }) => {
        const flags = { isStrict: own["strict"] === true, infers: own["infer"] === true };
        return commands.createTable(context, { name, prefix, columns, ...flags, ...placeIn(own) });
      }),
    );
  atPlace(group.command("list"))
    .description("show the tables that you may read")
    .action(run(({ commands, context, own }) => commands.listTables(context, placeIn(own))));
  for (const [verb, description, command] of [
    ["show", "show a table's columns and indexes", "showTable"],
    ["check", "list the records that do not fit a table", "checkTable"],
    ["drop", "delete a definition and its indexes; the records stay", "dropTable"],
  ] as const) {
    atPlace(group.command(`${verb} <name>`))
      .description(description)
      .action(
        run(({ commands, context, args: [name = ""], own }) =>
          commands[command](context, { name, ...placeIn(own) }),
        ),
      );
  }
  defineAlter(group);
}

function defineAlter(group: Command): void {
  atPlace(group.command("alter <name>"))
    .description("change a table's columns or strictness; no record changes")
    .option("--add <columns>", 'new columns: --add "note text"', collect)
    .option("--change <columns>", 'new types: --change "total double not null"', collect)
    .option("--drop <column>", "a column to drop, with its index; may be repeated", collect)
    .option("--strict", "refuse writes that do not fit")
    .option("--no-strict", "accept every write")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.alterTable(context, {
          name,
          add: textsIn(own["add"]),
          change: textsIn(own["change"]),
          drop: textsIn(own["drop"]),
          isStrict: own["strict"] === undefined ? undefined : own["strict"] === true,
          ...placeIn(own),
        }),
      ),
    );
}

export function defineIndex(group: Command): void {
  atPlace(group.command("create <table> <column>"))
    .description("index a column, while clients go on")
    .option("--no-wait", "return at once; `index list` shows the progress")
    .action(
      run(({ commands, context, args: [table = "", column = ""], own }) => {
        const waits = own["wait"] !== false;
        return commands.createIndex(context, { table, column, waits, ...placeIn(own) });
      }),
    );
  atPlace(group.command("list [table]"))
    .description("show indexes, their progress and their size")
    .action(
      run(({ commands, context, args: [name = ""], own }) =>
        commands.listIndexes(context, { name, ...placeIn(own) }),
      ),
    );
  atPlace(group.command("drop <table> <column>"))
    .description("delete an index")
    .action(
      run(({ commands, context, args: [table = "", column = ""], own }) =>
        commands.dropIndex(context, { table, column, ...placeIn(own) }),
      ),
    );
}

export function defineFind(data: Command): void {
  atPlace(data.command("find <table> [conditions...]"))
    .description("read the records of a table that meet all conditions, by index if one fits")
    .option("--limit <n>", "at most this many records")
    .option("--revision <n>", "an earlier revision (default: the current one)")
    .addHelpText("after", findHelp)
    .action(
      run(({ commands, context, args: [table = "", ...conditions], own }) =>
        commands.findRecords(context, {
          table,
          conditions,
          limit: givenIn(own["limit"]),
          revision: givenIn(own["revision"]),
          ...placeIn(own),
        }),
      ),
    );
}
