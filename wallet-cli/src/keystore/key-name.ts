import { KeystoreError } from "@pyralog/sdk/keys";

const pattern = /^[a-z][a-z0-9_-]{0,31}$/;
/** Names that would be parsed as an address. */
const addressPattern = /^(?:0x|[a-z]+1[02-9ac-hj-np-z]{30})/;
/** Names that look like a mistyped address. Existing keys with such names still work. */
const addressLikePattern = /^[a-z0-9]+1[02-9ac-hj-np-z]{6,}$/;

/** A name must be a safe file name, and distinguishable from an address. */
export function isKeyName(text: string): boolean {
  return pattern.test(text) && !addressPattern.test(text);
}

/** @throws KeystoreError `KEY_NAME_INVALID` */
export function assertKeyName(name: string): void {
  if (!isKeyName(name)) throw nameInvalid(name);
}

/** The stricter check for a new key. @throws KeystoreError `KEY_NAME_INVALID` */
export function assertNewKeyName(name: string): void {
  if (!isKeyName(name) || addressLikePattern.test(name)) throw nameInvalid(name);
}

function nameInvalid(name: string): KeystoreError {
  return new KeystoreError({
    code: "KEY_NAME_INVALID",
    message:
      `"${name.slice(0, 40)}" cannot be the name of a key; take up to 32 lower-case letters, ` +
      "digits, - and _, a letter first, and nothing that looks like an address",
    facts: { name },
  });
}
