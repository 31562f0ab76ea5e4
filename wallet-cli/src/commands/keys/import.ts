import { ChainError } from "@pyralog/chain/base";
import {
  accountFromPhrase,
  accountFromSecretKey,
  loadCrypto,
  secretKeyFromHex,
} from "@pyralog/sdk/keys";
import { assertKeyFile } from "#keystore";
import { decryptKey, readTextFile, type SecretPart } from "@pyralog/sdk/files";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { newPassword } from "../new-password.ts";
import { passwordsFromFile } from "../password-file.ts";

export interface ImportOptions {
  readonly name: string;
  /** The account index under the mnemonic: m/44'/60'/0'/0/index. */
  readonly index: string;
  /** Prompt for a secret key instead of a mnemonic. */
  readonly privateKey: boolean;
  /** A Web3 Secret Storage v3 file of another wallet. */
  readonly keystore: string | undefined;
}

export async function importKey(context: Context, options: ImportOptions): Promise<void> {
  const { name } = options;
  context.keystore.assertFree(name);
  const secret = await askForSecret(context, options);
  const { publicKey, address } = accountFromSecretKey(secret.secretKey, await loadCrypto());
  const password = await newPassword(context, name);
  await context.keystore.add([{ name, address, publicKey, dev: false, secret }], password);
  const spelled = context.spelled(address, context.prefix);
  context.output.answer({
    json: { name, ...spelled },
    text: `${name}  ${spelled.address}  ${spelled.hex}`,
  });
}

async function askForSecret(context: Context, options: ImportOptions): Promise<SecretPart> {
  const { prompter } = context;
  if (options.keystore !== undefined) {
    const text = keyFileText(options.keystore);
    assertKeyFile(text);
    return decryptKey(text, await keyFilePasswords(context, options.keystore));
  }
  if (options.privateKey) {
    return { secretKey: secretKeyFromHex(await prompter.secret("Secret key (64 digits)")) };
  }
  const words = await prompter.secret("Recovery phrase");
  const phrase = {
    words: words.trim().split(/\s+/).join(" ").toLowerCase(),
    index: indexFrom(options.index),
  };
  const { secretKey } = await accountFromPhrase(phrase, await loadCrypto());
  return { secretKey, phrase };
}

/** `--password-file` is for the new key; if nothing is piped in, it opens the file too. */
async function keyFilePasswords(context: Context, path: string): Promise<readonly string[]> {
  const { passwordFile } = context.options;
  try {
    return [await context.prompter.secret(`Password of ${path}`)];
  } catch (error) {
    const isUnasked = error instanceof CommandError && error.code === "CANNOT_ASK";
    if (!isUnasked || passwordFile === undefined) throw error;
    return passwordsFromFile(passwordFile);
  }
}

function keyFileText(path: string): string {
  try {
    return readTextFile(path);
  } catch (error) {
    if (error instanceof ChainError) throw error;
    throw usage(`the key file ${path} cannot be read; check its path and its mode`);
  }
}

function indexFrom(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw usage(`--index ${text} cannot be; write a whole number such as 0`);
}
