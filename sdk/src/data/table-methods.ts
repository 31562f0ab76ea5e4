/** Tables, their indexes and searches (pyralog.cluster.v1.Tables). */
import { setTimeout as sleep } from "node:timers/promises";
import { ChainError } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import { isTokenStale, type DataNode, type Method } from "./grpc.ts";

const path = "pyralog.cluster.v1.Tables/";
/** A change waits for the shards. */
const answerMsMax = 45_000;
const [pollMsFirst, pollMsMax] = [50, 500];
/** About half a minute. */
const silentPollsMax = 60;

function method<Request>(
  name: string,
  request: Message<Request>,
): Method<Request, etcd.TablesResponse> {
  return { path: path + name, request, response: etcd.tablesResponseWire, answerMsMax };
}

export const tableMethods = {
  create: method("Create", etcd.tableWire),
  alter: method("Alter", etcd.alterTableRequestWire),
  drop: method("Drop", etcd.tableRequestWire),
  list: method("List", etcd.tableRequestWire),
  createIndex: method("CreateIndex", etcd.indexRequestWire),
  dropIndex: method("DropIndex", etcd.indexRequestWire),
};

const find = {
  path: `${path}Find`,
  request: etcd.findRequestWire,
  response: etcd.findResponseWire,
};

/** @yields the pages of a search; the node sends one at least every few seconds */
export async function* findPages(
  node: DataNode,
  request: etcd.FindRequest,
): AsyncGenerator<etcd.FindResponse> {
  try {
    yield* node.exchange({ ...find, answerMsMax }, [request]);
  } catch (error) {
    // The node checks the token before the first page. A call signs in again, and a stream cannot.
    if (!isTokenStale(error)) throw error;
    await node.call(tableMethods.list, { name: request.table });
    yield* node.exchange({ ...find, answerMsMax }, [request]);
  }
}

/** Whether a strict table refused a write. */
export function isMisfit(error: unknown): boolean {
  return error instanceof ClientError && error.message.includes("does not fit a strict table");
}

/**
 * Calls `describe` until the index is ready, and resolves with the last description.
 * @throws ClientError if it is dropped, or cannot be built for now
 */
export async function awaitIndex(
  describe: () => Promise<etcd.TablesResponse>,
  { column, report }: { column: string; report?: (index: etcd.TableIndex) => void },
): Promise<etcd.TablesResponse> {
  for (let [pauseMs, silent, done] = [pollMsFirst, 0, 0]; ;) {
    const response = await describe();
    const index = response.tables[0]?.indexes.find((one) => one.column === column);
    if (index === undefined) throw refusal("the index was dropped before it was ready");
    if (index.state === "ready") return response;
    report?.(index);
    const isStuck = index.keysDone === done && response.notices.length > 0;
    [silent, done] = [isStuck ? silent + 1 : 0, index.keysDone];
    if (silent === silentPollsMax) {
      throw refusal(`the index's build is waiting: ${response.notices.join("; ")}`);
    }
    await sleep(pauseMs);
    pauseMs = Math.min(2 * pauseMs, pollMsMax);
  }
}

function refusal(message: string): ClientError {
  return new ClientError({ code: "DATA_REFUSED", message });
}

/** A name, in double quotes unless it is one word, and then a type up to the next comma. */
const columnPattern = /\s*(?:"((?:[^"]|"")+)"\s*|([^\s",()]+)\s+)((?:[^,()"]|\([^()]*\))+)(?:,|$)/y;

/** Reads `customer text not null, total decimal(18,2)`. The node checks the types. */
export function columnsFromText(given: unknown): readonly etcd.TableColumn[] {
  const text = typeof given === "string" ? given.trim().replace(/^\((.*)\)$/s, "$1") : "";
  const columns: etcd.TableColumn[] = [];
  for (let at = 0; at < text.length || at === 0; at = columnPattern.lastIndex) {
    columnPattern.lastIndex = at;
    const [, quoted, word = "", rest] = columnPattern.exec(text) ?? [];
    if (rest === undefined) {
      const example = '"customer text not null, total decimal(18,2)"';
      const message = `column ${columns.length + 1} needs a name and a type, as in ${example}`;
      throw new ChainError({ code: "USAGE", message });
    }
    const type = rest.trim().replace(/\s+(?:not\s+)?null$/i, "");
    const isNotNull = /\snot\s+null\s*$/i.test(rest);
    columns.push({ name: quoted?.replaceAll('""', '"') ?? word, type, isNotNull });
  }
  return columns;
}
