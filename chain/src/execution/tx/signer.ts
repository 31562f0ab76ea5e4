import { signMode, type ModeInfo, type SignerInfo } from "#codec";
import type { Crypto } from "#crypto";
import type { Address } from "#types";
import { accountKeyFromAny, addressOfKey, equalKeys, type AccountKey } from "./account-key.ts";

/** Nearly everybody signs so: one object serves all. */
const direct: ModeInfo = { single: { mode: signMode.direct }, multi: undefined };

/** Whom a signature was found to speak for. */
interface Accepted {
  readonly key: AccountKey;
  readonly accountNumber: bigint;
}

/**
 * One signer as a transaction names it, with what was found out and need not be found out again
 * when the same bytes stand in a block. Only a positive verdict is kept, for exactly the account
 * and key that it was given for; the sequence is the transaction's own, and the chain is the same
 * as long as the process runs.
 */
export class Signer {
  readonly publicKey: AccountKey | undefined;
  readonly modeInfo: ModeInfo | undefined;
  readonly sequence: bigint;
  readonly #crypto: Crypto;
  #keyAddress: Address | undefined;
  #acceptedKey: AccountKey | undefined;
  #acceptedNumber = 0n;

  /** @throws TxError `TX_DECODE` or `INVALID_PUBKEY` */
  constructor({ publicKey, modeInfo, sequence }: SignerInfo, crypto: Crypto) {
    this.publicKey = publicKey === undefined ? undefined : accountKeyFromAny(publicKey);
    this.modeInfo = isDirect(modeInfo) ? direct : modeInfo;
    this.sequence = sequence;
    this.#crypto = crypto;
  }

  /** The address that the key derives, found once. @throws TxError `INVALID_PUBKEY` */
  keyAddress(): Address | undefined {
    if (this.publicKey !== undefined) {
      this.#keyAddress ??= addressOfKey(this.publicKey, this.#crypto);
    }
    return this.#keyAddress;
  }

  isAccepted({ key, accountNumber }: Accepted): boolean {
    return (
      this.#acceptedKey !== undefined &&
      this.#acceptedNumber === accountNumber &&
      equalKeys(this.#acceptedKey, key)
    );
  }

  accept({ key, accountNumber }: Accepted): void {
    // An equal key is here already: the account's own copy need not wait with the transaction.
    const isNamed = this.publicKey !== undefined && equalKeys(this.publicKey, key);
    this.#acceptedKey = isNamed ? this.publicKey : key;
    this.#acceptedNumber = accountNumber;
  }
}

function isDirect(mode: ModeInfo | undefined): boolean {
  return mode?.single?.mode === signMode.direct && mode.multi === undefined;
}
