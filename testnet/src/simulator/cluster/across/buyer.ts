/**
 * Buys keys with shielded payments. Some payments are false, and some spend notes that are
 * reserved, or that a plain transfer spends in the same block.
 */
import { bigEndian, createPrng, defined, emptyBytes, type Prng } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { acrossWires, bindingOf, sealPart } from "@pyralog/chain/modules";
import {
  assetOfCoin,
  bytesFromAddress,
  memoForCluster,
  sealOutput,
  type MadeNote,
  type NoteCipher,
  type ShieldedAddress,
} from "@pyralog/circuits/notes";
import { NoteWallet } from "../../shielded/index.ts";
import { readReservations, readTransfers } from "../../shielded/read-pool.ts";
import { simAccount, simChainId, simGasPrice, type SimAccount } from "../../sim-genesis.ts";
import { puts } from "./accounts.ts";
import type { RealChain } from "./real-chain.ts";

export const ordersPrefix = "b/order/";
/** Every cluster has a free grant for these keys, beside the priced one for orders. */
export const receiptsPrefix = "a/receipt/";
export const price = 1_000n;

export interface Purchase {
  readonly id: bigint;
  /** The key that it writes in each cluster, by the cluster's index. */
  readonly keys: ReadonlyMap<number, string>;
  readonly paid: bigint;
  /** Whether the sellers get their price, in a note that they can find. */
  readonly isFair: boolean;
}

interface Parts {
  readonly chain: RealChain;
  readonly account: SimAccount;
  /** The payee of all clusters. */
  readonly seller: ShieldedAddress;
  readonly cipher: NoteCipher;
  readonly seed: number;
  readonly sleep: (ms: number) => Promise<void>;
}

const tricks = ["too little", "unreadable note", "two sellers"] as const;
type Trick = (typeof tricks)[number] | undefined;
type Note = NoteWallet["notes"][number];

const pauseMsMax = 3_000;
const gasOfTransfer = 3_000_000n;
const gasLimit = 6_000_000n;
const fee = gasOfTransfer * simGasPrice;

export class Buyer {
  readonly wallet: NoteWallet;
  readonly purchases: Purchase[] = [];
  readonly #parts: Parts;
  readonly #prng: Prng;
  #drawn = 0n;

  constructor(parts: Parts) {
    const { chain, seed } = parts;
    this.#parts = parts;
    this.#prng = createPrng(seed);
    this.wallet = new NoteWallet({ proofs: chain.proofs, chainId: simChainId, seed });
  }

  deposit(): void {
    const { chain, account } = this.#parts;
    const message = this.wallet.deposit({ enters: 1_000n * fee, sender: account });
    chain.send({ by: account, message, gasLimit });
  }

  async work(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      await this.#parts.sleep(this.#prng.below(pauseMsMax));
      const note = this.#noteOf({ mayBeReserved: this.#prng.chance(1, 4) });
      if (note === undefined) continue;
      const drawn = this.#prng.below(10);
      if (drawn < 9) this.#buy(note, tricks[drawn]);
      if (drawn > 7) this.#transfer(note);
    }
  }

  buyFairly(): void {
    const note = this.#noteOf({ mayBeReserved: false });
    if (note !== undefined) this.#buy(note, undefined);
  }

  #noteOf({ mayBeReserved }: { readonly mayBeReserved: boolean }): Note | undefined {
    const { application } = this.#parts.chain;
    this.wallet.see(readTransfers(application, this.wallet.seen));
    const reserved = readReservations(application);
    return this.wallet.notes.find(({ nullifier }) => mayBeReserved || !reserved.has(nullifier));
  }

  #transfer(note: Note): void {
    const { chain, seed } = this.#parts;
    const by = simAccount(`once ${seed} ${this.#drawn++}`, chain.crypto);
    const message = this.wallet.transfer({ sender: by, fee }, [note]);
    chain.send({ by, message, gasLimit: gasOfTransfer });
  }

  #buy(note: Note, trick: Trick): void {
    const { chain, account, seed } = this.#parts;
    const { length } = chain.registered;
    const seller = this.#prng.below(length);
    const other = (seller + 1 + this.#prng.below(length - 1)) % length;
    const name = `${seed}.${this.#drawn}`;
    const keys = new Map([
      [seller, ordersPrefix + name],
      [other, (trick === "two sellers" ? ordersPrefix : receiptsPrefix) + name],
    ]);
    const paid = trick === "too little" ? price - 1n : price;
    const message = this.#messageOf({ note, keys, seller, paid, trick });
    const done = (id: bigint | undefined): void => {
      const isFair = trick === undefined;
      this.purchases.push({ id: defined(id, "a submission has an id"), keys, paid, isFair });
    };
    chain.send({ by: account, message, gasLimit, done });
  }

  #messageOf(
    order: Pick<Purchase, "keys" | "paid"> & {
      readonly note: Note;
      readonly seller: number;
      readonly trick: Trick;
    },
  ): Any {
    const { chain, account, seller, cipher } = this.#parts;
    const { crypto, registered } = chain;
    const entryOf = (index: number): RealChain["registered"][number] =>
      defined(registered[index], "each cluster is registered");
    const ephemeralSecret = this.#draw();
    const disclosure = { payee: bytesFromAddress(seller), ephemeralSecret };
    const parts = [...order.keys].map(([index, key]) => {
      const { operator, encryptionKey: publicKey } = entryOf(index);
      const txn = { compare: [], success: [puts(key, "bought")], failure: [] };
      const place = { chainId: simChainId, sender: account.bytes, cluster: operator.bytes };
      const sealing = { ...place, crypto, publicKey, entropy: this.#draw() };
      return {
        cluster: operator.validator,
        sealed: sealPart({ txn, replyKey: emptyBytes, disclosure }, sealing),
      };
    });
    const submit = { sender: account.address, parts, payments: [] };
    const isReadable = order.trick !== "unreadable note";
    const to = isReadable ? seller : { ...seller, encryptionKey: cipher.publicKeyOf(this.#draw()) };
    const memo = memoForCluster(entryOf(order.seller).operator.validator);
    const seal = (made: MadeNote): Uint8Array =>
      sealOutput(
        { ...made, asset: assetOfCoin, memo, to, ephemeralSecret },
        { outgoingKey: this.#draw(), cipher },
      ).ciphertext;
    const pays = { owner: seller.owner, amount: order.paid };
    const move = { sender: account, pays, seal, binding: bindingOf(submit) };
    const shieldedPayment = this.wallet.payment(move, [order.note]);
    const deadline = chain.height + 4n + BigInt(this.#prng.below(8));
    const { submitShieldedWire: wire } = acrossWires;
    return {
      typeUrl: `/${wire.name}`,
      value: wire.encode({ ...submit, deadline, shieldedPayment }),
    };
  }

  #draw(): Uint8Array {
    return sha256(bigEndian((BigInt(this.#parts.seed) << 64n) | this.#drawn++, 32));
  }
}
