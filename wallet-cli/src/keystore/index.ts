/**
 * The folder of a user's encrypted key files (Web3 Secret Storage v3). It signs nothing; secrets
 * leave only through `unlock`, never in an error.
 */
export { devPasswordPath, loadDevPassword } from "./dev-password.ts";
export { assertKeyFile } from "./key-file.ts";
export { isKeyName } from "./key-name.ts";
export { Keystore, type KeyToAdd } from "./keystore.ts";
