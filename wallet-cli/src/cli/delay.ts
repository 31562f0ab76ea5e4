import type { Command } from "commander";
import { givenIn, run, type OwnOptions } from "./run.ts";

function withAmount(command: Command): Command {
  return command
    .option("--squarings <n>", "the sequential work, such as 5000000")
    .option("--for <duration>", "instead: as many as this machine does in 30s, 12h or 7d");
}

function amountIn(own: OwnOptions): Record<"squarings" | "duration", string | undefined> {
  return { squarings: givenIn(own["squarings"]), duration: givenIn(own["for"]) };
}

export function defineTimelock(timelock: Command): void {
  withAmount(timelock.command("seal <file>"))
    .description("encrypt a file so that opening it takes sequential work")
    .option("--output <file>", "the locked file (default: FILE.timelock)")
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.sealFile(context, { ...amountIn(own), file, to: givenIn(own["output"]) }),
      ),
    );
  timelock
    .command("open <file>")
    .description("do the work and decrypt; resumes after an interruption")
    .option("--output <file>", "the opened file (default: FILE without .timelock)")
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.openFile(context, { file, to: givenIn(own["output"]) }),
      ),
    );
}

export function defineVdf(vdf: Command): void {
  withAmount(vdf.command("eval <input>"))
    .description("compute the output for a text, with a proof")
    .option("--output <file>", "the result's file (default: standard output)")
    .action(
      run(
        ({ commands, context, args: [input = ""], own }) =>
          commands.evaluateVdf(context, { ...amountIn(own), input, file: givenIn(own["output"]) }),
        "hash",
      ),
    );
  vdf
    .command("verify <file>")
    .description("check a result in milliseconds")
    .action(run(({ commands, context, args: [file = ""] }) => commands.verifyVdf(context, file)));
}
