/** `pyralog-network/keys`: accounts from a mnemonic or key file, derived as in the wallet. */
import { ChainError } from "@pyralog/chain/base";
import { decryptKey, readTextFile } from "#files";
import * as keystore from "#keys";
import { Account } from "#tx";

export type { Account };

const indexMax = 2 ** 31 - 1;

/** A new 24-word mnemonic. It controls the account: write it down and keep it secret. */
export function createPhrase(): string {
  return keystore.createPhrase(24);
}

/**
 * @param phrase BIP-39, in English
 * @param index which of its accounts: m/44'/60'/0'/0/index
 * @throws Error with the code `MNEMONIC_INVALID` or `INDEX_INVALID`; it does not hold the words
 */
export async function accountFromPhrase(phrase: string, index = 0): Promise<Account> {
  if (!Number.isInteger(index) || index < 0 || index > indexMax) {
    throw new ChainError({
      code: "INDEX_INVALID",
      message: `the index of an account is a whole number from 0 to ${indexMax}`,
    });
  }
  const crypto = await keystore.loadCrypto();
  return new Account(await keystore.accountFromPhrase({ words: phrase, index }, crypto));
}

/**
 * From a file in Web3 Secret Storage v3, as this wallet and Ethereum's write them.
 * @throws Error with the code `PASSWORD_WRONG` or `KEY_FILE_INVALID`
 */
export async function accountFromKeyFile(path: string, password: string): Promise<Account> {
  const { secretKey } = await decryptKey(readTextFile(path), password);
  return new Account(keystore.accountFromSecretKey(secretKey, await keystore.loadCrypto()));
}
