import { govWires } from "@pyralog/governance/gov";
import { queryApp } from "@pyralog/sdk/client";

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { rpc, slowHeight, txHeight } from "../chain/head.ts";
import { named } from "../format.ts";
import { Ago, Card, Pager, Table, Title, type Column } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { href } from "../route.ts";
import { endMsOf, Proposal, Status } from "./proposal.tsx";

const columns: readonly Column<govWires.Proposal>[] = [
  { name: "No.", cell: ({ id }) => <span class="muted">{String(id)}</span> },
  {
    name: "Proposal",
    look: "wide",
    cell: ({ id, title }) => <a href={href("governance", id)}>{named(title, "Untitled")}</a>,
  },
  { name: "Status", cell: (proposal) => <Status proposal={proposal} /> },
  { name: "End", look: "number extra", cell: (proposal) => <Ago ms={endMsOf(proposal)} /> },
];

export function View({ argument }: { argument: string }): VNode {
  if (argument === "") return <Proposals />;
  return /^\d{1,18}$/.test(argument) ? (
    <Proposal id={BigInt(argument)} />
  ) : (
    <Title text="No such proposal" />
  );
}

function Proposals(): VNode {
  // The first key of each page after the first.
  const [keys, setKeys] = useState<readonly Uint8Array[]>([]);
  const key = keys.at(-1) ?? new Uint8Array(0);
  const pagination = { key, offset: 0n, limit: 20n, countTotal: false, reverse: true };
  const loaded = useLoad(
    () =>
      queryApp(rpc(), {
        path: "/cosmos.gov.v1.Query/Proposals",
        method: govWires.queryWires.Proposals,
        request: { proposalStatus: 0, voter: "", depositor: "", pagination },
      }),
    { key: key.join(), version: `${slowHeight.value} ${txHeight.value}` },
  );
  const next = loaded.value?.pagination?.nextKey ?? new Uint8Array(0);
  const empty = (
    <>
      Nobody has proposed anything yet. Start with <code>pyralog gov propose FILE</code>.
    </>
  );
  return (
    <>
      <Title
        text="Governance"
        about="Staked tokens vote. Your vote overrides your validator's for your stake."
      />
      <Card>
        <Await of={loaded}>
          {({ proposals }) => (
            <Table
              rows={proposals}
              columns={columns}
              keyOf={({ id }) => String(id)}
              empty={empty}
            />
          )}
        </Await>
        <Pager
          back={keys.length > 0 && (() => setKeys(keys.slice(0, -1)))}
          next={next.length > 0 && (() => setKeys([...keys, next]))}
        />
      </Card>
    </>
  );
}
