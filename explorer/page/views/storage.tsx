/** Storage deals: backups that another cluster is paid for while it passes audits. */
import { hexFromBytes } from "@pyralog/chain/base";
import { hasDealEnded, storageReplica, storageWires } from "@pyralog/chain/modules";
import { fetchDealPage } from "@pyralog/sdk/client";
import { fetchDeal } from "@pyralog/sdk/storage";
import type { VNode } from "preact";
import { rpc, slowHeight, txHeight } from "../chain/head.ts";
import { byteSize, count, counted, duration, named, tokens } from "../format.ts";
import {
  Badge,
  Bar,
  Card,
  Facts,
  Stat,
  Title,
  When,
  type Column,
  type Tone,
} from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { PagedTable } from "../parts/paged.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { href, idIn } from "../route.ts";

type Deal = storageWires.Deal;

const { dealStatus } = storageWires;
const statuses = new Map<number, readonly [string, Tone]>([
  [dealStatus.offered, ["Offered", "warn"]],
  [dealStatus.active, ["Active", "info"]],
  [dealStatus.revealing, ["In audit", "info"]],
  [dealStatus.proving, ["In audit", "info"]],
  [dealStatus.completed, ["Completed", "good"]],
  [dealStatus.forfeited, ["Forfeited", "bad"]],
  [dealStatus.withdrawn, ["Withdrawn", "plain"]],
]);

const columns: readonly Column<Deal>[] = [
  { name: "Deal", cell: ({ id }) => <a href={href("storage", id)}>Deal {String(id)}</a> },
  { name: "Status", cell: (deal) => <Status deal={deal} /> },
  { name: "Owner", cell: ({ terms }) => <AccountLink address={terms.owner} /> },
  { name: "Provider", look: "wide", cell: ({ terms }) => <AccountLink address={terms.provider} /> },
  { name: "Size", look: "number", cell: sizeOf },
  {
    name: "Audits passed",
    cell: ({ passed, terms }) => (
      <span class="gauge">
        <Bar value={passed / terms.audits} tone="good" />
        {count(passed)} of {count(terms.audits)}
      </span>
    ),
  },
  { name: "Pay", look: "number", cell: ({ terms }) => tokens(terms.pay) },
];

export function View({ argument }: { argument: string }): VNode {
  const id = idIn(argument);
  if (argument !== "") return id === undefined ? <Title text="No such deal" /> : <One id={id} />;
  const empty = (
    <>
      There are no storage deals yet. Offer one with <code>pyralog storage deal</code>.
    </>
  );
  return (
    <>
      <Title
        text="Storage deals"
        about="Encrypted backups at another cluster, which is paid for each audit that it passes."
      />
      <Card>
        <div class="stacked">
          <PagedTable
            fetchPage={(page) => fetchDealPage(rpc(), page)}
            columns={columns}
            keyOf={(deal) => String(deal.id)}
            empty={empty}
            reverse
          />
        </div>
      </Card>
    </>
  );
}

function One({ id }: { id: bigint }): VNode {
  const loaded = useLoad(() => fetchDeal(rpc(), id), {
    version: `${slowHeight.value} ${txHeight.value}`,
  });
  return (
    <>
      <Title text={`Storage deal ${id}`}>{loaded.value && <Status deal={loaded.value} />}</Title>
      <Await of={loaded}>
        {(deal) => (
          <>
            {deal.missedInARow > 0 && !hasDealEnded(deal) && (
              <p class="notice warn">
                The provider has missed {counted(deal.missedInARow, "audit")} in a row, and risks
                its collateral.
              </p>
            )}
            <Figures deal={deal} />
            <Terms deal={deal} />
            <Card title="Audit proofs">
              <TxList query={`storage_audit.id='${id}'`} empty="No audit has been answered yet." />
            </Card>
          </>
        )}
      </Await>
    </>
  );
}

function Figures({ deal }: { deal: Deal }): VNode {
  const { terms, passed, missed, unrevealed, earned } = deal;
  const unasked = unrevealed > 0 ? `, ${count(unrevealed)} paid without the owner's challenge` : "";
  const isLost = deal.status === dealStatus.forfeited;
  return (
    <div class="stats">
      <Stat label="Audits passed" note={`${count(missed)} missed${unasked}`}>
        {count(passed)} of {count(terms.audits)}
      </Stat>
      <Stat label="Earned" note={`Of ${tokens(terms.pay)}`}>
        {tokens(earned === "" ? 0n : earned)}
      </Stat>
      <Stat label="Collateral" note={isLost ? "Paid to the owner" : "The provider's"}>
        {tokens(terms.collateral)}
      </Stat>
      <Stat label="Replica" note="Encrypted by the owner">
        {sizeOf(deal)}
      </Stat>
    </div>
  );
}

function Terms({ deal }: { deal: Deal }): VNode {
  const { terms, startedAt, providerUrl } = deal;
  const startMs = Number(startedAt) * 1_000;
  const isOffer = deal.status === dealStatus.offered;
  const endMs = startMs + terms.audits * terms.periodSeconds * 1_000;
  return (
    <Card title="Terms">
      <Facts
        of={{
          Owner: <AccountLink address={terms.owner} />,
          Provider: <AccountLink address={terms.provider} />,
          Audits: `One every ${duration(terms.periodSeconds)}`,
          "Offer expires": isOffer ? <When ms={Number(deal.dueAt) * 1_000} /> : undefined,
          Start: startMs === 0 ? undefined : <When ms={startMs} />,
          "Planned end": startMs === 0 ? undefined : <When ms={endMs} />,
          "Served at": <code>{named(providerUrl, named(terms.sourceUrl, "–"))}</code>,
          "Merkle root": <code>{hexFromBytes(terms.root)}</code>,
        }}
      />
    </Card>
  );
}

function Status({ deal }: { deal: Deal }): VNode {
  const [name, tone] = statuses.get(deal.status) ?? ["Unknown", "plain"];
  return <Badge tone={tone}>{name}</Badge>;
}

function sizeOf({ terms }: Deal): string {
  return byteSize(storageReplica.replicaBytesOf(terms));
}
