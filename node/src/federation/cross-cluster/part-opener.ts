/** Decrypts a cluster's parts, and checks the shielded payments that they disclose. */
import type { etcd } from "@pyralog/chain/codec";
import type { Crypto } from "@pyralog/chain/crypto";
import { defined } from "@pyralog/chain/base";
import { openPart, type acrossWires } from "@pyralog/chain/modules";
import type { Address } from "@pyralog/chain/types";
import type { amountDisclosed, NoteCipher } from "@pyralog/circuits/notes";
import type { HeightsRead, OpenedPart, SealedPart } from "./machine/participant.ts";

interface Parts {
  readonly crypto: Crypto;
  readonly chainId: string;
  /** The address of the cluster's operator. */
  readonly cluster: Address;
  /** The agent's X25519 secrets, the current one first. */
  readonly encryptionKeys: readonly Uint8Array[];
  readonly loadCipher: () => Promise<NoteCipher>;
}

export class PartOpener {
  readonly #parts: Parts;
  #notes: { readonly amountOf: typeof amountDisclosed; readonly cipher: NoteCipher } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Loads what `open` needs for these heights. Most clusters never need the code for notes. */
  async prepare(heights: HeightsRead): Promise<HeightsRead> {
    const parts = heights.events.flatMap(({ submitted }) => submitted);
    if (parts.some(({ shielded }) => shielded !== undefined)) await this.load();
    return heights;
  }

  async load(): Promise<void> {
    if (this.#notes !== undefined) return;
    const notes = await import("@pyralog/circuits/notes");
    this.#notes = { amountOf: notes.amountDisclosed, cipher: await this.#parts.loadCipher() };
  }

  /** Returns undefined if no key decrypts the part. */
  open(part: SealedPart): OpenedPart | undefined {
    const { crypto, chainId, cluster, encryptionKeys } = this.#parts;
    const { sender, sealed } = part;
    for (const secretKey of encryptionKeys) {
      const opened = openPart({ chainId, sender, cluster, crypto, secretKey, sealed });
      if (opened === undefined) continue;
      const { txn, replyKey, disclosure } = opened;
      return { txn, replyKey, payment: this.#paymentOf(disclosure, part) };
    }
    return undefined;
  }

  #paymentOf(
    disclosure: acrossWires.Disclosure | undefined,
    { shielded }: SealedPart,
  ): etcd.PartPayment | undefined {
    if (disclosure === undefined || shielded === undefined) return undefined;
    const { amountOf, cipher } = defined(this.#notes, "heights are prepared before they are read");
    const { outputs, isOnlyPart } = shielded;
    const amount = amountOf(disclosure, { outputs, cluster: this.#parts.cluster, cipher });
    if (amount === undefined) return undefined;
    return { payee: disclosure.payee, amount: amount.toString(), isOnlyPart };
  }
}
