/** An account's history: its transactions, and what blocks paid it without one. */
import {
  fetchHistory,
  historyCsvHeader,
  historyCsvRows,
  historyPages,
  type HistoryEntry,
  type Movement,
} from "@pyralog/sdk/history";
import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { chain, denom, height, rpc, txHeight } from "../chain/head.ts";
import { capitalised, count, dateTime, exactAmount, tokens } from "../format.ts";
import { Badge, Card, Pager, Table, Tabs, type Column } from "./layout.tsx";
import { BlockLink, TxLink, Words } from "./links.tsx";
import { Await, Problem, useLoad, useTask } from "./load.tsx";
import { TokenAmount } from "./token-amount.tsx";

const roles = { All: undefined, Signed: "signed", Received: "received" } as const;
const [wordsMax, movementsMax] = [240, 6];

const columns: readonly Column<HistoryEntry>[] = [
  {
    name: "Date",
    cell: ({ time }) => <time>{time === "" ? "–" : dateTime(Date.parse(time))}</time>,
  },
  { name: "What happened", look: "wide", cell: (entry) => <Summary entry={entry} /> },
  { name: "Amount", look: "number", cell: ({ movements }) => <Amounts movements={movements} /> },
  {
    name: "Transaction",
    look: "number",
    cell: ({ hash, height: at }) =>
      hash === undefined ? (
        <span>
          Block <BlockLink height={BigInt(at)} />
        </span>
      ) : (
        <TxLink hash={hash} />
      ),
  },
];

export function History({ address }: { address: string }): VNode {
  const [tab, setTab] = useState<keyof typeof roles>("All");
  const tabs = <Tabs names={["All", "Signed", "Received"]} chosen={tab} choose={setTab} />;
  return (
    <Card title="History" aside={tabs}>
      <Entries key={tab} address={address} role={roles[tab]} />
    </Card>
  );
}

type Selection = { address: string; role: "signed" | "received" | undefined };

function Entries({ address, role }: Selection): VNode {
  // Where each page after the first starts.
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const before = cursors.at(-1);
  const loaded = useLoad(() => fetchHistory(rpc(), { address, role, before }), {
    key: before ?? "",
    version: before === undefined && `${txHeight.value} ${height.value / 20n}`,
  });
  const empty = `This account has ${role === undefined ? "no history" : `${role} nothing`}.`;
  return (
    <Await of={loaded}>
      {({ entries, next, firstHeight }) => (
        <div class="history">
          <Table
            rows={entries}
            columns={columns}
            keyOf={(entry) => `${entry.height} ${entry.hash}`}
            empty={empty}
          />
          {next === undefined && firstHeight > 1 && (
            <p class="notice warn">
              This node's blocks begin at {count(firstHeight)}, so older entries are missing.
            </p>
          )}
          <div class="foot">
            {entries.length > 0 && <Export address={address} role={role} />}
            <Pager
              back={before !== undefined && (() => setCursors(cursors.slice(0, -1)))}
              next={next !== undefined && (() => setCursors([...cursors, next]))}
            />
          </div>
        </div>
      )}
    </Await>
  );
}

function Export({ address, role }: Selection): VNode {
  const task = useTask();
  const [read, setRead] = useState(0);
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);
  const save = async (): Promise<void> => {
    const parts = [historyCsvHeader];
    setRead(0);
    for await (const { entries } of historyPages(rpc(), { address, role, limit: 200 })) {
      if (!isShown.current) return;
      parts.push(historyCsvRows(entries, chain().denominations));
      setRead((before) => before + entries.length);
    }
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob(parts, { type: "text/csv" }));
    link.download = `${[address, role].filter(Boolean).join("-")}.csv`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  };
  return (
    <div class="note">
      <button aria-disabled={task.isBusy} onClick={() => task.run(save)}>
        {task.isBusy ? `Reading… ${count(read)} entries` : "Export CSV"}
      </button>
      <Problem text={task.error} />
    </div>
  );
}

function Summary({ entry }: { entry: HistoryEntry }): VNode {
  const words = wordsOf(entry);
  return (
    <span>
      {entry.code !== 0 && <Badge tone="bad">Failed</Badge>}{" "}
      <Words text={words.length > wordsMax ? `${words.slice(0, wordsMax)}…` : words} />
      {entry.memo !== "" && <bdi class="muted small memo">Memo: {entry.memo}</bdi>}
    </span>
  );
}

/** From the account's side: the sentence of a transaction is its signer's. */
function wordsOf({ hash, signed, summary, movements }: HistoryEntry): string {
  const paid = movements.find(({ kind }) => kind === "token" || (kind === "payment" && !signed));
  if (hash === undefined || paid === undefined || summary.startsWith("creates")) {
    return capitalised(summary);
  }
  const what = paid.kind === "token" ? "tokens" : "a payment";
  const how = paid.amount < 0n ? `Sends ${what} to` : `Receives ${what} from`;
  return `${how} ${paid.counterparty}`;
}

function Amounts({ movements }: { movements: readonly Movement[] }): VNode {
  const sorted = movements.toSorted((a, b) => Number(a.kind === "fee") - Number(b.kind === "fee"));
  return (
    <ul>
      {sorted.slice(0, movementsMax).map((movement, at) => (
        <Amount key={at} movement={movement} />
      ))}
      {sorted.length > movementsMax && (
        <li class="muted small">and {count(sorted.length - movementsMax)} more</li>
      )}
    </ul>
  );
}

function Amount({ movement }: { movement: Movement }): VNode {
  const { kind, amount } = movement;
  const size = amount < 0n ? -amount : amount;
  const exact = exactAmount({ denom: movement.denom, amount: size });
  const text = movement.denom === denom() ? tokens(size) : exact;
  if (kind === "fee" && amount < 0n) return <li class="muted small">Fee {text}</li>;
  return (
    <li class={amount > 0n ? "good gain" : ""} title={exact}>
      {amount > 0n ? "+" : "−"}
      {kind === "token" ? <TokenAmount contract={movement.denom} amount={size} /> : text}
      {kind === "reward" && <span class="muted small"> reward</span>}
    </li>
  );
}
