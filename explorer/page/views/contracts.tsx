import { fetchContractPage, type ListPage } from "@pyralog/sdk/client";
import type { PageRequest } from "@pyralog/chain/codec";
import type { Token } from "@pyralog/sdk/contracts";
import { hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { symbolOf, tokenOf, tokenText } from "../chain/contracts.ts";
import { rpc, txHeight } from "../chain/head.ts";
import { byteSize, named } from "../format.ts";
import { Badge, Card, Title, type Column } from "../parts/layout.tsx";
import { PagedTable } from "../parts/paged.tsx";
import { href } from "../route.ts";
import { Contract, systemContracts } from "./contract.tsx";
import { ByAddress } from "../parts/by-address.tsx";

interface Row {
  readonly address: string;
  readonly codeSize: number;
  readonly token: Token | undefined;
}

const columns: readonly Column<Row>[] = [
  {
    name: "Address",
    cell: ({ address }) => (
      <a class="mono" href={href("contracts", address)}>
        {address}
      </a>
    ),
  },
  { name: "Name", look: "wide", cell: (row) => <Name {...row} /> },
  { name: "Supply", look: "number", cell: ({ token }) => token && tokenText(token.supply, token) },
  { name: "Code", look: "number", cell: ({ codeSize }) => byteSize(codeSize) },
];

export function View({ argument }: { argument: string }): VNode {
  if (argument !== "") {
    return (
      <ByAddress title="Contract" text={argument}>
        {(bytes) => <Contract bytes={bytes} />}
      </ByAddress>
    );
  }
  return (
    <>
      <Title
        text="Contracts"
        about="Solidity contracts and tokens, in the order of their addresses."
      />
      <Card>
        <div class="stacked">
          <PagedTable
            fetchPage={fetchRows}
            columns={columns}
            keyOf={({ address }) => address}
            empty="There are no contracts yet."
            version={txHeight.value}
          />
        </div>
      </Card>
    </>
  );
}

async function fetchRows(page: PageRequest): Promise<ListPage<Row>> {
  const { items, pagination } = await fetchContractPage(rpc(), page);
  const rows: Row[] = [];
  // One at a time, since a node runs few calls at once.
  for (const { address: bytes, codeSize } of items) {
    const address = hexFromAddress(bytes);
    const isSystem = systemContracts.has(address.toLowerCase());
    rows.push({ address, codeSize, token: isSystem ? undefined : await tokenOf(address) });
  }
  return { items: rows, pagination };
}

function Name({ address, token }: Row): VNode {
  const system = systemContracts.get(address.toLowerCase());
  if (token === undefined) return <span class="muted">{system ?? "–"}</span>;
  return (
    <span class="tags">
      <bdi>{named(token.name.slice(0, 60), symbolOf(token))}</bdi>
      <Badge tone="info">ERC-20</Badge>
    </span>
  );
}
