/** Records of a replicated database, read and written at the nearest healthy cluster. */
import { bytesFromText, ChainError, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, historyPortAt, NearestNode, replicaMethods, ShardRouter } from "#data";
import { findAt, type Conditions, type FindOptions, type Found } from "./find.ts";
import { historyAt, type HistoryClient } from "./history-log.ts";
import { tablesAt, type TableClient } from "./tables.ts";
import { sqlAt, type SqlOptions, type SqlResult } from "./sql.ts";

export interface DataOptions {
  /** Data ports of clusters that share the keys: `HOST:PORT`, or `https://HOST:PORT`. */
  readonly endpoints: readonly string[];
  /** The user must exist in each of the clusters. */
  readonly user?: { readonly name: string; readonly password: string };
  /** In PEM. With it, an endpoint without a scheme uses TLS. */
  readonly tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string };
  /** How long an endpoint may take to answer before the next one is tried; 5,000 by default. */
  readonly timeoutMs?: number;
}

type Key = string | Uint8Array;

export interface DataClient {
  /** The endpoint in use; undefined between a failure and the next call. */
  readonly endpoint: string | undefined;
  /** The endpoint that serves the key now: in a sharded cluster, one of its shard. */
  endpointOf(key: Key): string | undefined;
  /** The value as UTF-8 text; undefined if the key does not exist. */
  get(key: Key): Promise<string | undefined>;
  getBytes(key: Key): Promise<Uint8Array | undefined>;
  put(key: Key, value: string | Uint8Array): Promise<void>;
  delete(key: Key): Promise<void>;
  /** Adds to a counter. Never sent twice: `ANSWER_LOST` means that it may have counted. */
  increment(key: Key, delta?: bigint): Promise<bigint>;
  addToSet(key: Key, elements: readonly string[]): Promise<void>;
  removeFromSet(key: Key, elements: readonly string[]): Promise<void>;
  /** One SELECT, in which `records('/orders/')` is the table of a prefix. */
  sql(query: string, options?: SqlOptions): Promise<SqlResult>;
  /** The records of a table that meet all conditions, read through an index if one fits. */
  find(table: string, ...rest: [where?: Conditions, options?: FindOptions]): Promise<Found>;
  readonly tables: TableClient;
  /** The tamper-evident logs of prefixes. */
  readonly history: HistoryClient;
  close(): void;
}

const reconsiderMs = 30_000;

export async function connectData(options: DataOptions): Promise<DataClient> {
  const { user, tls, timeoutMs = 5_000 } = options;
  const endpoints = endpointsIn(options);
  const access = { endpoints, user, tls, timeoutMs, reconsiderMs };
  const nearest = new NearestNode(access);
  await nearest.connect();
  const router = new ShardRouter(nearest, access);
  await router.refresh();
  const getBytes = async (key: Key): Promise<Uint8Array | undefined> => {
    const request = { ...etcd.rangeRequestWire.empty(), key: bytesOf(key) };
    return (await router.call(dataMethods.range, { request, repeatable: true })).kvs[0]?.value;
  };
  const changeSet = async (key: Key, change: Partial<etcd.ChangeSetRequest>): Promise<void> => {
    const request = { key: bytesOf(key), add: [], remove: [], ...change };
    await router.call(replicaMethods.changeSet, { request, repeatable: true });
  };
  return {
    get endpoint() {
      return nearest.address;
    },
    getBytes,
    async get(key) {
      const value = await getBytes(key);
      return value === undefined ? undefined : textFromBytes(value);
    },
    async put(key, value) {
      const request = { ...etcd.putRequestWire.empty(), key: bytesOf(key), value: bytesOf(value) };
      await router.call(dataMethods.put, { request, repeatable: true });
    },
    async delete(key) {
      const request = { ...etcd.deleteRangeRequestWire.empty(), key: bytesOf(key) };
      await router.call(dataMethods.deleteRange, { request, repeatable: true });
    },
    async increment(key, delta = 1n) {
      if (typeof delta !== "bigint" || BigInt.asIntN(64, delta) !== delta) {
        throw invalid("a delta is a bigint of 64 bits, such as 5n");
      }
      const request = { key: bytesOf(key), delta };
      const { value } = await router.call(replicaMethods.increment, {
        request,
        repeatable: false,
      });
      return BigInt(textFromBytes(value));
    },
    addToSet: async (key, add) => changeSet(key, { add: elementsIn(add) }),
    removeFromSet: async (key, remove) => changeSet(key, { remove: elementsIn(remove) }),
    sql: (query, at) => sqlAt(nearest, { ...at, query }),
    find: (table, ...[where = {}, at = {}]) => findAt(nearest, { ...at, table, where }),
    tables: tablesAt(nearest),
    history: historyAt(historyPortAt(nearest)),
    endpointOf: (key) => router.nodeFor(bytesOf(key)).address,
    close: () => router.close(),
  };
}

export function endpointsIn({ endpoints, tls }: DataOptions): readonly string[] {
  const pattern =
    tls === undefined ? /^(?:https?:\/\/)?[^/@\s]+:\d+$/ : /^(?:https:\/\/)?[^/@\s]+:\d+$/;
  const isEndpoint = (text: string): boolean =>
    pattern.test(text) && URL.canParse(text.includes("://") ? text : `http://${text}`);
  if (!isTexts(endpoints) || endpoints.length === 0 || !endpoints.every(isEndpoint)) {
    throw new ChainError({
      code: "URL_INVALID",
      message: 'endpoints is a list such as ["10.0.0.1:2379"]; with tls, none may be http://',
    });
  }
  const scheme = (text: string): string =>
    tls === undefined || text.includes("://") ? "" : "https://";
  return [...new Set(endpoints.map((text) => scheme(text) + text))];
}

function elementsIn(elements: unknown): readonly string[] {
  if (isTexts(elements)) return elements;
  throw invalid("the elements of a set are given as a list of strings");
}

function isTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function bytesOf(given: unknown): Uint8Array {
  if (typeof given === "string") return bytesFromText(given);
  if (given instanceof Uint8Array) return given;
  throw invalid("a key or value is a string or a Uint8Array");
}

function invalid(message: string): ChainError {
  return new ChainError({ code: "USAGE", message });
}
