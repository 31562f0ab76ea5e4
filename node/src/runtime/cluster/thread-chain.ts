/** The chain as the cluster's thread knows it: through messages to and from the node. */
import { CryptoError, type Crypto } from "@pyralog/chain/crypto";
import { emptyBytes } from "@pyralog/chain/base";
import { sealReads } from "@pyralog/chain/modules";
import { createAddress, type Address } from "@pyralog/chain/types";
import {
  InDoubtReporter,
  followChain,
  PartOpener,
  type ChainCall,
  type ChainRequest,
  type DueAnswer,
  type HeightsRead,
  type Recalled,
} from "#federation/cross-cluster";
import type { PreparedPart } from "#cluster/machine";
import type { ClusterMember } from "#cluster/drivers";
import { loadNoteCipher, systemEntropy, systemTimers } from "#io";
import type { Log } from "#ports";
import type { ClusterOrder } from "./thread-messages.ts";

interface Parts {
  readonly order: ClusterOrder;
  readonly member: Pick<ClusterMember, "machine" | "follow" | "heightDecided">;
  readonly crypto: Crypto;
  readonly log: Log;
  readonly tell: (asked: ChainRequest) => void;
}

const reportEveryMs = 500;

export class ThreadChain {
  readonly #parts: Parts;
  readonly #reads = new Map<number, (heights: HeightsRead) => void>();
  readonly #recalls = new Map<number, (recalled: Recalled | undefined) => void>();
  #count = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#report(new InDoubtReporter(parts.log));
  }

  /** Repeats until the thread ends. */
  #report(watch: InDoubtReporter): void {
    const { member, tell } = this.#parts;
    tell({ kind: "status", status: watch.look(member.machine.across) });
    systemTimers.after(reportEveryMs, () => this.#report(watch));
  }

  hear(call: ChainCall): void {
    const { member } = this.#parts;
    switch (call.kind) {
      case "follow":
        this.#follow(createAddress(call.cluster));
        return;
      case "height":
        member.heightDecided(call.height);
        return;
      case "heights":
        this.#reads.get(call.number)?.(call.heights);
        this.#reads.delete(call.number);
        return;
      case "recalled":
        this.#recalls.get(call.number)?.(call.recalled);
        this.#recalls.delete(call.number);
    }
  }

  #follow(cluster: Address): void {
    const { member, order, crypto, tell } = this.#parts;
    const opener = new PartOpener({ ...order, crypto, cluster, loadCipher: loadNoteCipher });
    const { deadlineHeightsMax, accountKeysMax } = order.config;
    followChain(member, {
      cluster,
      limits: { deadlineHeightsMax: BigInt(deadlineHeightsMax), accountKeysMax },
      initialHeight: order.initialHeight,
      open: (part) => opener.open(part),
      read: (from) =>
        new Promise<HeightsRead>((resolve) => {
          const number = ++this.#count;
          this.#reads.set(number, resolve);
          tell({ kind: "read", number, from });
        }).then((heights) => opener.prepare(heights)),
      recall: (gap) =>
        new Promise((resolve) => {
          const number = ++this.#count;
          this.#recalls.set(number, resolve);
          tell({ kind: "recall", number, gap });
        }),
      answer: (parts) =>
        tell({ kind: "answer", answers: parts.map((part) => this.#answerTo(part, cluster)) }),
    });
  }

  #answerTo(prepared: PreparedPart, cluster: Address): DueAnswer {
    const { part, isYes, reason } = prepared;
    const { id, deadline } = part;
    return { id, deadline, isYes, reason, sealedReads: this.#sealed(prepared, cluster) };
  }

  /** Encrypts the read values; empty if none were requested or the reply key is invalid. */
  #sealed({ part, reads }: PreparedPart, cluster: Address): Uint8Array {
    if (reads === undefined || part.replyKey.length === 0) return emptyBytes;
    const { crypto, order } = this.#parts;
    const to = { publicKey: part.replyKey, entropy: systemEntropy.bytes(32) };
    try {
      return sealReads(reads, { crypto, ...to, chainId: order.chainId, id: part.id, cluster });
    } catch (error) {
      if (error instanceof CryptoError) return emptyBytes;
      throw error;
    }
  }
}
