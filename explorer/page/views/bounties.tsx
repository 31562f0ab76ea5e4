/** Bounties for proofs of registered circuits. */
import {
  proverSignal,
  type Part,
  type RegisteredCircuit,
  type Request,
} from "@pyralog/circuits/compute-wires";
import { fetchCircuit, fetchRequest } from "@pyralog/sdk/circuits";
import { fetchBountyPage } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { rpc, slowHeight, txHeight } from "../chain/head.ts";
import { count, named, short, tokens } from "../format.ts";
import {
  Ago,
  Badge,
  Card,
  Facts,
  Table,
  Tabs,
  Title,
  When,
  type Column,
} from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { outsideLink } from "../parts/outside-link.ts";
import { PagedTable } from "../parts/paged.tsx";
import { href, idIn } from "../route.ts";

/** A registered circuit never changes. */
const circuits = new Map<bigint, Promise<RegisteredCircuit>>();

const columns: readonly Column<Request>[] = [
  { name: "Request", cell: ({ id }) => <a href={href("bounties", id)}>Request {String(id)}</a> },
  { name: "Status", cell: (request) => <Status request={request} /> },
  { name: "Circuit", look: "wide", cell: ({ circuitId }) => <CircuitName id={circuitId} /> },
  { name: "Requester", cell: ({ requester }) => <AccountLink address={requester} /> },
  {
    name: "Proved",
    look: "number",
    cell: ({ parts, partsProved }) => `${count(partsProved)} of ${count(parts)}`,
  },
  { name: "To earn", look: "number", cell: (one) => (isOpen(one) ? tokens(one.escrow) : "–") },
  {
    name: "Expires",
    look: "number",
    cell: (request) => (isOpen(request) ? <Ago ms={expiryMsOf(request)} /> : "–"),
  },
];

export function View({ argument }: { argument: string }): VNode {
  const id = idIn(argument);
  if (argument === "") return <List />;
  return id === undefined ? <Title text="No such request" /> : <One id={id} />;
}

function List(): VNode {
  const [tab, setTab] = useState("All");
  const open = tab === "Open";
  const empty = (
    <>
      There are no {open && "open "}bounties. Offer one with <code>pyralog proof request</code>.
    </>
  );
  return (
    <>
      <Title
        text="Bounties"
        about="The first valid proof of a registered circuit earns the amount in escrow."
      />
      <Card title="Requests" aside={<Tabs names={["All", "Open"]} chosen={tab} choose={setTab} />}>
        <div class="stacked">
          <PagedTable
            key={tab}
            fetchPage={(page) => fetchBountyPage(rpc(), { ...page, open })}
            columns={columns}
            keyOf={({ id }) => String(id)}
            empty={empty}
            reverse={!open}
          />
        </div>
      </Card>
    </>
  );
}

function One({ id }: { id: bigint }): VNode {
  const loaded = useLoad(
    async () => {
      const found = await fetchRequest(rpc(), id);
      return { ...found, registered: await circuitOf(found.request.circuitId) };
    },
    { version: `${slowHeight.value} ${txHeight.value}` },
  );
  return (
    <>
      <Title text={`Bounty request ${id}`}>
        {loaded.value && <Status request={loaded.value.request} />}
      </Title>
      <Await of={loaded}>
        {({ request, parts, registered }) => (
          <>
            <div class="pair">
              <Terms request={request} parts={parts} />
              <Circuit registered={registered} />
            </div>
            <Card title="Parts">
              <div class="stacked">
                <Table
                  rows={parts.map((part, at) => ({ ...part, at }))}
                  columns={partColumns(request, registered)}
                  keyOf={({ at }) => String(at)}
                  empty=""
                />
              </div>
            </Card>
          </>
        )}
      </Await>
    </>
  );
}

function Terms({ request, parts }: { request: Request; parts: readonly Part[] }): VNode {
  const total = parts.reduce((sum, { bounty }) => sum + BigInt(bounty), 0n);
  const command = `pyralog proof fulfil ${request.id} --circuit FOLDER --input FILE`;
  return (
    <Card title="Request">
      <Facts
        of={{
          Requester: <AccountLink address={request.requester} />,
          Bounty: tokens(total),
          "Left to earn": isOpen(request) ? tokens(request.escrow) : undefined,
          Deadline: <When ms={expiryMsOf(request)} />,
          "To earn it": isOpen(request) ? <code>{command}</code> : undefined,
        }}
      />
    </Card>
  );
}

function Circuit({ registered }: { registered: RegisteredCircuit }): VNode {
  const { id, owner, keyId, circuit } = registered;
  return (
    <Card title={`Circuit ${id}`}>
      <Facts
        of={{
          Name: <bdi>{named(circuit.name, "Unnamed")}</bdi>,
          "Registered by": <AccountLink address={owner} />,
          "Key hash": <code title={keyId}>{short(keyId)}</code>,
          "Proving files": circuit.url === "" ? undefined : outsideLink(named(circuit.url, "")),
        }}
      />
    </Card>
  );
}

function partColumns(
  { refunded }: Request,
  { circuit }: RegisteredCircuit,
): readonly Column<Part & { readonly at: number }>[] {
  const inputs = circuit.inputs.filter((name) => name !== proverSignal);
  const unearned = <span class="muted">{refunded ? "Refunded" : "Nobody yet"}</span>;
  return [
    { name: "Part", cell: ({ at }) => at },
    { name: "Inputs", look: "half", cell: (part) => signals(inputs, part.inputs) },
    { name: "Outputs", look: "half", cell: (part) => signals(circuit.outputs, part.outputs) },
    { name: "Bounty", look: "number", cell: ({ bounty }) => tokens(bounty) },
    {
      name: "Earned by",
      look: "number",
      cell: ({ prover }) => (prover === "" ? unearned : <AccountLink address={prover} />),
    },
  ];
}

function signals(names: readonly string[], values: readonly string[]): VNode {
  if (values.length === 0) return <span class="muted">–</span>;
  return (
    <ul class="mono">
      {values.map((value, at) => (
        <li key={at}>
          <span class="muted">{named(names[at] ?? "", "?")} =</span> {value}
        </li>
      ))}
    </ul>
  );
}

function CircuitName({ id }: { id: bigint }): VNode {
  const { value } = useLoad(() => circuitOf(id), { key: String(id) });
  return (
    <span>
      <bdi>{named(value?.circuit.name ?? "", "Circuit")}</bdi>{" "}
      <span class="muted">#{String(id)}</span>
    </span>
  );
}

function circuitOf(id: bigint): Promise<RegisteredCircuit> {
  const found = circuits.get(id) ?? fetchCircuit(rpc(), id);
  circuits.set(id, found);
  found.catch(() => circuits.delete(id));
  return found;
}

function Status({ request }: { request: Request }): VNode {
  if (isOpen(request)) return <Badge tone="info">Open</Badge>;
  return request.refunded ? <Badge>Expired</Badge> : <Badge tone="good">Proved</Badge>;
}

function isOpen({ refunded, parts, partsProved }: Request): boolean {
  return !refunded && partsProved < parts;
}

function expiryMsOf({ expiresAt }: Request): number {
  return Number(expiresAt / 1_000_000n);
}
