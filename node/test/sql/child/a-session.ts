/** Queries in this process: the calls of a query process go straight to the node's side. */
import { etcd } from "@pyralog/chain/codec";
import { Engine } from "../../../src/sql/child/engine.ts";
import { answerQuery } from "../../../src/sql/child/session.ts";
import { QueryReads } from "../../../src/sql/query-reads.ts";
import { Summaries } from "../../../src/sql/summaries.ts";

const limits = { memoryBytesMax: 2 ** 28, resultBytesMax: 2 ** 18 };
const engine = new Engine(limits.memoryBytesMax);

export async function ask(source, { summaries = new Summaries(), ...order }) {
  const current = {};
  const send = (page) => Promise.resolve(current.onPage(page));
  const reads = new QueryReads({ source, summaries, indexBytesMax: 2 ** 16, send });
  const store = (call, onPage) => {
    current.onPage = onPage;
    return reads.answer(call);
  };
  try {
    const usual = { kind: "query", mode: "run", parameters: [], user: "", ...limits };
    const answered = await answerQuery({ ...usual, ...order }, { engine, store });
    return { ...answered, revisions: reads.revisions };
  } finally {
    reads.close();
  }
}

export function decoded({ bytes, ...answered }) {
  const { columns, rows, ...rest } = etcd.sqlResponseWire.decode(bytes);
  return {
    ...rest,
    ...answered,
    types: columns.map(({ type }) => type),
    columns: columns.map(({ name }) => name),
    rows: rows.map((row) => JSON.parse(row)),
  };
}

/** Every prefix has these values. The result also lists the prefixes that were opened. */
export async function answer(query, values = []) {
  const kvs = values.map((value, at) => ({
    ...etcd.keyValueWire.empty(),
    key: Buffer.from(`k${at}`),
    value: Buffer.from(value),
    createRevision: 2n,
    modRevision: 2n ** 40n + BigInt(at),
  }));
  const page = etcd.rangeResponseWire.encode({ ...etcd.rangeResponseWire.empty(), kvs });
  const prefixes = [];
  const open = (opened) => {
    prefixes.push(...opened.map(String));
    return { revisions: [], pages: () => [page], close: () => undefined };
  };
  return { ...decoded(await ask({ tables: () => [], open }, { query })), prefixes };
}
