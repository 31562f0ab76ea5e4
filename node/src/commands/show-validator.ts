import {
  homePaths,
  loadValidatorPublicKey,
  orThrow,
  requireNodeHome,
  validatorPublicKeyJson,
} from "#config";

/** The public key that a genesis file holds for this validator, as JSON. */
export function showValidator(home: string): string {
  requireNodeHome(home);
  const publicKey = orThrow(loadValidatorPublicKey(homePaths(home).validatorKey));
  return JSON.stringify(validatorPublicKeyJson({ publicKey }));
}
