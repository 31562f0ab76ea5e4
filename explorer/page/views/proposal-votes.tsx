/** Who voted how. A validator votes for those of its delegators who do not vote themselves. */
import { fetchDelegations } from "@pyralog/sdk/client";
import { fetchVotes, type Vote } from "@pyralog/sdk/governance";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { firstHeight, rpc, txHeight } from "../chain/head.ts";
import { validators } from "../chain/validators.ts";
import { count, tokens } from "../format.ts";
import { Card, Pager, Table, Tabs, type Column } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { VoteBadge } from "../parts/vote-badge.tsx";

interface Row {
  readonly address: string;
  readonly vote: Vote | undefined;
  /** A delegator's is fetched when its row is shown. */
  readonly stake?: bigint;
}

const pageSize = 10;
const columns: readonly Column<Row>[] = [
  { name: "Voter", look: "wide", cell: ({ address }) => <AccountLink address={address} /> },
  {
    name: "Stake today",
    look: "number",
    cell: ({ address, stake }) => (stake === undefined ? <Stake of={address} /> : tokens(stake)),
  },
  {
    name: "Vote",
    look: "number",
    cell: ({ vote }) => (vote ? <VoteBadge vote={vote} /> : <span class="muted">None</span>),
  },
];

export function Voters({ id, isOpen }: { id: bigint; isOpen: boolean }): VNode {
  const [tab, setTab] = useState("Validators");
  const loaded = useLoad(() => fetchVotes(rpc(), id), { version: isOpen && txHeight.value });
  const tabs = <Tabs names={["Validators", "Others"]} chosen={tab} choose={setTab} />;
  return (
    <Card title="Votes" aside={tabs}>
      <Await of={loaded}>
        {(votes) => (
          <Rows key={tab} rows={tab === "Others" ? othersIn(votes) : validatorsIn(votes)} />
        )}
      </Await>
      {!isOpen && firstHeight.value > 1n && (
        <p class="muted small note">
          Votes before block {count(firstHeight.value)}, this node's first, are missing.
        </p>
      )}
    </Card>
  );
}

function validatorsIn(votes: readonly Vote[]): readonly Row[] {
  const byVoter = new Map(votes.map((vote) => [vote.voter, vote]));
  return (validators.value ?? [])
    .filter(({ status, account }) => status === "bonded" || byVoter.has(account))
    .map(({ operator, account, stake }) => ({
      address: operator,
      stake,
      vote: byVoter.get(account),
    }));
}

function othersIn(votes: readonly Vote[]): readonly Row[] {
  const operators = new Set(validators.value?.map(({ account }) => account));
  const others = votes.filter(({ voter }) => !operators.has(voter));
  return others.map((vote) => ({ address: vote.voter, vote }));
}

function Rows({ rows }: { rows: readonly Row[] }): VNode {
  const [first, setFirst] = useState(0);
  const shown = rows.slice(first, first + pageSize);
  return (
    <>
      <Table
        rows={shown}
        columns={columns}
        keyOf={({ address }) => address}
        empty="Nobody else has voted."
      />
      <Pager
        back={first > 0 && (() => setFirst(first - pageSize))}
        next={first + pageSize < rows.length && (() => setFirst(first + pageSize))}
      >
        {count(first + 1)}–{count(first + shown.length)} of {count(rows.length)}
      </Pager>
    </>
  );
}

function Stake({ of }: { of: string }): VNode {
  const { value } = useLoad(() => fetchDelegations(rpc(), of), { key: of });
  return (
    <>{value === undefined ? "…" : tokens(value.reduce((sum, one) => sum + one.amount, 0n))}</>
  );
}
