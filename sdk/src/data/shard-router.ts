/**
 * Sends each key's requests to the shard that owns it. Any node forwards, so an old map or an
 * unreachable shard costs a hop and never a wrong answer. Each request names the highest revision
 * seen so far, so that a write is ordered after the earlier ones on other shards.
 */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import type { Method } from "./grpc.ts";
import { NearestNode } from "./nearest-node.ts";
import { shardMethods } from "./shard-methods.ts";
import { ownersOf } from "./shard-owners.ts";

type Options = ConstructorParameters<typeof NearestNode>[0];

interface Keyed {
  readonly key: Uint8Array;
}

/** After this long, a call refreshes the map in the background. */
const refreshMs = 1_000;

export class ShardRouter {
  readonly #entry: NearestNode;
  readonly #options: Options;
  /** Connected shards, by their endpoints. */
  readonly #direct = new Map<string, NearestNode>();
  readonly #connecting = new Set<NearestNode>();
  #known = etcd.shardsResponseWire.empty();
  #ownerOf = ownersOf(this.#known.map);
  #floor = 0n;
  #refreshedMs = 0;
  #isClosed = false;

  constructor(entry: NearestNode, options: Options) {
    this.#entry = entry;
    this.#options = options;
  }

  /** Keeps the old map if the node gives none, as etcd and earlier versions do. */
  async refresh(): Promise<void> {
    this.#refreshedMs = Number.POSITIVE_INFINITY;
    const asked = this.#entry.call(shardMethods.map, { request: {}, repeatable: true });
    const known = await asked.catch(() => undefined);
    if (known !== undefined) {
      // The entry has failed over to another cluster, with revisions of its own.
      if (known.map.shards[0]?.id !== this.#known.map.shards[0]?.id) this.#floor = 0n;
      this.#known = known;
      this.#ownerOf = ownersOf(known.map);
    }
    const { assignments, ranges } = this.#known.map;
    const owners = new Set([...assignments, ...ranges].map(({ shard }) => shard));
    const others = this.#known.map.shards.filter(
      ({ id }, index) => id !== this.#known.self && (index === 0 || owners.has(id)),
    );
    await Promise.all(others.map(({ endpoints }) => this.#connect(endpoints)));
    this.#refreshedMs = performance.now();
  }

  /** As `NearestNode.call`. */
  async call<
    Request extends Keyed,
    Response extends { readonly header: etcd.ResponseHeader | undefined },
  >(
    method: Method<Request, Response>,
    asked: { readonly request: Request; readonly repeatable: boolean },
  ): Promise<Response> {
    if (!this.#known.map.isUnified) return this.#send(method, asked);
    const floor = this.#floor;
    const metadata = { [etcd.revisionFloorHeader]: String(floor) };
    const response = await this.#send({ ...method, metadata }, asked);
    const revision = response.header?.revision ?? floor;
    // A node that stays below the floor knows of no such revision, as after a restore.
    if (revision < floor || revision > this.#floor) this.#floor = revision;
    return response;
  }

  /** Falls back to the entry node if the shard is down or was removed. */
  async #send<Request extends Keyed, Response>(
    method: Method<Request, Response>,
    asked: { readonly request: Request; readonly repeatable: boolean },
  ): Promise<Response> {
    const node = this.nodeFor(asked.request.key);
    try {
      return await node.call(method, asked);
    } catch (error) {
      if (node === this.#entry || !isGone(error)) throw error;
      return this.#entry.call(method, asked);
    }
  }

  nodeFor(key: Uint8Array): NearestNode {
    if (performance.now() - this.#refreshedMs > refreshMs) void this.refresh();
    const owner = this.#known.map.shards[this.#ownerOf(latin1FromBytes(key))];
    const direct = owner && this.#direct.get(owner.endpoints.join());
    return direct?.address === undefined ? this.#entry : direct;
  }

  close(): void {
    this.#isClosed = true;
    for (const node of [this.#entry, ...this.#direct.values(), ...this.#connecting]) node.close();
  }

  /** A client that uses TLS skips plaintext endpoints, so its password is never exposed. */
  async #connect(urls: readonly string[]): Promise<void> {
    const isSecure = this.#options.endpoints.some((url) => url.startsWith("https://"));
    const endpoints = urls.filter((url) => !isSecure || url.startsWith("https://"));
    const known = this.#direct.get(urls.join());
    if (this.#isClosed || endpoints.length === 0 || known?.address !== undefined) return;
    const node = known ?? new NearestNode({ ...this.#options, endpoints });
    this.#connecting.add(node);
    await node.connect().catch(() => undefined);
    this.#connecting.delete(node);
    this.#direct.set(urls.join(), node);
  }
}

/** Whether the shard was unreachable or removed, so that the request had no effect. */
function isGone(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false;
  return error.code === "NODE_UNREACHABLE" || error.message.includes("not in the shard map");
}
