import { ChainError } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import type { Coin, FoundTx } from "#client";
import type { CallContext } from "#context";
import type { Account as Key } from "#keys";
import { bech32FromAddress } from "#text";

/** What one transaction does, whoever signs it. */
export interface Work {
  readonly messages: readonly Any[];
  /** What leaves the account besides the fee. */
  readonly spent: readonly Coin[];
  /** The same as a call, for a wallet that signs only Ethereum transactions. */
  readonly ethereum?: EthereumCall | undefined;
}

export interface EthereumCall {
  /** Undefined for contract creation. */
  readonly to: Uint8Array | undefined;
  readonly data: Uint8Array;
  readonly value: bigint;
}

/** A simulated transaction that is not signed yet. */
export interface Prepared {
  /** The most that it costs. */
  readonly fee: readonly Coin[];
  /**
   * Signs, sends, and waits for the block.
   * @throws ChainError `NOT_FINAL` if it may still take effect; after any other code it did not
   */
  readonly send: () => Promise<FoundTx>;
}

/** A wallet that keeps its key to itself. */
export interface ExternalSigner {
  readonly address: Uint8Array;
  prepare(context: CallContext, work: Work): Promise<Prepared>;
}

/** An account that can sign. It exposes only its address, so logs and errors leak no key. */
export class Account {
  /** The bech32 address, `pyr1…`. */
  readonly address: string;
  readonly #signer: Key | ExternalSigner;

  constructor(signer: Key | ExternalSigner) {
    this.address = bech32FromAddress(signer.address, "pyr");
    this.#signer = signer;
  }

  static signerOf(account: Account): Key | ExternalSigner {
    return account.#signer;
  }

  static bytesOf(account: Account): Uint8Array {
    return account.#signer.address;
  }

  /** @throws ChainError `SIGNER_UNSUPPORTED` for an external wallet */
  static keyOf(account: Account): Key {
    if ("secretKey" in account.#signer) return account.#signer;
    throw new ChainError({
      code: "SIGNER_UNSUPPORTED",
      message:
        "this needs keys derived from the account's secret key, which a wallet extension does " +
        "not reveal: use an account from a mnemonic",
    });
  }
}
