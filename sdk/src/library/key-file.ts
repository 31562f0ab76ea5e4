import { decryptKey, readTextFile } from "#files";
import { accountFromSecretKey, loadCrypto } from "#keys";
import { Account } from "#tx";

/**
 * From a file in Web3 Secret Storage v3, as this wallet and Ethereum's write them.
 * @throws Error with the code `PASSWORD_WRONG` or `KEY_FILE_INVALID`
 */
export async function accountFromKeyFile(path: string, password: string): Promise<Account> {
  const { secretKey } = await decryptKey(readTextFile(path), password);
  return new Account(accountFromSecretKey(secretKey, await loadCrypto()));
}
