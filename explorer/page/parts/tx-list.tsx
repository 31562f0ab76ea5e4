import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Described } from "../chain/describe.ts";
import { height, txHeight } from "../chain/head.ts";
import { latestQuery, searchTxs, type TxRow } from "../chain/search-txs.ts";
import { counted } from "../format.ts";
import { Badge, Pager, Table, type Column } from "./layout.tsx";
import { BlockLink, TxLink, Words } from "./links.tsx";
import { Await, useLoad } from "./load.tsx";

type Row = TxRow & Described;

const wordsMax = 240;
const columns: readonly Column<Row>[] = [
  { name: "Hash", cell: ({ hash }) => <TxLink hash={hash} /> },
  { name: "What it does", look: "wide", cell: (row) => <Summary row={row} /> },
  { name: "Block", look: "number extra", cell: (row) => <BlockLink height={row.height} /> },
];

/** The transactions that match a query, or all, the newest first. With `first`, only so many. */
export function TxList(props: { query?: string; empty: string; first?: number }): VNode {
  const { query, first } = props;
  const [page, setPage] = useState(1);
  // New blocks move the first page only.
  const top = useRef(0n);
  const size = first ?? 20;
  const isReady = height.value > 0n;
  const loaded = useLoad(
    async () => {
      if (page === 1) top.current = height.value;
      const asked = query ?? (await latestQuery(top.current, page * size));
      const { rows, total } = await searchTxs(asked, { page, size });
      if (rows.length === 0) return { total, rows: [] };
      const { describeTx } = await import("../chain/describe.ts");
      return { total, rows: rows.map((row) => ({ ...row, ...describeTx(row) })) };
    },
    // Before the first blocks arrive the search is empty, and must not pass for the answer.
    { key: `${page} ${query} ${isReady}`, version: page === 1 && txHeight.value },
  );
  return (
    <Await of={isReady ? loaded : {}}>
      {({ rows, total }) => (
        <>
          <Table rows={rows} columns={columns} keyOf={({ hash }) => hash} empty={props.empty} />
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

function Summary({ row: { messages, isFailed } }: { row: Row }): VNode {
  const words = messages[0]?.words ?? "Has no message";
  return (
    <>
      {isFailed && <Badge tone="bad">Failed</Badge>}{" "}
      <Words text={words.length > wordsMax ? `${words.slice(0, wordsMax)}…` : words} />
      {messages.length > 1 && <span class="muted"> and {messages.length - 1} more</span>}
    </>
  );
}
