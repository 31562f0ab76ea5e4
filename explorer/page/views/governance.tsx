import type { govWires } from "@pyralog/governance/gov";
import { fetchProposalPage } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { rpc } from "../chain/head.ts";
import { named } from "../format.ts";
import { Ago, Card, Title, type Column } from "../parts/layout.tsx";
import { PagedTable } from "../parts/paged.tsx";
import { href, idIn } from "../route.ts";
import { ask } from "../wallet/state.ts";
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
  const id = idIn(argument);
  return id === undefined ? <Title text="No such proposal" /> : <Proposal id={id} />;
}

function Proposals(): VNode {
  return (
    <>
      <Title
        text="Governance"
        about="Staked tokens vote. Your vote overrides your validator's for your stake."
      >
        <button class="primary" onClick={() => ask({ kind: "propose" })}>
          New proposal
        </button>
      </Title>
      <Card>
        <PagedTable
          fetchPage={(page) => fetchProposalPage(rpc(), page)}
          columns={columns}
          keyOf={({ id }) => String(id)}
          empty="Nobody has proposed anything yet."
          reverse
        />
      </Card>
    </>
  );
}
