/** The call and the logs of an Ethereum transaction. */
import { ethereumResultWire } from "@pyralog/contracts/wires";
import type { VNode } from "preact";
import type { Call } from "../chain/describe.ts";
import { count, short } from "../format.ts";
import { Fields, Name, showCall, showLog, type Shown } from "../parts/contract-events.tsx";
import { Card, Table, type Column } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { href } from "../route.ts";

type Row = Shown & { readonly kind: string; readonly at: number };

const logsMax = 100;
const columns: readonly Column<Row>[] = [
  { name: "Kind", cell: ({ kind }) => <span class="muted">{kind}</span> },
  { name: "Name", cell: (row) => <Name of={row} /> },
  { name: "Arguments", look: "wide", cell: (row) => <Fields of={row} /> },
  {
    name: "Contract",
    look: "number",
    cell: ({ contract }) => (
      <a class="mono" href={href("contracts", contract)} title={contract}>
        {short(contract)}
      </a>
    ),
  },
];

export function ContractWork(props: { call: Call | undefined; result: Uint8Array }): VNode | null {
  const { call } = props;
  const { logs } = ethereumResultWire.decode(props.result);
  const loaded = useLoad(async () => {
    const called = call === undefined ? [] : [await showCall(call.contract, call.data)];
    const logged = await Promise.all(logs.slice(0, logsMax).map(showLog));
    const all = [...called, ...logged];
    return all.map((row, at) => ({ ...row, at, kind: at < called.length ? "Call" : "Event" }));
  });
  if (call === undefined && logs.length === 0) return null;
  return (
    <Card title="Call and events">
      <Await of={loaded}>
        {(rows) => (
          <div class="stacked top-aligned">
            <Table rows={rows} columns={columns} keyOf={({ at }) => String(at)} empty="" />
            {logs.length > logsMax && (
              <p class="muted small note">And {count(logs.length - logsMax)} more events.</p>
            )}
            {rows.some(({ name }) => name === undefined) && (
              <p class="muted small note">
                To decode the rest, load an ABI on the contract's page.
              </p>
            )}
          </div>
        )}
      </Await>
    </Card>
  );
}
