import { usage } from "@pyralog/sdk/context";
import type { Context } from "./context.ts";
import { newPasswordFromFile } from "@pyralog/sdk/files";

/** Reads a new password from `--password-file`, or prompts for it twice. */
export async function newPassword(context: Context, name: string): Promise<string> {
  const { passwordFile } = context.options;
  if (passwordFile !== undefined) return newPasswordFromFile(passwordFile);
  return askTwice(context, name);
}

export async function askTwice(context: Context, name: string): Promise<string> {
  const first = await context.prompter.secret(`New password for ${name}`);
  const second = await context.prompter.secret("The same password again");
  if (first === second) return first;
  throw usage("the two passwords differ; nothing was stored, try again");
}
