/**
 * Sends each key's requests to the shard that owns it. Any node forwards, so an old map or an
 * unreachable shard costs a hop and never a wrong answer.
 */
import { compareBytes, equalBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "./client-error.ts";
import type { Method } from "./grpc.ts";
import { NearestNode } from "./nearest-node.ts";
import { shardMethods } from "./shard-methods.ts";

type Options = ConstructorParameters<typeof NearestNode>[0];

/** After this long, a call refreshes the map in the background. */
const refreshMs = 1_000;

export class ShardRouter {
  readonly #entry: NearestNode;
  readonly #options: Options;
  /** Connected shards, by their endpoints. */
  readonly #direct = new Map<string, NearestNode>();
  readonly #connecting = new Set<NearestNode>();
  #known = etcd.shardsResponseWire.empty();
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
    this.#known = known ?? this.#known;
    const { assignments, ranges } = this.#known.map;
    const owners = new Set([...assignments, ...ranges].map(({ shard }) => shard));
    const others = this.#known.map.shards.filter(
      ({ id }, index) => id !== this.#known.self && (index === 0 || owners.has(id)),
    );
    await Promise.all(others.map(({ endpoints }) => this.#connect(endpoints)));
    this.#refreshedMs = performance.now();
  }

  /** As `NearestNode.call`. Falls back to the entry node if the shard is down or was removed. */
  async call<Request extends { readonly key: Uint8Array }, Response>(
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
    const { shards, assignments, ranges } = this.#known.map;
    const range = ranges.findLast((one) => compareBytes(one.key, key) <= 0);
    const isInside = range?.end.length === 0 || (range && compareBytes(key, range.end) < 0);
    const found =
      isInside === true
        ? range
        : assignments.findLast(({ prefix }) => equalBytes(prefix, key.subarray(0, prefix.length)));
    const owner = found === undefined ? shards[0] : shards.find(({ id }) => id === found.shard);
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
