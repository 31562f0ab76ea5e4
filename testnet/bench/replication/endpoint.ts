/** Writes to one store, and the times at which another shows them. */
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { framed, GrpcClient } from "@pyralog/grpc";
import { Client } from "../cluster/client.ts";

const value = new Uint8Array(100).fill(7);

const methods = {
  put: {
    path: "/etcdserverpb.KV/Put",
    request: etcd.putRequestWire,
    response: etcd.putResponseWire,
  },
  compact: {
    path: "/etcdserverpb.KV/Compact",
    request: etcd.compactionRequestWire,
    response: etcd.compactionResponseWire,
  },
  watch: {
    path: "/etcdserverpb.Watch/Watch",
    request: etcd.watchRequestWire,
    response: etcd.watchResponseWire,
  },
};

export interface Writes {
  readonly count: number;
  /** Puts in one request. */
  readonly together: number;
  readonly keyOf: (index: number) => string;
}

export class Endpoint {
  readonly #load: Client;
  readonly #calls: GrpcClient;

  constructor(address: string) {
    this.#load = new Client([`http://${address}`]);
    this.#calls = new GrpcClient({ url: `http://${address}` });
  }

  /** @returns the revision */
  async put(key: string): Promise<bigint> {
    return (await this.#calls.call(methods.put, putOf(key))).header?.revision ?? 0n;
  }

  async compact(): Promise<void> {
    await this.#calls.call(methods.compact, { revision: await this.put("mark"), physical: true });
  }

  /** Writes as fast as the store accepts. */
  write({ count, together, keyOf }: Writes): Promise<void> {
    if (together === 1) {
      const request = (index: number): Uint8Array =>
        framed(etcd.putRequestWire.encode(putOf(keyOf(index))));
      return this.#load.callAll({ path: methods.put.path, count, request });
    }
    const request = (index: number): Uint8Array => {
      const success = Array.from({ length: together }, (_, within) => ({
        ...etcd.requestOpWire.empty(),
        requestPut: putOf(keyOf(index * together + within)),
      }));
      return framed(etcd.txnRequestWire.encode({ ...etcd.txnRequestWire.empty(), success }));
    };
    return this.#load.callAll({ path: "/etcdserverpb.KV/Txn", count: count / together, request });
  }

  /** Resolves once the watch is created; `arrived` then resolves with each key's arrival time. */
  async watch(
    prefix: string,
    count: number,
  ): Promise<{ readonly arrived: Promise<ReadonlyMap<string, number>> }> {
    const range = { key: bytesFromText(prefix), rangeEnd: bytesFromText(`${prefix}~`) };
    const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...range };
    // Not through the load generator, whose 64 KiB window would limit the rate of events.
    const request = { ...etcd.watchRequestWire.empty(), createRequest };
    const responses = this.#calls.follow(methods.watch, request);
    await responses.next();
    const collect = async (): Promise<ReadonlyMap<string, number>> => {
      const arrivedMs = new Map<string, number>();
      for await (const { events } of responses) {
        const nowMs = performance.now();
        for (const { kv } of events) {
          if (kv !== undefined) arrivedMs.set(textFromBytes(kv.key), nowMs);
        }
        if (arrivedMs.size >= count) break;
      }
      return arrivedMs;
    };
    return { arrived: collect() };
  }

  close(): void {
    this.#load.close();
    this.#calls.close();
  }
}

function putOf(key: string): etcd.PutRequest {
  return { ...etcd.putRequestWire.empty(), key: bytesFromText(key), value };
}
