/** Moves a replica between a node's RPC, the wallet's archive and a cluster's keys. */
import { bytesFromBase64, bytesFromText, ChainError, concatBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  dealUrlFault,
  storageKeys,
  storageReplica,
  type storageWires,
} from "@pyralog/chain/modules";
import { createRpc, textAt } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import { dataMethods, onNode, rangeOf, withRetries, type Connection, type DataPlace } from "#data";
import { sleep } from "#platform";
import { storagePermission } from "#storage";
import { plain } from "#text";
import type { Archive } from "./archive.ts";

type Terms = storageWires.Terms;
type Shape = Pick<Terms, "segments" | "segmentChunks">;

export interface Source {
  readonly url: string;
  readonly id: bigint;
  readonly copy: "offer" | "replica";
}

const [triesMax, pauseMs] = [6, 250];
const sayEveryMs = 1000;
/** The node may be one block behind, or its cluster member one entry behind. */
const isTransient = /STORAGE_BUSY|CLUSTER_UNAVAILABLE|DEAL_UNKNOWN|PART_MISSING/;

export async function fetchPart(source: Source, part: number | "index"): Promise<Uint8Array> {
  const { url, id, copy } = source;
  const params = { id: String(id), copy, part: String(part) };
  for (let tries = 1; ; tries++) {
    try {
      return bytesFromBase64(textAt(await createRpc(url).call("storage_part", params), "data"));
    } catch (error) {
      if (!(error instanceof ChainError)) throw error;
      if (tries < triesMax && isTransient.test(error.message)) {
        await sleep(tries * pauseMs);
        continue;
      }
      const message =
        `${url} does not serve part ${part} of deal ${id}: ${error.message} ` +
        "(name a node of the cluster that holds it)";
      throw new CommandError({ code: "REPLICA_UNAVAILABLE", message, cause: error });
    }
  }
}

/** Recomputes the root of the terms from every byte. Returns the index. */
export async function download(
  context: CallContext,
  work: { readonly source: Source; readonly terms: Terms; readonly archive: Archive },
): Promise<Uint8Array> {
  const { source, terms, archive } = work;
  const invalid = (part: string): CommandError => {
    const message = `${part} from ${source.url} does not match the root of deal ${source.id}`;
    return new CommandError({ code: "REPLICA_INVALID", message });
  };
  const index = await fetchPart(source, "index");
  if (!storageReplica.isIndexOf(terms, index)) throw invalid("the index");
  const report = progressOf(context, { verb: "Downloaded", shape: terms });
  for (let number = 0; number < terms.segments; number++) {
    const segment = await fetchPart(source, number);
    if (!storageReplica.isSegmentOf(terms, { index, number, segment })) {
      throw invalid(`segment ${number}`);
    }
    await archive.append(segment);
    report(number);
  }
  return index;
}

export async function indexOf(archive: Archive, shape: Shape): Promise<Uint8Array> {
  const roots: Uint8Array[] = [];
  for await (const segment of archive.segments(shape)) {
    roots.push(storageReplica.segmentRootOf(segment));
  }
  return concatBytes(roots);
}

export interface Upload {
  readonly connection: Connection;
  readonly prefix: string;
  readonly archive: Archive;
  readonly shape: Shape;
  readonly index: Uint8Array;
}

/** The index comes last, so that a copy with an index is whole. */
export async function upload(context: CallContext, work: Upload): Promise<void> {
  const { connection, prefix, archive, shape, index } = work;
  const report = progressOf(context, { verb: "Stored", shape });
  let number = 0;
  for await (const value of archive.segments(shape)) {
    await putKey(connection, { key: prefix + storageKeys.part(number), value });
    report(number++);
  }
  await putKey(connection, { key: prefix + storageKeys.part("index"), value: index });
}

export async function putKey(
  connection: Connection,
  { key, value }: { readonly key: string; readonly value: Uint8Array },
): Promise<void> {
  const request = { ...etcd.putRequestWire.empty(), key: bytesFromText(key), value };
  await withRetries(connection, () => connection.node.call(dataMethods.put, request));
}

/** Returns how many keys there were. */
async function deleteKeys(connection: Connection, prefix: string): Promise<number> {
  const request = { ...rangeOf({ key: prefix, isPrefix: true }), prevKv: false };
  const remove = () => connection.node.call(dataMethods.deleteRange, request);
  return Number((await withRetries(connection, remove)).deleted);
}

async function hasKey(connection: Connection, key: string): Promise<boolean> {
  const request = { ...etcd.rangeRequestWire.empty(), key: bytesFromText(key), keysOnly: true };
  const read = () => connection.node.call(dataMethods.range, request);
  return (await withRetries(connection, read)).kvs.length > 0;
}

/** Deletes the uploaded keys on failure, unless the transaction may still commit or `isWanted`. */
export async function undoneOnFailure<Value>(
  work: () => Promise<Value>,
  keys: {
    readonly connection: Connection;
    readonly prefixes: readonly string[];
    /** If it exists already, an earlier run stored the keys, and may have sent its transaction. */
    readonly lastKey?: string;
    readonly isWanted?: () => Promise<boolean>;
  },
): Promise<Value> {
  const { connection, prefixes, lastKey, isWanted } = keys;
  if (lastKey !== undefined && (await hasKey(connection, lastKey))) return work();
  try {
    return await work();
  } catch (error) {
    const code = error instanceof ChainError ? error.code : "";
    if (code !== "NOT_FINAL" && code !== "NODE_UNREACHABLE" && (await isWanted?.()) !== true) {
      await Promise.allSettled(prefixes.map((prefix) => deleteKeys(connection, prefix)));
    }
    throw error;
  }
}

function progressOf(
  { output }: CallContext,
  { verb, shape }: { readonly verb: string; readonly shape: Shape },
): (segment: number) => void {
  let said = performance.now();
  return (segment) => {
    if (performance.now() - said < sayEveryMs) return;
    said = performance.now();
    output.say(`${verb} ${Math.floor((100 * (segment + 1)) / shape.segments)} % of the replica.`);
  };
}

/** @throws CommandError `USAGE` */
export function assertPublishable(url: string): void {
  const fault = dealUrlFault(url);
  if (fault !== undefined) throw usage(`"${plain(url)}" cannot be published: ${fault}`);
}

/** Returns how many keys there were. */
export function deleteLeftovers(
  context: CallContext,
  { place, prefixes }: { readonly place: DataPlace; readonly prefixes: readonly string[] },
): Promise<number> {
  const work = async (_: unknown, connection: Connection): Promise<number> => {
    let deleted = 0;
    for (const prefix of prefixes) deleted += await deleteKeys(connection, prefix);
    return deleted;
  };
  return onNode(context, { place, needs: storagePermission, work });
}
