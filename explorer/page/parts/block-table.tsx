import type { VNode } from "preact";
import type { BlockRow } from "../chain/head.ts";
import { validatorName } from "../chain/validators.ts";
import { count, short } from "../format.ts";
import { Ago, Table, type Column } from "./layout.tsx";
import { BlockLink } from "./links.tsx";

const columns: readonly Column<BlockRow>[] = [
  { name: "Height", cell: ({ height }) => <BlockLink height={height} /> },
  {
    name: "Hash",
    look: "extra",
    cell: ({ hash }) => <span class="mono muted">{short(hash)}</span>,
  },
  {
    name: "Proposer",
    look: "wide",
    cell: ({ proposer }) => validatorName(proposer) ?? short(proposer),
  },
  { name: "Txs", look: "number", cell: ({ txCount }) => count(txCount) },
  { name: "Age", look: "number", cell: ({ timeMs }) => <Ago ms={timeMs} /> },
];

export function BlockTable(props: { rows: readonly BlockRow[]; isBrief?: boolean }): VNode {
  return (
    <Table
      rows={props.rows}
      columns={columns.filter(({ name }) => props.isBrief !== true || name !== "Hash")}
      keyOf={({ hash }) => hash}
      empty="No blocks yet."
    />
  );
}
