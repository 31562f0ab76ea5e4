/** Clusters of one member behind their gRPC methods, joined in memory, in simulated time. */
import assert from "node:assert/strict";
import { bytesFromText, defined, textFromBytes } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { raiseLevelRequest } from "#cluster/machine";
import { releaseLevel } from "#cluster/mvcc";
import { commandWire, type Command } from "#cluster/replicas";
import { Replicator } from "#federation/replication";
import type { ClusterNetwork, ClusterStream } from "#ports";
import { LoneCluster } from "../../../../testnet/test/kit/lone-cluster.ts";
import { MemoryClusterNetwork, SimWorld } from "../../../../testnet/src/simulator/ports/index.ts";
import { ClusterHandler } from "../../../src/api/etcd/cluster-handler.ts";
import { keyValueMethods } from "../../../src/api/etcd/services/key-value.ts";
import { replicationMethods } from "../../../src/api/etcd/services/replication.ts";
import { WatchStream } from "../../../src/api/etcd/watch-stream.ts";
import type { Caller, Methods } from "../../../src/api/grpc/method.ts";

export const { activePassive, activeActive, remote } = etcd.replicaMode;
export const prefix: Uint8Array = bytesFromText("/p/");
const everything = { key: prefix, rangeEnd: bytesFromText("/p0") };

const isSettled = ({ state, backlog }: etcd.ReplicaPeer): boolean =>
  backlog === 0 && (state === "streaming" || state === "connected");

/** Runs a test with three clusters, c0 to c2. Those named as `old` stay at feature level 1. */
export function federated(
  test: (federation: Federation) => Promise<void>,
  { old = [] }: { readonly old?: readonly string[] } = {},
): () => Promise<void> {
  return async () => {
    const federation = new Federation();
    for (const site of federation.sites) if (!old.includes(site.name)) site.upgrade();
    try {
      await federation.world.finish(() => test(federation));
    } finally {
      for (const site of federation.sites) site.stop();
    }
    assert.deepEqual(federation.failures, []);
  };
}

export class Federation {
  readonly world: SimWorld = new SimWorld({ seed: 1 });
  readonly failures: unknown[] = [];
  readonly network: MemoryClusterNetwork = new MemoryClusterNetwork({
    timers: this.world.boot("network").timers,
    delayMs: () => 10,
  });
  readonly c0: Site = new Site(this, "c0");
  readonly c1: Site = new Site(this, "c1");
  readonly c2: Site = new Site(this, "c2");
  readonly sites: readonly Site[] = [this.c0, this.c1, this.c2];

  /** Adds the prefix with each of these modes, at c0, c1 and so on, and waits for the links. */
  readonly share = async (
    modes: readonly number[],
    more: Partial<etcd.ReplicaAddRequest> = {},
  ): Promise<void> => {
    const sites = this.sites.slice(0, modes.length);
    const peers = sites.map(({ name }) => name);
    for (const [at, site] of sites.entries())
      await site.add({ peers, mode: modes[at] ?? 0, ...more });
    await this.settled();
  };

  readonly isolate = ({ name }: Site): void => this.network.cut((one) => one === `id-${name}`);

  readonly sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void this.world.queue.after(ms, resolve));

  readonly until = async (isMet: () => boolean): Promise<void> => {
    for (const endMs = this.world.nowMs + 60_000; !isMet(); await this.sleep(50)) {
      assert.ok(
        this.world.nowMs < endMs,
        JSON.stringify(this.sites.map((one) => one.status?.peers)),
      );
    }
  };

  /** Heals the network, and waits until every peer has acknowledged everything. */
  readonly settled = async (): Promise<void> => {
    this.network.heal();
    for (let looks = 0; looks < 2; looks++) {
      await this.sleep(600);
      await this.until(() =>
        this.sites.every(({ status }) => status?.peers.every(isSettled) ?? true),
      );
    }
  };
}

export class Site {
  readonly name: string;
  readonly backend: LoneCluster = new LoneCluster();
  readonly network: ClusterNetwork;
  readonly replicator: Replicator;
  readonly handler: ClusterHandler;
  /** Bytes received on the streams that this cluster opened. */
  bytesReceived = 0;
  /** Breaks the stream in place of the next frame that this cluster would receive on a call. */
  losesAnswer = false;
  /** The calling user, once authentication is enabled. */
  user: string | undefined;
  readonly #methods: Methods;

  constructor({ world, network, failures }: Federation, name: string) {
    this.name = name;
    const joined = network.join({ id: `id-${name}`, name });
    this.network = { ...joined, open: async (id) => this.#observed(await joined.open(id)) };
    this.replicator = new Replicator({
      ...world.boot(name),
      member: this.backend,
      network: Promise.resolve(this.network),
      failed: (error) => failures.push(error),
      logRevisionsMax: 100,
    });
    this.handler = new ClusterHandler({
      backend: this.backend,
      replicator: this.replicator,
      nowSecond: () => 1,
    });
    this.#methods = { ...keyValueMethods(this.handler), ...replicationMethods(this.handler) };
  }

  #observed(stream: ClusterStream): ClusterStream {
    let isCall = false;
    return {
      ...stream,
      send: (frame) => {
        // The third field of a request.
        isCall = frame[0] === 0x1a;
        return stream.send(frame);
      },
      receive: async () => {
        const frame = await stream.receive();
        this.bytesReceived += frame?.length ?? 0;
        if (!isCall || !this.losesAnswer) return frame;
        this.losesAnswer = false;
        return undefined;
      },
    };
  }

  /** Puts a command for the prefix into this cluster's log. */
  async command(fields: Partial<Command>): Promise<void> {
    const replicaCommand = commandWire.encode({ ...commandWire.empty(), prefix, ...fields });
    assert.equal((await this.backend.propose({ replicaCommand })).kind, "ok");
  }

  upgrade(): void {
    void this.backend.propose(raiseLevelRequest(releaseLevel));
  }

  stop(): void {
    this.replicator.close();
    this.backend.stop();
  }

  get status(): etcd.ReplicaStatus | undefined {
    return this.replicator.admin.list(prefix)[0];
  }

  get #caller(): Caller {
    const { signal } = new AbortController();
    return {
      commonName: this.user,
      requestBytes: 0,
      signal,
      header: () => undefined,
      setHeader: () => undefined,
    };
  }

  #method<Request, Response>(
    path: string,
    [request, response]: readonly [Message<Request>, Message<Response>],
  ): (fields?: Partial<Request>) => Promise<Response> {
    return async (fields) => {
      const method = this.#methods[path];
      assert.ok(method?.kind === "unary");
      const encoded = request.encode({ ...request.empty(), prefix, ...fields });
      return response.decode(await method.answer(encoded, this.#caller));
    };
  }

  readonly add = this.#method("/pyralog.cluster.v1.Replication/Add", [
    etcd.replicaAddRequestWire,
    etcd.replicasResponseWire,
  ]);
  readonly list = this.#method("/pyralog.cluster.v1.Replication/List", [
    etcd.replicaListRequestWire,
    etcd.replicasResponseWire,
  ]);
  readonly remove = this.#method("/pyralog.cluster.v1.Replication/Remove", [
    etcd.replicaRemoveRequestWire,
    etcd.replicasResponseWire,
  ]);
  readonly promote = this.#method("/pyralog.cluster.v1.Replication/Promote", [
    etcd.replicaPromoteRequestWire,
    etcd.replicaPromoteResponseWire,
  ]);
  readonly increment = this.#method("/pyralog.cluster.v1.Crdt/Increment", [
    etcd.incrementRequestWire,
    etcd.crdtResponseWire,
  ]);
  readonly changeSet = this.#method("/pyralog.cluster.v1.Crdt/ChangeSet", [
    etcd.changeSetRequestWire,
    etcd.crdtResponseWire,
  ]);
  readonly conflicts = this.#method("/pyralog.cluster.v1.Crdt/Conflicts", [
    etcd.conflictsRequestWire,
    etcd.conflictsResponseWire,
  ]);
  readonly range = this.#method("/etcdserverpb.KV/Range", [
    etcd.rangeRequestWire,
    etcd.rangeResponseWire,
  ]);
  readonly txn = this.#method("/etcdserverpb.KV/Txn", [etcd.txnRequestWire, etcd.txnResponseWire]);
  readonly putWith = this.#method("/etcdserverpb.KV/Put", [
    etcd.putRequestWire,
    etcd.putResponseWire,
  ]);
  readonly deleteRange = this.#method("/etcdserverpb.KV/DeleteRange", [
    etcd.deleteRangeRequestWire,
    etcd.deleteRangeResponseWire,
  ]);

  /** `name=value`, below the prefix. */
  put(record: string): Promise<etcd.PutResponse> {
    return this.putWith(putOf(record));
  }

  delete(name: string): Promise<etcd.DeleteRangeResponse> {
    return this.deleteRange({ key: keyOf(name) });
  }

  async get(name: string): Promise<etcd.KeyValue> {
    return defined((await this.range({ key: keyOf(name) })).kvs[0], "the key exists");
  }

  async records(): Promise<readonly string[]> {
    return (await this.range(everything)).kvs.map(recordOf);
  }

  /** What a watch of the prefix has been sent so far; the list grows. */
  watch(more: Partial<etcd.WatchCreateRequest> = {}): readonly etcd.WatchResponse[] {
    const { heard, create } = this.stream();
    create(more);
    return heard;
  }

  stream(): {
    readonly heard: readonly etcd.WatchResponse[];
    readonly create: (more: Partial<etcd.WatchCreateRequest>) => void;
    readonly askProgress: () => void;
  } {
    const heard: etcd.WatchResponse[] = [];
    const requests: etcd.WatchRequest[] = [];
    let arrived = Promise.withResolvers<undefined>();
    const ask = (request: Partial<etcd.WatchRequest>): void => {
      requests.push({ ...etcd.watchRequestWire.empty(), ...request });
      arrived.resolve(undefined);
    };
    const stream = new WatchStream(this.handler, {
      ...this.#caller,
      receive: async () => {
        if (requests.length === 0) await (arrived = Promise.withResolvers()).promise;
        return requests.shift();
      },
      send: (response) => {
        assert.ok(!(response instanceof Uint8Array));
        heard.push(response);
        return Promise.resolve();
      },
    });
    void stream.run();
    const watched = { ...etcd.watchCreateRequestWire.empty(), ...everything };
    return {
      heard,
      create: (more) => ask({ createRequest: { ...watched, ...more } }),
      askProgress: () => ask({ progressRequest: {} }),
    };
  }
}

export function keyOf(name: string): Uint8Array {
  return bytesFromText(name.startsWith("/") ? name : `/p/${name}`);
}

export function putOf(record: string): etcd.PutRequest {
  const [name = "", value = ""] = record.split("=");
  return { ...etcd.putRequestWire.empty(), key: keyOf(name), value: bytesFromText(value) };
}

export function puts(...records: readonly string[]): readonly etcd.RequestOp[] {
  return records.map((record) => ({ ...etcd.requestOpWire.empty(), requestPut: putOf(record) }));
}

export function recordOf({ key, value }: Pick<etcd.KeyValue, "key" | "value">): string {
  return `${textFromBytes(key).slice(prefix.length)}=${textFromBytes(value)}`;
}

/** As `a=1@2`: each event with its revision. */
export function eventsOf(heard: readonly etcd.WatchResponse[]): readonly string[] {
  const kvs = heard.flatMap(({ events }) => events).flatMap(({ kv }) => kv ?? []);
  return kvs.map((kv) => `${recordOf(kv)}@${kv.modRevision}`);
}

export function modIs(name: string, modRevision: bigint): etcd.Compare {
  const target = etcd.compareTarget.mod;
  return { ...etcd.compareWire.empty(), key: keyOf(name), target, modRevision };
}
