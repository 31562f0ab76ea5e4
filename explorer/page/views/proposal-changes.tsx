/** A proposal's messages, and the state that they would change. */
import type { Any } from "@pyralog/chain/codec";
import { changeWords, fieldWords, type ChangeWords } from "@pyralog/sdk/changes";
import { tryProposal } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import { knownType } from "@pyralog/sdk/words";
import type { VNode } from "preact";
import { say } from "../chain/describe.ts";
import { chain, rpc } from "../chain/head.ts";
import { capitalised, count, counted, exactAmount } from "../format.ts";
import { Card, Facts, Table, type Column } from "../parts/layout.tsx";
import { Words } from "../parts/links.tsx";
import { Await, Problem, useLoad } from "../parts/load.tsx";
import { Messages } from "../parts/messages.tsx";

const changesMax = 50;
const columns: readonly Column<ChangeWords & { readonly at: number }>[] = [
  { name: "What", look: "third", cell: ({ what }) => <Words text={what} /> },
  { name: "Now", look: "third", cell: ({ before }) => <span class="muted">{before}</span> },
  { name: "Afterwards", look: "third", cell: ({ after }) => <strong>{after}</strong> },
];

export function Changes(props: { id: bigint; messages: readonly Any[]; isOpen: boolean }): VNode {
  const { id, messages, isOpen } = props;
  return (
    <Card title={isOpen ? "What it would change" : "What it proposed"}>
      {messages.length === 0 && (
        <p class="muted note">It is a text proposal: the chain executes nothing.</p>
      )}
      <Messages messages={messages.map(say)} />
      {isOpen && messages.length > 0 && <Trial id={id} />}
      {!isOpen && messages.map((message, at) => <Parameters key={at} message={message} />)}
    </Card>
  );
}

function Trial({ id }: { id: bigint }): VNode {
  const loaded = useLoad(async () => {
    const { failedReason, changes } = await tryProposal(rpc(), { proposalId: id, messages: [] });
    const lines = changeWords(changes, { amount: exactAmount, prefix: chain().prefix });
    return { failedReason, rows: lines.map((line, at) => ({ ...shortened(line), at })) };
  });
  return (
    <Await of={loaded}>
      {({ failedReason, rows }) =>
        failedReason === "" ? (
          <div class="stacked">
            <p class="muted note">
              Executed now, it would change {counted(rows.length, "value")}
              {rows.length > changesMax && `; these are the first ${count(changesMax)}`}.
            </p>
            <Table
              rows={rows.slice(0, changesMax)}
              keyOf={({ at }) => String(at)}
              empty=""
              columns={columns}
            />
          </div>
        ) : (
          <Problem text={`Executed now, it would fail and change nothing: ${failedReason}`} />
        )
      }
    </Await>
  );
}

/** Cuts two amounts' decimals to as few as tell them apart. */
function shortened(line: ChangeWords): ChangeWords {
  const { what, before, after } = line;
  if (![before, after].every((text) => /^[\d,]+(?:\.\d+)? [A-Z]+$/.test(text))) return line;
  const places = [4, 6, 8, 10, 12, 14].find((each) => cut(before, each) !== cut(after, each));
  return { what, before: cut(before, places ?? 18), after: cut(after, places ?? 18) };
}

/** The state before a past proposal is gone, so all the parameters that it named are shown. */
function Parameters({ message: { typeUrl, value: bytes } }: { message: Any }): VNode | null {
  const wire = typeUrl.endsWith(".MsgUpdateParams") ? knownType(typeUrl) : undefined;
  if (wire === undefined) return null;
  const fields = [...fieldWords(wire, { bytes, speaker: { amount: exactAmount } })]
    .filter(([name]) => name !== "authority")
    .map(([name, words]) => [capitalised(name), plain(words)]);
  return (
    <div class="parameters">
      <Facts of={Object.fromEntries(fields)} />
    </div>
  );
}

function cut(amount: string, places: number): string {
  return amount.replace(new RegExp(`(\\.\\d{${places}})\\d+`), "$1…");
}
