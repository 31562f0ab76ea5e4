import { hexFromBytes } from "@pyralog/chain/base";
import { ed25519Address } from "@pyralog/chain/crypto";
import { loadValidatorPublicKey, orThrow } from "#config";

/** The address of the validator key in that file, encrypted or not. @throws ConfigError */
export function keyAddress(file: string): string {
  return hexFromBytes(ed25519Address(orThrow(loadValidatorPublicKey(file)))).toUpperCase();
}
