/**
 * Writes a few keys in sequential transactions, and compares their fields at the home with a model
 * that ignores moves. A promotion may renumber revisions, but only upwards and in order.
 */
import { bytesFromText, textFromBytes, type Prng } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { violation } from "#checkers";
import { drawFrom } from "../draw-from.ts";
import type { SimFederation } from "./sim-federation.ts";

interface Modelled {
  readonly value: string;
  readonly version: number;
  /** The numbers of the transactions that created and last modified the key. */
  readonly create: number;
  readonly mod: number;
}

const names = ["a", "b", "c", "d", "e", "f"];
const pauseMsMax = 150;
const noOperation = etcd.requestOpWire.empty();

export class KeyModel {
  checks = 0;
  /** Set where the keys move between shards, which keeps their revisions. */
  keepsRevisions = false;
  readonly #federation: SimFederation;
  readonly #prefix: string;
  readonly #prng: Prng;
  readonly #keys = new Map<string, Modelled>();
  /** The transaction number of each revision that the client has seen. */
  readonly #meanings = new Map<bigint, number>();
  #done = 0;

  constructor(federation: SimFederation, prefix: string) {
    this.#federation = federation;
    this.#prefix = prefix;
    this.#prng = federation.world.prng.fork();
  }

  async work(isOver: () => boolean): Promise<void> {
    let writes = this.#draw();
    while (!isOver()) {
      const txn = this.#txnOf(writes);
      const site = this.#federation.site(this.#prng.below(this.#federation.sites.length));
      const name = drawFrom(this.#prng, site.running);
      if (name !== undefined)
        await site.attempt(name, () => site.replicator(name).propose({ txn }));
      const found = await this.#readAtHome();
      if (this.#isDone(found)) {
        this.#apply(writes);
        writes = this.#draw();
      }
      if (found !== undefined) site.failure ??= this.#check(found);
      await site.sleep(1 + this.#prng.below(pauseMsMax));
    }
  }

  /** This key counts the transactions, so that a resent one takes effect only once. */
  get #turnKey(): string {
    return `${this.#prefix}turn`;
  }

  #isDone(found: ReadonlyMap<string, etcd.KeyValue> | undefined): boolean {
    const turn = found?.get(this.#turnKey);
    return turn !== undefined && textFromBytes(turn.value) === String(this.#done + 1);
  }

  /** The keys of the next transaction, each with whether it is deleted. */
  #draw(): ReadonlyMap<string, boolean> {
    const written = names.filter(() => this.#prng.chance(1, 4));
    const writes = new Map(written.map((name) => [this.#prefix + name, this.#prng.chance(1, 4)]));
    return writes.set(this.#turnKey, false);
  }

  #txnOf(writes: ReadonlyMap<string, boolean>): etcd.TxnRequest {
    const value = bytesFromText(String(this.#done + 1));
    const success = [...writes].map(([name, isDeleted]) => {
      const key = bytesFromText(name);
      if (!isDeleted)
        return { ...noOperation, requestPut: { ...etcd.putRequestWire.empty(), key, value } };
      return {
        ...noOperation,
        requestDeleteRange: { ...etcd.deleteRangeRequestWire.empty(), key },
      };
    });
    const target = this.#done === 0 ? etcd.compareTarget.version : etcd.compareTarget.value;
    const turn = {
      key: bytesFromText(this.#turnKey),
      target,
      value: bytesFromText(String(this.#done)),
    };
    return { compare: [{ ...etcd.compareWire.empty(), ...turn }], success, failure: [] };
  }

  #apply(writes: ReadonlyMap<string, boolean>): void {
    const mod = ++this.#done;
    for (const [key, isDeleted] of writes) {
      const { create = mod, version = 0 } = this.#keys.get(key) ?? {};
      if (isDeleted) this.#keys.delete(key);
      else this.#keys.set(key, { value: String(mod), version: version + 1, create, mod });
    }
  }

  /** Undefined if no home answers. */
  async #readAtHome(): Promise<ReadonlyMap<string, etcd.KeyValue> | undefined> {
    const [key, rangeEnd] = [bytesFromText(this.#prefix), bytesFromText(`${this.#prefix}~`)];
    const range = { ...etcd.rangeRequestWire.empty(), key, rangeEnd };
    for (const site of this.#federation.sites) {
      const name = drawFrom(this.#prng, site.running);
      if (name === undefined) continue;
      const isHome = (): boolean =>
        site.member(name).machine.replicas.routes.checkLocal({ range }, "write") === undefined;
      if (!isHome()) continue;
      const found = await site.attempt(name, async (member) => {
        await member.readBarrier();
        return isHome() ? member.machine.range(range) : undefined;
      });
      if (found?.kind === "ok")
        return new Map(found.value.kvs.map((kv) => [textFromBytes(kv.key), kv]));
    }
    return undefined;
  }

  #check(found: ReadonlyMap<string, etcd.KeyValue>): Error | undefined {
    this.checks++;
    const revisions: (readonly [bigint, number])[] = [];
    for (const key of new Set([...found.keys(), ...this.#keys.keys()])) {
      const [kv, model] = [found.get(key), this.#keys.get(key)];
      if (kv === undefined || model?.value !== textFromBytes(kv.value)) return broken(key, "value");
      if (kv.version !== BigInt(model.version)) return broken(key, "version");
      revisions.push([kv.createRevision, model.create], [kv.modRevision, model.mod]);
    }
    for (const [revision, number] of revisions) {
      const isOrdered = revisions.every(([other, its]) => revision < other === number < its);
      if (!isOrdered) return broken(this.#prefix, "order of revisions");
      const fault = this.#checkMeaning(revision, number);
      if (fault !== undefined) return broken(this.#prefix, fault);
      this.#meanings.set(revision, number);
    }
    return undefined;
  }

  /** A reused revision would make a client's earlier compare match a different write. */
  #checkMeaning(revision: bigint, number: number): string | undefined {
    for (const [earlier, its] of this.#meanings) {
      if (its < number && earlier >= revision) return "stale revision";
      if (this.keepsRevisions && its === number && earlier !== revision) return "changed revision";
    }
    return undefined;
  }
}

function broken(key: string, field: string): Error {
  return violation("KEY_FIELDS", { key, field });
}
