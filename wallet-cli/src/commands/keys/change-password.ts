import type { Context } from "../context.ts";
import { askTwice } from "../new-password.ts";
import { newPasswordFromFile } from "@pyralog/sdk/files";

/** Re-encrypts a key. The old password comes from `--password-file`, if given. */
export async function changePassword(
  context: Context,
  options: { readonly name: string; readonly newPasswordFile: string | undefined },
): Promise<void> {
  const { newPasswordFile } = options;
  const name = context.keyName(options.name);
  const from = await context.passwords(name);
  const to =
    newPasswordFile === undefined
      ? await askTwice(context, name)
      : newPasswordFromFile(newPasswordFile);
  await context.keystore.changePassword(name, { from, to });
  context.output.answer({
    json: { name, changed: true },
    text: `The password of ${name} is changed.`,
  });
}
