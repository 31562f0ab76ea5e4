/**
 * Rejects secrets typed where others could see them: a memo is public for ever, an argument stays
 * in the shell's history, and an error would echo it. Runs before anything is signed or printed.
 */
import { holdsPhrase, keyLikeTextsIn } from "@pyralog/sdk/keys";

/** Checks an unparsable command line, and the error message about it, for secrets. */
export async function holdsSecret(line: {
  readonly args: readonly string[];
  readonly message: string;
}): Promise<boolean> {
  return keyLikeTextsIn(line.message).length > 0 || (await holdsPhrase(line.args.join(" ")));
}
