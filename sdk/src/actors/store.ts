/** The etcd calls that actors make, with text keys, over whichever endpoint answers. */
import type { SecureContextOptions } from "node:tls";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import { dataMethods, DataNode, hasStatus, type Method } from "#data";
import { Batcher } from "./batcher.ts";

export interface StoreOptions {
  readonly endpoints: readonly string[];
  readonly tls?: SecureContextOptions | undefined;
  readonly user?: { readonly name: string; readonly password: string } | undefined;
}

export interface Entry {
  readonly key: string;
  readonly value: string;
  readonly createRevision: bigint;
  readonly modRevision: bigint;
}

const pageKeys = 256n;
const [triesMax, pauseMs] = [10, 100];
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Prefixes end with a slash. */
const rangeOf = (prefix: string): { key: Uint8Array; rangeEnd: Uint8Array } => ({
  key: bytesFromText(prefix),
  rangeEnd: bytesFromText(`${prefix.slice(0, -1)}0`),
});

const op = (part: Partial<etcd.RequestOp>): etcd.RequestOp => ({
  ...etcd.requestOpWire.empty(),
  ...part,
});
const range = (part: Partial<etcd.RangeRequest>): etcd.RangeRequest => ({
  ...etcd.rangeRequestWire.empty(),
  ...part,
});

export const ops = {
  get: (key: string): etcd.RequestOp => op({ requestRange: range({ key: bytesFromText(key) }) }),
  list: (prefix: string): etcd.RequestOp => op({ requestRange: range(rangeOf(prefix)) }),
  count: (prefix: string): etcd.RequestOp =>
    op({ requestRange: range({ ...rangeOf(prefix), countOnly: true }) }),
  put: (key: string, { value, lease = 0n }: { value: string; lease?: bigint }): etcd.RequestOp =>
    op({
      requestPut: {
        ...etcd.putRequestWire.empty(),
        key: bytesFromText(key),
        value: bytesFromText(value),
        lease,
      },
    }),
  delete: (key: string): etcd.RequestOp =>
    op({ requestDeleteRange: { ...etcd.deleteRangeRequestWire.empty(), key: bytesFromText(key) } }),
};

/** Holds if the key was last written at this revision; with zero, if it does not exist. */
export function writtenAt(key: string, modRevision: bigint): etcd.Compare {
  const target = etcd.compareTarget.mod;
  return { ...etcd.compareWire.empty(), target, key: bytesFromText(key), modRevision };
}

export class Answer {
  readonly succeeded: boolean;
  readonly revision: bigint;
  readonly #responses: readonly etcd.ResponseOp[];

  constructor({ succeeded, header, responses }: etcd.TxnResponse) {
    this.succeeded = succeeded;
    this.revision = header?.revision ?? 0n;
    this.#responses = responses;
  }

  entries(operation: number): readonly Entry[] {
    return (this.#responses.at(operation)?.responseRange?.kvs ?? []).map((kv) => entryOf(kv));
  }

  count(operation: number): number {
    return Number(this.#responses.at(operation)?.responseRange?.count ?? 0n);
  }
}

function entryOf({ key, value, createRevision, modRevision }: etcd.KeyValue): Entry {
  return { key: decoder.decode(key), value: decoder.decode(value), createRevision, modRevision };
}

/** A shard did not answer in time, or its keys wait for one that does not. */
function isBetweenShards(error: unknown): boolean {
  const isLate = hasStatus(error, "deadlineExceeded") || hasStatus(error, "aborted");
  return isLate && /etcdserver: (?:shard|replica): /.test(String(error));
}

export class Store {
  readonly #options: StoreOptions;
  readonly #batcher = new Batcher((request) => this.#call(dataMethods.txn, request));
  #node: Promise<DataNode> | undefined;
  #turn = 0;
  #hasAnswered = false;
  #isClosed = false;

  constructor(options: StoreOptions) {
    this.#options = options;
  }

  /** Every transaction of actors is safe to repeat: its compares fail the second time. */
  async txn(request: Partial<etcd.TxnRequest>): Promise<Answer> {
    const whole = { compare: [], success: [], failure: [], ...request };
    return new Answer(await this.#call(dataMethods.txn, whole));
  }

  /** As `txn`, in one round trip with others that begin at the same time. */
  async batched({ compare, success }: Omit<etcd.TxnRequest, "failure">): Promise<Answer> {
    return new Answer(await this.#batcher.add({ compare, success, failure: [] }));
  }

  async get(key: string): Promise<Entry | undefined> {
    const { kvs } = await this.#call(dataMethods.range, range({ key: bytesFromText(key) }));
    return kvs.map((kv) => entryOf(kv))[0];
  }

  /** @yields the keys under the prefix page by page, all of one revision */
  async *pages(prefix: string): AsyncGenerator<{ entries: readonly Entry[]; revision: bigint }> {
    for (let request = range({ ...rangeOf(prefix), limit: pageKeys }); ;) {
      const { kvs, more, header } = await this.#call(dataMethods.range, request);
      const revision = request.revision === 0n ? (header?.revision ?? 0n) : request.revision;
      yield { entries: kvs.map((kv) => entryOf(kv)), revision };
      const last = kvs.at(-1);
      if (!more || last === undefined) return;
      request = { ...request, revision, key: Uint8Array.of(...last.key, 0) };
    }
  }

  /** @yields the puts after a revision @throws once the watch has ended, or the signal */
  async *watch(
    prefix: string,
    { after, signal }: { readonly after: bigint; readonly signal: AbortSignal },
  ): AsyncGenerator<Entry> {
    const from = { ...etcd.watchCreateRequestWire.empty(), startRevision: after + 1n };
    const createRequest = { ...from, ...rangeOf(prefix), filters: [etcd.watchFilter.nodelete] };
    const requests = [{ ...etcd.watchRequestWire.empty(), createRequest }];
    // With this header, a member that has no leader ends the watch instead of staying silent.
    const call = { requests, signal, metadata: { hasleader: "true" } };
    for await (const answer of (await this.#connected()).stream(dataMethods.watch, call)) {
      if (answer.canceled) throw new Error(`a watch was cancelled: ${answer.cancelReason}`);
      for (const { kv } of answer.events) if (kv !== undefined) yield entryOf(kv);
    }
    throw new Error("a watch has ended");
  }

  async grant(seconds: number): Promise<bigint> {
    return (await this.#call(dataMethods.leaseGrant, { ttl: BigInt(seconds), id: 0n })).id;
  }

  /** False if the lease has expired. */
  renew(id: bigint): Promise<boolean> {
    return this.#retried(async (node) => {
      let seconds = 0n;
      for await (const { ttl } of node.exchange(dataMethods.leaseKeepAlive, [{ id }]))
        seconds = ttl;
      return seconds > 0n;
    });
  }

  async revoke(id: bigint): Promise<void> {
    await (await this.#connected()).call(dataMethods.leaseRevoke, { id });
  }

  close(): void {
    this.#isClosed = true;
    this.#node?.then((node) => node.close()).catch(() => undefined);
  }

  #call<Request, Response>(method: Method<Request, Response>, request: Request): Promise<Response> {
    return this.#retried((node) => node.call(method, request));
  }

  /** Retries long enough to outlast an election, but fails at once if no endpoint ever answered. */
  async #retried<Value>(work: (node: DataNode) => Promise<Value>): Promise<Value> {
    for (let tries = 1; ; tries++) {
      const connected = this.#connected();
      try {
        const value = await work(await connected);
        this.#hasAnswered = true;
        return value;
      } catch (error) {
        const isLost = error instanceof ClientError && error.code === "NODE_UNREACHABLE";
        if (!isLost && !hasStatus(error, "unavailable") && !isBetweenShards(error)) throw error;
        if (this.#node === connected) this.#node = undefined;
        connected.then((node) => node.close()).catch(() => undefined);
        const most = this.#hasAnswered ? triesMax : this.#options.endpoints.length;
        if (tries >= most || this.#isClosed) throw error;
        await sleep((tries - 1) * pauseMs);
      }
    }
  }

  #connected(): Promise<DataNode> {
    return (this.#node ??= this.#connect());
  }

  async #connect(): Promise<DataNode> {
    const { endpoints, tls, user } = this.#options;
    if (this.#isClosed)
      throw new ClientError({ code: "NODE_UNREACHABLE", message: "it is closed" });
    const node = new DataNode(endpoints[this.#turn++ % endpoints.length] ?? "", tls);
    try {
      if (user !== undefined) await node.signIn(user);
      return node;
    } catch (error) {
      node.close();
      this.#node = undefined;
      throw error;
    }
  }
}
