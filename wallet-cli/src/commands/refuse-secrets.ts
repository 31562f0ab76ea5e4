import { holdsPhrase, keyLikeTextsIn } from "@pyralog/sdk/keys";

/** Checks an unparsable command line, and the error message about it, for secrets. */
export async function holdsSecret(line: {
  readonly args: readonly string[];
  readonly message: string;
}): Promise<boolean> {
  return keyLikeTextsIn(line.message).length > 0 || (await holdsPhrase(line.args.join(" ")));
}
