import { searchTxs, type FoundTx } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Described } from "../chain/describe.ts";
import { firstHeight, height, rpc, txHeight } from "../chain/head.ts";
import { count, counted } from "../format.ts";
import { Badge, Pager, Table, type Column } from "./layout.tsx";
import { BlockLink, TxLink, Words } from "./links.tsx";
import { Await, useLoad } from "./load.tsx";

type Row = FoundTx & Described;

const wordsMax = 240;
const columns: readonly Column<Row>[] = [
  { name: "Hash", cell: ({ hash }) => <TxLink hash={hash} /> },
  { name: "What it does", look: "wide", cell: (row) => <Summary row={row} /> },
  { name: "Block", look: "number extra", cell: (row) => <BlockLink height={row.height} /> },
];

/** The transactions that match a query, or all, the newest first. With `first`, only so many. */
export function TxList(props: { query?: string; empty?: string; first?: number }): VNode {
  const { query, first, empty = noTransactions() } = props;
  const [page, setPage] = useState(1);
  // New blocks move the first page only.
  const top = useRef(0n);
  const size = first ?? 20;
  const isReady = height.value > 0n;
  const loaded = useLoad(
    async () => {
      if (page === 1) top.current = height.value;
      const asked = query ?? (await latestQuery(top.current, page * size));
      const { txs, total } = await searchTxs(rpc(), { query: asked, page, size });
      if (txs.length === 0) return { total, rows: [] };
      const { describeFully } = await import("../chain/describe.ts");
      const rows = txs.map(async (found) => ({ ...found, ...(await describeFully(found)) }));
      return { total, rows: await Promise.all(rows) };
    },
    // Before the first blocks arrive the search is empty, and must not pass for the answer.
    { key: `${page} ${query} ${isReady}`, version: page === 1 && txHeight.value },
  );
  return (
    <Await of={isReady ? loaded : {}}>
      {({ rows, total }) => (
        <>
          <Table rows={rows} columns={columns} keyOf={({ hash }) => hash} empty={empty} />
          {first === undefined && (
            <Pager
              back={page > 1 && (() => setPage(page - 1))}
              next={page * size < total && (() => setPage(page + 1))}
            >
              Page {page} {query !== undefined && `· ${counted(total, "transaction")}`}
            </Pager>
          )}
        </>
      )}
    </Await>
  );
}

function noTransactions(): string {
  if (firstHeight.value <= 1n) return "No transactions yet.";
  return `No transactions since block ${count(firstHeight.value)}, the oldest that this node has.`;
}

/**
 * A query for the blocks up to `top` that hold more than `wanted` transactions, or for all of them.
 * A search counts every match, so one over the whole chain would take ever longer.
 */
async function latestQuery(top: bigint, wanted: number): Promise<string> {
  for (let blocks = 16n; ; blocks *= 8n) {
    const query = `tx.height>${top > blocks ? top - blocks : 0n} AND tx.height<=${top}`;
    if (top <= blocks || (await searchTxs(rpc(), { query, page: 1, size: 1 })).total > wanted)
      return query;
  }
}

function Summary({ row: { messages, code } }: { row: Row }): VNode {
  const words = messages[0]?.words ?? "Has no message";
  return (
    <>
      {code !== 0 && <Badge tone="bad">Failed</Badge>}{" "}
      <Words text={words.length > wordsMax ? `${words.slice(0, wordsMax)}…` : words} />
      {messages.length > 1 && <span class="muted"> and {messages.length - 1} more</span>}
    </>
  );
}
