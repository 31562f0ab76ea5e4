/** Reads a range page by page, all at one revision, and sizes each page by the one before. */
import { concatBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { bulkMethods } from "./bulk-methods.ts";
import { ClientError } from "#client";
import { dataMethods } from "./data-methods.ts";
import { hasStatus } from "./grpc.ts";
import type { KeyRange } from "./key-range.ts";
import type { Connection } from "./on-node.ts";
import { withRetries } from "./retry.ts";

export interface Page {
  readonly records: readonly etcd.KeyValue[];
  readonly revision: bigint;
  /** Records in the whole range. */
  readonly total: number;
}

const pageLimits = {
  recordsFirst: 16,
  recordsMax: 2048,
  bytesWanted: 4 * 1024 * 1024,
  /** A larger answer is cancelled, and fewer records are asked for. */
  bytesMax: 32 * 1024 * 1024,
} as const;

/** @yields at least one page; `revision` 0 is the current one */
export async function* readPages(
  connection: Connection,
  asked: KeyRange & { readonly revision: bigint },
): AsyncGenerator<Page> {
  const read = createReader(connection);
  let { key, revision } = asked;
  let limit = BigInt(pageLimits.recordsFirst);
  let total: number | undefined;
  for (;;) {
    const request = { ...etcd.rangeRequestWire.empty(), ...asked, key, revision, limit };
    const { kvs: records, more, count, header } = await read(request);
    if (revision === 0n) revision = header?.revision ?? 0n;
    total ??= Number(count);
    yield { records, revision, total };
    const last = records.at(-1);
    if (!more || last === undefined) return;
    key = concatBytes([last.key, Uint8Array.of(0)]);
    limit = nextLimit(records);
  }
}

function nextLimit(records: readonly etcd.KeyValue[]): bigint {
  const bytes = records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  const fitting = Math.ceil((records.length * pageLimits.bytesWanted) / bytes);
  return BigInt(Math.min(fitting, 2 * records.length, pageLimits.recordsMax));
}

type Read = (request: etcd.RangeRequest) => Promise<etcd.RangeResponse>;

/** Over the bulk stream, or with `Range` where the server is a plain etcd. */
function createReader(connection: Connection): Read {
  let [hasBulk, hasAnswered] = [true, false];
  const answerBytesMax = pageLimits.bytesMax;
  const once: Read = async (request) => {
    const { node } = connection;
    if (!hasBulk) return node.call({ ...dataMethods.range, answerBytesMax }, request);
    const method = { ...bulkMethods.read, answerBytesMax };
    const { header, replies } = await node.call(method, { reads: [request] });
    const [reply] = replies;
    if (reply !== undefined) return { ...reply, header };
    throw new ClientError({ code: "ANSWER_MALFORMED", message: "the cluster left out a read" });
  };
  const read: Read = async (request) => {
    try {
      // A wrong endpoint is reported at once.
      const page = await (hasAnswered
        ? withRetries(connection, () => once(request))
        : once(request));
      hasAnswered = true;
      return page;
    } catch (error) {
      if (hasBulk && hasStatus(error, "unimplemented")) {
        hasBulk = false;
        return read(request);
      }
      if (!hasStatus(error, "resourceExhausted") || request.limit === 1n) throw error;
      return read({ ...request, limit: (request.limit + 7n) / 8n });
    }
  };
  return read;
}
