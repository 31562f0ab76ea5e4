/** A model of the chain's two-phase commit: heights with submissions, votes and decisions. */
import { emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { HeightEvents } from "@pyralog/chain/modules";
import { createAddress, type Address } from "@pyralog/chain/types";
import type { PreparedPart } from "@pyralog/node/cluster/machine";
import type {
  HeightsRead,
  OpenedPart,
  SubmittedPart,
} from "@pyralog/node/federation/cross-cluster";
import type { Coordinator } from "./joined-clusters.ts";

export interface Submission {
  /** By cluster index. */
  readonly parts: ReadonlyMap<number, etcd.TxnRequest>;
  /** The deadline, in heights. */
  readonly heightsMax: number;
}

interface Waiting {
  readonly deadline: bigint;
  /** Each cluster's vote, by cluster index. */
  readonly answers: Map<number, boolean | undefined>;
}

interface Answer {
  readonly cluster: number;
  readonly part: PreparedPart;
}

/** Small, so that a lagging cluster needs many reads. */
const heightsAtOnce = 5;

export class SimChain implements Coordinator {
  readonly outcomes = new Map<bigint, boolean>();
  /** The values read by each cluster whose vote counted. */
  readonly reads = new Map<bigint, etcd.TxnResponse[]>();
  readonly #heights: HeightEvents[] = [];
  readonly #waiting = new Map<bigint, Waiting>();
  readonly #submitted: { readonly id: bigint; readonly submission: Submission }[] = [];
  readonly #answered: Answer[] = [];
  #count = 0n;

  get height(): bigint {
    return BigInt(this.#heights.length);
  }

  get waitingCount(): number {
    return this.#waiting.size + this.#submitted.length;
  }

  participantOf(cluster: number): ReturnType<Coordinator["participantOf"]> {
    return { cluster: addressOf(cluster), open: openPart };
  }

  submit(submission: Submission): bigint {
    const id = ++this.#count;
    this.#submitted.push({ id, submission });
    return id;
  }

  answer(cluster: number, parts: readonly PreparedPart[]): void {
    this.#answered.push(...parts.map((part) => ({ cluster, part })));
  }

  /** Produces the next height. */
  decide(): void {
    const height = this.height + 1n;
    const answered = this.#answered.splice(0).filter((answer) => this.#isFirst(answer));
    const submitted = this.#submitted.splice(0).flatMap((one) => this.#admit(one, height));
    const decided = [...this.#waiting].flatMap(([id, { answers, deadline }]) => {
      const all = [...answers.values()];
      const isCommitted = all.every((isYes) => isYes === true);
      if (!isCommitted && !all.includes(false) && height < deadline) return [];
      this.#waiting.delete(id);
      this.outcomes.set(id, isCommitted);
      return [{ id, isCommitted }];
    });
    this.#heights.push({
      height,
      submitted,
      answered: answered.map(({ cluster, part: { part, isYes } }) => ({
        id: part.id,
        cluster: addressOf(cluster),
        isYes,
      })),
      decided,
    });
  }

  read(from: bigint): HeightsRead {
    return readFrom(this.#heights, from);
  }

  #admit(
    { id, submission }: { readonly id: bigint; readonly submission: Submission },
    height: bigint,
  ): readonly SubmittedPart[] {
    const { parts, heightsMax } = submission;
    const deadline = height + BigInt(heightsMax);
    const answers = new Map([...parts.keys()].map((cluster) => [cluster, undefined]));
    this.#waiting.set(id, { deadline, answers });
    return [...parts].map(([cluster, txn]) => ({
      id,
      sender: simSender,
      cluster: addressOf(cluster),
      sealed: etcd.txnRequestWire.encode(txn),
      deadline,
    }));
  }

  /** Only a cluster's first vote counts, and none after the outcome. */
  #isFirst({ cluster, part: { part, isYes, reads } }: Answer): boolean {
    const answers = this.#waiting.get(part.id)?.answers;
    if (answers === undefined || answers.get(cluster) !== undefined) return false;
    answers.set(cluster, isYes);
    if (reads !== undefined) {
      this.reads.set(part.id, [...(this.reads.get(part.id) ?? []), reads]);
    }
    return true;
  }
}

/** `all` has every height from 1 on. */
export function readFrom(all: readonly HeightEvents[], from: bigint): HeightsRead {
  const start = Number(from) - 1;
  const heights = all.slice(start, start + heightsAtOnce);
  const events = heights.filter(
    ({ submitted, answered, decided }) => submitted.length + answered.length + decided.length > 0,
  );
  return { base: 1n, through: BigInt(start + heights.length), events };
}

export const simSender: Address = createAddress(new Uint8Array(20).fill(0xaa));

function addressOf(cluster: number): Address {
  return createAddress(new Uint8Array(20).fill(cluster + 1));
}

/** Parts are not encrypted in this model. */
function openPart({ sealed }: Pick<SubmittedPart, "sealed">): OpenedPart {
  return { txn: etcd.txnRequestWire.decode(sealed), replyKey: emptyBytes, payment: undefined };
}
