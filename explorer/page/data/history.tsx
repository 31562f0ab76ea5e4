/** A key's changes, each verified against the head that its cluster anchored on the chain. */
import { base64FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { historyProofToJson, type HistoryProof } from "@pyralog/chain/history";
import type { Anchored } from "@pyralog/sdk/anchors";
import { authorOf, changeFrom } from "@pyralog/sdk/history-log";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { slowHeight } from "../chain/head.ts";
import { count, dateTime } from "../format.ts";
import { Badge, Card, Facts, Form, Pager, Table, type Column } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";
import { href } from "../route.ts";
import { site } from "../site.ts";
import { shown } from "./editor.tsx";
import { encode, session } from "./etcd.ts";
import { DataPage } from "./frame.tsx";
import { checkChanges, fetchChanges, type Changes, type Checked } from "./history-check.ts";

export function View({ argument }: { argument: string }): VNode {
  return (
    <DataPage title="History" about="Who changed a key and when, checked against the chain.">
      <Card>
        <Form
          class="form inline"
          submit={(field) => (location.hash = href("history", field("key")))}
        >
          <label>
            A key under a prefix with a history
            <input class="mono" name="key" key={argument} defaultValue={argument} required />
          </label>
          <button class="primary">Show history</button>
        </Form>
      </Card>
      {argument !== "" && <History key={`${session.value?.user} ${argument}`} name={argument} />}
    </DataPage>
  );
}

function History({ name }: { name: string }): VNode {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const cursor = cursors.at(-1) ?? "";
  const loaded = useLoad(
    async () => {
      const changes = await fetchChanges(encode(name), cursor);
      const checked = site.value.rpc === undefined ? noChain : await checkChanges(changes);
      return { changes, checked };
    },
    { key: cursor, version: slowHeight.value },
  );
  return (
    <Await of={loaded}>
      {({ changes, checked }: { changes: Changes; checked: Checked }) => (
        <>
          {checked.anchored !== undefined && <Breaks anchored={checked.anchored} />}
          <Card title="Changes" aside={<VerdictBadge verdict={checked.verdict} />}>
            <div class="scrolls">
              <Table
                rows={changes.records}
                columns={columnsOf(checked)}
                keyOf={({ index }) => String(index)}
                empty="No change of this key is logged."
              />
            </div>
            <Pager
              back={cursors.length > 0 && (() => setCursors(cursors.slice(0, -1)))}
              next={changes.next !== "" && (() => setCursors([...cursors, changes.next]))}
            />
            <VerdictNote verdict={checked.verdict} />
          </Card>
          {checked.anchored !== undefined && <LastAnchor anchored={checked.anchored} />}
        </>
      )}
    </Await>
  );
}

const noChain: Checked = {
  verdict: { kind: "unverified", reason: "This node has no chain, so nothing is anchored." },
  anchored: undefined,
  proofs: new Map(),
};

function columnsOf(checked: Checked): readonly Column<etcd.HistoryRecord>[] {
  return [
    { name: "Revision", look: "number", cell: ({ entry }) => count(entry.revision) },
    { name: "Time", look: "extra", cell: ({ entry }) => dateTime(entry.timeMs) },
    { name: "Author", cell: ({ entry }) => shown(encode(authorOf(entry))) },
    { name: "Change", cell: ({ entry }) => shown(encode(entry.kind)) },
    { name: "Value", look: "wide", cell: (record) => <Value record={record} /> },
    { name: "Proof", cell: ({ index }) => <Proof index={index} checked={checked} /> },
  ];
}

function Value({ record }: { record: etcd.HistoryRecord }): VNode | null {
  const { bytes, isErased } = changeFrom(record);
  if (isErased) return <span class="muted">Erased</span>;
  return bytes === undefined ? null : <code>{shown(base64FromBytes(bytes))}</code>;
}

function Proof({ index, checked }: { index: number; checked: Checked }): VNode {
  const proof = checked.proofs.get(index);
  if (proof !== undefined) return <button onClick={() => download(proof)}>✓ Save proof</button>;
  const isAnchored = index < (checked.anchored?.log.last.size ?? 0);
  return <Badge tone="warn">{isAnchored ? "Not verified" : "Not anchored"}</Badge>;
}

function download(proof: HistoryProof): void {
  const text = JSON.stringify(historyProofToJson(proof), undefined, 2);
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  link.download = `history-${proof.record.index}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}

function Breaks({ anchored }: { anchored: Anchored }): VNode {
  return (
    <>
      {anchored.breaks.map(({ anchor, sizeBefore, sizeKept, reason }) => (
        <p class="notice bad" key={anchor.number}>
          <strong>Break on {dateTime(Number(anchor.time) * 1000)}.</strong> The operator kept{" "}
          {count(sizeKept)} of {count(sizeBefore)} anchored entries: “{shown(encode(reason), 256)}”
        </p>
      ))}
    </>
  );
}

function LastAnchor({ anchored: { log } }: { anchored: Anchored }): VNode {
  const { size, height, time, chainId } = log.last;
  const facts = {
    Cluster: <AccountLink address={log.cluster} />,
    Entries: count(size),
    Block: `${count(height)} of ${chainId}`,
    Time: dateTime(Number(time) * 1000),
  };
  return (
    <Card title="Last anchor">
      <Facts of={facts} />
      <p class="muted small note">
        A proof does not show that a change is the key's latest, that no change is left out here, or
        that its author is the true one. <code>pyralog history audit</code> checks the whole log.
      </p>
    </Card>
  );
}
