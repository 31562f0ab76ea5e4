/** Rollups with their pipeline and forced queue, and the shielded pool. Nothing is per user. */
import { hexFromBytes } from "@pyralog/chain/base";
import { queryWires, type Batch, type Rollup } from "@pyralog/circuits/rollup-wires";
import { fetchPool, queryApp } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { call, height, rpc, slowHeight, txHeight } from "../chain/head.ts";
import { count, counted, duration, short, tokens } from "../format.ts";
import {
  Ago,
  Badge,
  Bar,
  Card,
  Empty,
  Facts,
  nowMs,
  Pager,
  Stat,
  Table,
  Title,
  type Column,
} from "../parts/layout.tsx";
import { BlockLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";

const path = (method: string): string => `/pyralog.rollup.v1.Query/${method}`;
const [rollupsPerPage, batchesPerPage] = [5n, 10n];

const batchColumns: readonly Column<Batch>[] = [
  { name: "Batch", cell: ({ number }) => count(number) },
  {
    name: "State root",
    look: "wide",
    cell: ({ root }) => <span class="mono muted">{short(hexFromBytes(root))}</span>,
  },
  { name: "Data", look: "number extra", cell: ({ data }) => `${count(data.length)} B` },
  { name: "Block", look: "number", cell: (batch) => <BlockLink height={batch.height} /> },
  { name: "Age", look: "number extra", cell: ({ time }) => <Ago ms={Number(time / 1_000_000n)} /> },
];

export function View(): VNode {
  const [from, setFrom] = useState(0n);
  const request = { from: from + 1n, limit: Number(rollupsPerPage) };
  const loaded = useLoad(
    () => queryApp(rpc(), { path: path("Rollups"), method: queryWires.Rollups, request }),
    {
      key: String(from),
      version: `${slowHeight.value} ${txHeight.value}`,
    },
  );
  const next = from + rollupsPerPage;
  return (
    <>
      <Title
        text="Rollup and shielded pool"
        about="Payments that the chain accepts by a zero-knowledge proof."
      />
      <Pool />
      <Await of={loaded}>
        {({ rollups, total }) => (
          <>
            {rollups.length === 0 && (
              <Card title="Rollup">
                <Empty>This chain has no rollup.</Empty>
              </Card>
            )}
            {rollups.map((rollup) => (
              <RollupCard key={String(rollup.id)} rollup={rollup} />
            ))}
            <Pager
              back={from > 0n && (() => setFrom(from - rollupsPerPage))}
              next={next < total && (() => setFrom(next))}
            />
          </>
        )}
      </Await>
    </>
  );
}

function Pool(): VNode {
  const loaded = useLoad(() => fetchPool(rpc()), { version: txHeight.value });
  return (
    <Await of={loaded}>
      {({ balance, transfers, developmentKey }) => (
        <>
          <div class="stats">
            <Stat label="Shielded pool size" note="Deposited and not withdrawn">
              {tokens(balance)}
            </Stat>
            <Stat label="Private transfers" note="The more, the better each one hides">
              {count(transfers)}
            </Stat>
          </div>
          {developmentKey && (
            <p class="notice warn">
              The pool has a development proving key, with which proofs can be forged.
            </p>
          )}
        </>
      )}
    </Await>
  );
}

function RollupCard({ rollup }: { rollup: Rollup }): VNode {
  const { id, frozen, overdue } = rollup;
  const status = frozen
    ? "Frozen: accounts exit by Merkle path"
    : overdue
      ? "Queue overdue"
      : "Running";
  return (
    <Card
      title={`Rollup ${id}`}
      aside={<Badge tone={frozen || overdue ? "bad" : "good"}>{status}</Badge>}
    >
      <Pipeline rollup={rollup} />
      <Facts
        of={{
          "Forced queue": <Queue rollup={rollup} />,
          Accounts: count(rollup.accounts),
          Balances: tokens(rollup.balances),
          "Batch size": counted(rollup.batchSize, "operation"),
        }}
      />
      <Batches rollup={rollup} />
    </Card>
  );
}

/** Only a sequencer knows the steps before a batch reaches the chain. */
function Pipeline({ rollup }: { rollup: Rollup }): VNode {
  const { value: status } = useLoad(
    () => call("rollup_status", { rollup_id: String(rollup.id) }).catch(() => undefined),
    {
      version: height.value,
    },
  );
  const field = (name: string): string => {
    const value = status?.get(name).value;
    return typeof value === "string" || typeof value === "number" ? String(value) : "";
  };
  const isOwn = field("rollup_id") === String(rollup.id);
  const unknown = "Known only to the sequencer";
  return (
    <ol class="pipeline" aria-label="Batch pipeline">
      <li>
        <span class="muted">Waiting</span>
        <strong>{count(rollup.queueTail - rollup.queueHead)} forced</strong>
        <span class="muted small">
          {isOwn ? `${field("pool_size")} in the sequencer's pool` : "On the chain's queue"}
        </span>
      </li>
      <li>
        <span class="muted">Proving and submitting</span>
        <strong class="capital">{isOwn ? field("activity") : "–"}</strong>
        <span class="muted small">
          {isOwn
            ? [field("problem"), field("stage"), "This node is the sequencer"].find(
                (text) => text !== "",
              )
            : unknown}
        </span>
        {isOwn && field("stage") !== "" && <Bar value={Number(field("percent")) / 100} />}
      </li>
      <li>
        <span class="muted">Verified and final</span>
        <strong>
          {count(rollup.batches)} {rollup.batches === 1n ? "batch" : "batches"}
        </strong>
        <span class="muted small">Data posted on the chain</span>
      </li>
    </ol>
  );
}

function Queue({ rollup }: { rollup: Rollup }): VNode {
  const { id: rollupId, queueHead: from, queueTail } = rollup;
  const request = { rollupId, from, limit: 1 };
  const { value } = useLoad(
    () => queryApp(rpc(), { path: path("Queue"), method: queryWires.Queue, request }),
    {
      version: `${from} ${queueTail}`,
    },
  );
  const oldest = value?.entries[0];
  if (from === queueTail) return <>Empty</>;
  if (oldest === undefined) return <>…</>;
  const age = duration(nowMs.value / 1_000 - Number(oldest.time / 1_000_000_000n));
  const left = rollup.overdue
    ? "past its deadline"
    : `${duration(Number(rollup.secondsLeft))} before its deadline`;
  return <>{`The oldest entry has waited ${age}, and is ${left}`}</>;
}

function Batches({ rollup }: { rollup: Rollup }): VNode {
  const [page, setPage] = useState(0n);
  const end = rollup.batches - page * batchesPerPage;
  const from = end > batchesPerPage ? end - batchesPerPage : 0n;
  const request = { rollupId: rollup.id, from, limit: Number(end - from) };
  const loaded = useLoad(
    () => queryApp(rpc(), { path: path("Batches"), method: queryWires.Batches, request }),
    {
      key: String(page),
      version: end,
    },
  );
  return (
    <>
      <Await of={loaded}>
        {({ batches }) => (
          <Table
            rows={batches.toReversed()}
            columns={batchColumns}
            keyOf={({ number }) => String(number)}
            empty="No batches yet."
          />
        )}
      </Await>
      <Pager
        back={page > 0n && (() => setPage(page - 1n))}
        next={from > 0n && (() => setPage(page + 1n))}
      />
    </>
  );
}
