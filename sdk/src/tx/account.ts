import { bech32FromAddress } from "#text";
import type { Account as Key } from "#keys";

/** An account that can sign. It exposes only its address, so logs and errors leak no key. */
export class Account {
  /** The bech32 address, `pyr1…`. */
  readonly address: string;
  readonly #key: Key;

  constructor(key: Key) {
    this.address = bech32FromAddress(key.address, "pyr");
    this.#key = key;
  }

  static keyOf(account: Account): Key {
    return account.#key;
  }
}
