/** `pyralog-network/keys`: accounts from a mnemonic, a key file or a wallet extension. */
import { ChainError } from "@pyralog/chain/base";
import * as keystore from "#keys";
import { Account } from "#tx";

export type { Account };
export {
  accountFromEthereum,
  accountFromKeplr,
  accountFromSigner,
  addToEthereum,
  addToKeplr,
  type EthereumProvider,
  type Keplr,
  type OfflineSigner,
} from "#signers";
export { accountFromKeyFile } from "./key-file.ts";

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
 * @param secretKey 64 hexadecimal digits, with or without 0x
 * @throws Error with the code `SECRET_KEY_INVALID`
 */
export async function accountFromSecretKey(secretKey: string): Promise<Account> {
  const bytes = keystore.secretKeyFromHex(secretKey);
  return new Account(keystore.accountFromSecretKey(bytes, await keystore.loadCrypto()));
}
