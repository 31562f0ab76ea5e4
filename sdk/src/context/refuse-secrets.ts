/**
 * Rejects secrets typed where others could see them: a memo is public for ever, an argument stays
 * in the shell's history, and an error would echo it. Runs before anything is signed or printed.
 */
import { bytesFromHex } from "@pyralog/chain/base";
import {
  accountFromSecretKey,
  holdsPhrase,
  keyLikeTextsIn,
  KeystoreError,
  loadCrypto,
} from "#keys";
import { isFile } from "#platform";
import type { CallContext } from "./call-context.ts";
import { CommandError } from "./command-error.ts";

/** Where the text was typed, which decides whether 64 hex digits may be a hash. */
export type Place = "argument" | "hash" | "memo";

/** @throws CommandError `SECRET_TYPED`, whose message omits the secret. */
export async function refuseSecrets(
  context: CallContext,
  typed: { readonly texts: readonly string[]; readonly place: Place },
): Promise<void> {
  const { texts, place } = typed;
  for (const text of texts) {
    if (await holdsPhrase(text)) throw secretTyped("a recovery phrase", place);
    for (const digits of keyLikeTextsIn(text)) {
      if (await isOwnKey(context, digits)) throw secretTyped("a secret key of yours", place);
    }
    if (!isKeyLike(text, place)) continue;
    throw secretTyped(
      place === "memo" ? "a secret key (a hash wants a word before it)" : "a secret key",
      place,
    );
  }
}

export function secretTyped(what: string, place: Place): CommandError {
  return new CommandError({
    code: "SECRET_TYPED",
    message:
      `${place === "memo" ? "the memo, which everybody can read," : "the command line"} seems to ` +
      `hold ${what}, so nothing was signed or sent. Secrets are only typed when they are ` +
      "asked for; remove this one from your shell's history",
  });
}

/**
 * Matches a text of 64 hex digits. In a memo, upper case is taken for one of this chain's hashes,
 * since wallets write secret keys in lower case.
 */
function isKeyLike(text: string, place: Place): boolean {
  if (place === "hash" || !/^(?:0x)?[0-9a-f]{64}$/i.test(text.trim())) return false;
  return place === "memo" ? /[a-f]/.test(text) : !isFile(text);
}

async function isOwnKey({ keystore }: CallContext, digits: string): Promise<boolean> {
  try {
    const { address } = accountFromSecretKey(bytesFromHex(digits), await loadCrypto());
    return keystore.holds(address);
  } catch (error) {
    if (error instanceof KeystoreError) return false;
    throw error;
  }
}
