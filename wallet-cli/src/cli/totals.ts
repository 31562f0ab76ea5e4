import type { Command } from "commander";
import { atPlace, placeIn } from "./data-place.ts";
import { givenIn, run, textOf } from "./run.ts";

const help = `
A total shows how many records there are and what a field sums to, and nothing else of them:
  pyralog proof total /accounts/ --field balance --decimals 2 --output ours.proof --from alice
  pyralog proof merge ours.proof theirs.proof --output all.proof
  pyralog proof verify all.proof`;

export function defineTotals(proof: Command): void {
  proof.addHelpText("after", help);
  defineTotal(proof);
  proof
    .command("merge <files...>")
    .description("merge the totals of several accounts, or machines' parts, into one proof")
    .option("--output <file>", "the proof's file", "merged.proof")
    .action(
      run(({ commands, context, args: files, own }) =>
        commands.mergeTotals(context, { files, output: textOf(own["output"]) }),
      ),
    );
  proof
    .command("commitments <account>")
    .description("list what an account has committed to for totals")
    .action(run(({ commands, context, args: [who = ""] }) => commands.listTotals(context, who)));
}

function defineTotal(proof: Command): void {
  atPlace(proof.command("total [prefix]"))
    .description("commit to the records under a prefix, and prove their count and a field's sum")
    .option("--field <name>", "a top-level field of the records' JSON")
    .option("--decimals <n>", "the most decimal places that an amount has (default: 0)")
    .option("--signed", "allow negative amounts")
    .option("--missing <refuse|zero>", "for a record without the field (default: refuse)")
    .option("--revision <n>", "an earlier revision (default: the current one)")
    .option("--output <file>", "the proof's file (default: total.proof, or part-I-of-N.proof)")
    .option("--restart", "read the records again, although an interrupted run could be resumed")
    .option("--commit-only", "commit and keep the snapshot, but prove nothing")
    .option("--snapshot <folder>", "prove a snapshot that was taken earlier; takes no prefix")
    .option("--part <i/n>", "with --snapshot: prove one machine's share, such as 2/4")
    .option("--user-password-file <file>", "the password of --user, if it is not the key's")
    .action(
      run(({ commands, context, args: [prefix], own }) =>
        commands.proveTotal(context, {
          records: {
            prefix,
            field: givenIn(own["field"]),
            decimals: givenIn(own["decimals"]),
            signed: own["signed"] === true,
            missing: givenIn(own["missing"]),
            revision: givenIn(own["revision"]),
            restart: own["restart"] === true,
            commitOnly: own["commitOnly"] === true,
            userPasswordFile: givenIn(own["userPasswordFile"]),
            ...placeIn(own),
          },
          output: givenIn(own["output"]),
          snapshot: givenIn(own["snapshot"]),
          part: givenIn(own["part"]),
        }),
      ),
    );
}
