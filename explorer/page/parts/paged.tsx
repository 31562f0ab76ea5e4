import type { PageRequest } from "@pyralog/chain/codec";
import type { ListPage } from "@pyralog/sdk/client";
import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { slowHeight, txHeight } from "../chain/head.ts";
import { Pager, Table, type Column } from "./layout.tsx";
import { Await, useLoad } from "./load.tsx";

/** A table of one of the chain's lists, 20 rows at a time. */
export function PagedTable<Row>(props: {
  fetchPage: (page: PageRequest) => Promise<ListPage<Row>>;
  columns: readonly Column<Row>[];
  keyOf: (row: Row) => string;
  empty: ComponentChildren;
  /** The last first. */
  reverse?: boolean;
  /** Changes when the list may have; by default with transactions, and every few blocks. */
  version?: unknown;
}): VNode {
  const { fetchPage, reverse = false, version, ...table } = props;
  // The first key of each page after the first.
  const [keys, setKeys] = useState<readonly Uint8Array[]>([]);
  const key = keys.at(-1) ?? new Uint8Array(0);
  const loaded = useLoad(
    () => fetchPage({ key, offset: 0n, limit: 20n, countTotal: false, reverse }),
    { key: key.join(), version: version ?? `${slowHeight.value} ${txHeight.value}` },
  );
  const next = loaded.value?.pagination?.nextKey ?? new Uint8Array(0);
  return (
    <>
      <Await of={loaded}>{({ items }) => <Table rows={items} {...table} />}</Await>
      <Pager
        back={keys.length > 0 && (() => setKeys(keys.slice(0, -1)))}
        next={next.length > 0 && (() => setKeys([...keys, next]))}
      />
    </>
  );
}
