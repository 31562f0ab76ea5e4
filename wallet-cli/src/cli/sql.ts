import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run, textsIn } from "./run.ts";

const example = `
Examples:
  pyralog sql 'select * from orders where customer = $1' --param ada
  pyralog sql "select customer, sum(total) from records('/orders/') group by 1"`;

export function defineSql(sql: Command): void {
  atPlace(sql.argument("<query>", "one SELECT over named tables and records('PREFIX')"))
    .option(
      "--param <value>",
      "the value of $1, then of $2, …",
      (value: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), value],
    )
    .option("--revision <revision>", "read at a past revision; with shards, as root=42,s1=7")
    .option("--format <format>", "table, json or csv (default: table)")
    .addHelpText("after", example)
    .action(
      run(({ commands, context, args: [query = ""], own }) =>
        commands.runSql(context, {
          ...placeIn(own),
          query,
          parameters: textsIn(own["param"]),
          revisions: givenIn(own["revision"]),
          format: givenIn(own["format"]),
        }),
      ),
    );
}
