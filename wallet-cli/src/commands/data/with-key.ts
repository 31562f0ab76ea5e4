import { usage } from "@pyralog/sdk/context";
import type { DataPlace } from "@pyralog/sdk/data";
import type { SecretPart } from "@pyralog/sdk/files";
import { loadDevPassword } from "#keystore";
import { Context } from "../context.ts";

/** Runs a command that needs both the key and a cluster. It asks for the key's password once. */
export function withKey<Words extends DataPlace>(
  command: (context: Context, words: Words) => Promise<void>,
): typeof command {
  return (context, words) => {
    if (words.passwordFile !== undefined && words.user === undefined) {
      throw usage("--user-password-file needs --user");
    }
    const passwordFile = words.passwordFile ?? context.options.passwordFile;
    return command(keeperFor(context, words), { ...words, passwordFile });
  };
}

function keeperFor(context: Context, { user }: DataPlace): Context {
  const { options, output, prompter, rpc, keystore, home } = context;
  const { passwordFile: _, ...others } = options;
  // A development key needs no password file, so with `--user` that file is the user's alone.
  const isOpen = keystore.show(context.fromName()).dev && loadDevPassword(home) !== undefined;
  return new KeyKeeper(isOpen && user !== undefined ? others : options, { output, prompter, rpc });
}

class KeyKeeper extends Context {
  #secret: Promise<SecretPart> | undefined;

  override unlock(name: string): Promise<SecretPart> {
    return (this.#secret ??= super.unlock(name));
  }
}
