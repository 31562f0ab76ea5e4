/** Dispatches a parsed command line to `#commands`, which is loaded only then. */
import { Command } from "commander";
import type * as CommandsModule from "#commands";

/** The command's own options, by their names in camel case. */
export type OwnOptions = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** Options whose value may be 64 hexadecimal digits. */
interface Hashes {
  readonly beacon?: string;
  readonly root?: string;
  readonly signers?: string;
  readonly log?: string;
}

interface Call {
  readonly commands: typeof CommandsModule;
  readonly context: CommandsModule.Context;
  /** The positional arguments. */
  readonly args: readonly string[];
  readonly own: OwnOptions;
}

export function run(
  act: (call: Call) => Promise<void> | void,
  place: CommandsModule.Place = "argument",
): (...values: unknown[]) => Promise<void> {
  return async (...values) => {
    const command = values.at(-1);
    if (!(command instanceof Command)) return;
    const commands = await import("#commands");
    const options = command.optsWithGlobals<CommandsModule.GlobalOptions & Hashes>();
    const { args } = command;
    process.exitCode = await commands.carryOut(options, async (context) => {
      const { memo: _, beacon = "", root = "", signers = "", log = "", ...others } = options;
      await commands.refuseSecrets(context, { texts: [beacon, root, signers, log], place: "hash" });
      await commands.refuseSecrets(context, { texts: args, place });
      await commands.refuseSecrets(context, { texts: textsOf(others), place: "argument" });
      commands.assertDelegable(context, nameOf(command));
      const verified = await commands.verifyIfAsked(context, nameOf(command));
      await act({ commands, context: verified, args, own: command.opts() });
    });
  };
}

/** The command's full name, such as `account balance`. */
function nameOf(command: Command): string {
  const { parent } = command;
  return parent === null ? "" : `${nameOf(parent)} ${command.name()}`.trim();
}

function textsOf(options: object): readonly string[] {
  const values: readonly unknown[] = Object.values(options).flat();
  return values.filter((value) => typeof value === "string");
}

/** All values of a repeatable option. */
export function textsIn(value: Call["own"][string]): readonly string[] {
  return typeof value === "object" ? value : [];
}

export function textOf(value: Call["own"][string]): string {
  return typeof value === "string" ? value : "";
}

export function givenIn(value: Call["own"][string]): string | undefined {
  return value === undefined ? undefined : textOf(value);
}
