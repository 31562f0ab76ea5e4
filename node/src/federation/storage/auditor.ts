/**
 * Takes a cluster's turn in each open audit: as the owner's cluster it reveals the link, and as
 * the provider it sends the samples. It keeps nothing, so any member can carry on after a crash.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import type { Any, Message } from "@pyralog/chain/codec";
import { storageKeys, storageLimits, storageReplica, storageWires } from "@pyralog/chain/modules";
import { allPages, type AskApplication } from "#federation/cross-cluster";
import type { Log, Timers } from "#ports";
import type { ReadKey } from "./read-part.ts";

type Deal = storageWires.Deal;

export interface AuditorParts {
  readonly ask: AskApplication;
  readonly read: ReadKey;
  /** Of this cluster; empty while the registry does not name its agent. */
  readonly operator: () => string;
  /** Under proof of work, the blocks that become final before a new transaction can; else 0. */
  readonly finalityDepth: () => bigint;
  /** Sends a message from the agent's account, and resolves once the mempool has answered. */
  readonly send: (
    messageOf: (sender: string) => Any,
    timeoutBlocks: bigint,
  ) => Promise<Result<unknown, string>>;
  readonly timers: Pick<Timers, "pause">;
  readonly log: Log;
}

/** A follower waits so many blocks for its leader, and a message is repeated after as many. */
const patienceBlocks = 4n;

export class Auditor {
  readonly #parts: AuditorParts;
  /** By turn, the height from which this member looks at it again. */
  #nextHeights = new Map<string, bigint>();
  #isBusy = false;

  constructor(parts: AuditorParts) {
    this.#parts = parts;
  }

  /** For each new block. A block that comes while it works is skipped. */
  async block(height: bigint): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      const before = this.#nextHeights;
      this.#nextHeights = new Map();
      for (const deal of await this.#openAudits()) {
        const turn = `${deal.id} ${deal.status} ${deal.dueHeight}`;
        const next = before.get(turn) ?? 0n;
        const isDone = next <= height && (await this.#take(deal, height));
        this.#nextHeights.set(turn, isDone ? height + this.#patience : next);
      }
    } finally {
      this.#isBusy = false;
    }
  }

  get #patience(): bigint {
    return patienceBlocks + this.#parts.finalityDepth();
  }

  #send(messageOf: (sender: string) => Any): Promise<Result<unknown, string>> {
    const { send, finalityDepth } = this.#parts;
    return send(messageOf, BigInt(storageLimits.windowBlocks) + finalityDepth());
  }

  async #openAudits(): Promise<readonly Deal[]> {
    const [path, wires] = ["/pyralog.storage.v1.Query/Audits", storageWires.queryWires.Audits];
    const found = await allPages(
      (pagination) => this.#parts.ask({ path, wires, request: { pagination } }),
      ({ deals }) => deals,
    );
    // Before the upgrade `proofs` the chain has no such query.
    return found.kind === "ok" ? found.value : [];
  }

  /** False if the turn is to be looked at again with the next block. */
  async #take(deal: Deal, height: bigint): Promise<boolean> {
    const { read, operator } = this.#parts;
    const isRevealing = deal.status === storageWires.dealStatus.revealing;
    if (!isRevealing && deal.terms.provider !== operator()) return true;
    const index = storageKeys.replica(deal.id) + storageKeys.part("index");
    const stored = await read(isRevealing ? storageKeys.seed(deal.terms) : index);
    if (stored.kind === "refused") return false;
    const { value, isLeader } = stored.value;
    if (isRevealing && value === undefined) return true;
    const openedAt = deal.dueHeight - BigInt(storageLimits.windowBlocks);
    if (!isLeader && height < openedAt + this.#patience) return false;
    if (value === undefined) this.#report(deal, refused(`${index} is missing`));
    else
      this.#report(
        deal,
        await (isRevealing ? this.#reveal(deal, value) : this.#prove(deal, value)),
      );
    return true;
  }

  #report(deal: Deal, sent: Result<unknown, string>): void {
    // Another member was quicker.
    if (sent.kind === "ok" || sent.error.includes("does not wait for this")) return;
    const facts = { deal: deal.id, audit: storageReplica.auditOf(deal), reason: sent.error };
    const isRevealing = deal.status === storageWires.dealStatus.revealing;
    const what = isRevealing ? "reveal its link" : "prove its replica";
    this.#parts.log.write("warn", `a storage audit: the cluster cannot ${what}`, facts);
  }

  #reveal(deal: Deal, seed: Uint8Array): Promise<Result<unknown, string>> {
    const number = storageReplica.auditOf(deal);
    const link = storageReplica.linkOf(seed, { audits: deal.terms.audits, number });
    return this.#send((sender) => anyOf(storageWires.revealWire, { sender, id: deal.id, link }));
  }

  async #prove(deal: Deal, index: Uint8Array): Promise<Result<unknown, string>> {
    const found = await this.#samplesOf(deal, index);
    if (found.kind === "refused") return found;
    const samples = found.value;
    return this.#send((sender) => anyOf(storageWires.proveWire, { sender, id: deal.id, samples }));
  }

  async #samplesOf(
    deal: Deal,
    index: Uint8Array,
  ): Promise<Result<readonly storageWires.Sample[], string>> {
    const { read, timers } = this.#parts;
    const { terms, id } = deal;
    const prefix = storageKeys.replica(id);
    if (index.length !== terms.segments * 32) return refused(`${prefix}index is damaged`);
    const sampleAt = storageReplica.createSampler(index);
    const samples: storageWires.Sample[] = [];
    for (const spot of storageReplica.spotsOf(deal)) {
      await timers.pause();
      const key = prefix + storageKeys.part(spot.segment);
      const stored = await read(key);
      if (stored.kind === "refused") return stored;
      const { value: segment } = stored.value;
      if (segment === undefined) return refused(`${key} is missing`);
      const isWhole = segment.length === storageReplica.segmentBytesOf(terms);
      const sample = isWhole ? sampleAt(spot, segment) : undefined;
      if (sample === undefined || !storageReplica.isSampleOf(terms, { spot, sample })) {
        return refused(`${key} or the index is damaged`);
      }
      samples.push(sample);
    }
    return ok(samples);
  }
}

function anyOf<Value>(wire: Message<Value>, value: Value): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}
