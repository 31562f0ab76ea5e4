/** Browse, edit and watch the cluster's keys by prefix. */
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { byteSize, count, counted } from "../format.ts";
import { Badge, Card, Empty, Form, Pager, Table, type Column } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { href } from "../route.ts";
import { Editor, shown } from "./editor.tsx";
import { decode, fetchPage, watch, type Change } from "./etcd.ts";
import { isInternal, type Entry, type Row } from "./folders.ts";
import { DataPage } from "./frame.tsx";

const changesKept = 12;
const refreshMs = 500;

export function View({ argument }: { argument: string }): VNode {
  return (
    <DataPage
      title="Data"
      about="The keys of this node's cluster and its shards, through its etcd API."
    >
      <Browser prefix={argument} />
    </DataPage>
  );
}

function Browser({ prefix }: { prefix: string }): VNode {
  const [isWatching, setWatching] = useState(true);
  const [edits, setEdits] = useState(0);
  const [open, setOpen] = useState<Entry | "new" | undefined>(undefined);
  const { changes, version } = useChanges(prefix, isWatching);
  const done = (): void => {
    setOpen(undefined);
    setEdits(edits + 1);
  };
  const entry = open === "new" ? undefined : open;
  const toggle = (
    <label class="check">
      <input type="checkbox" checked={isWatching} onChange={() => setWatching(!isWatching)} />
      Watch
    </label>
  );
  return (
    <div class="pair data">
      <Card>
        <Form
          class="form inline"
          submit={(field) => (location.hash = href("data", field("prefix")))}
        >
          <label>
            Prefix
            <input
              class="mono"
              name="prefix"
              defaultValue={prefix}
              placeholder="All keys"
              autocomplete="off"
            />
          </label>
          <button>Browse</button>
          <button type="button" class="primary" onClick={() => setOpen("new")}>
            New key
          </button>
        </Form>
        {prefix !== "" && <Path prefix={prefix} />}
        <Keys prefix={prefix} version={`${version} ${edits}`} open={setOpen} />
      </Card>
      <div class="column">
        {open !== undefined && (
          <Editor
            key={`${entry?.key} ${entry?.mod_revision}`}
            entry={entry}
            prefix={prefix}
            done={done}
          />
        )}
        <Card title="Changes" aside={toggle}>
          <Changes
            changes={changes}
            empty={isWatching ? "Changes under this prefix appear here." : "Not watching."}
          />
        </Card>
      </div>
    </div>
  );
}

/** However fast the keys change, the page is updated twice a second. */
function useChanges(
  prefix: string,
  isOn: boolean,
): { changes: readonly Change[]; version: number } {
  const [state, setState] = useState({ changes: [] as readonly Change[], version: 0 });
  useEffect(() => {
    if (!isOn) return undefined;
    const abort = new AbortController();
    let latest = state;
    const changed = (all: readonly Change[]): void => {
      const fresh = all.filter(({ kv }) => isInternal(prefix) || !isInternal(atob(kv.key)));
      const changes = [...fresh.slice(-changesKept).toReversed(), ...latest.changes].slice(
        0,
        changesKept,
      );
      latest = { changes, version: latest.version + 1 };
    };
    void watch(prefix, { signal: abort.signal, changed });
    const timer = setInterval(() => setState(latest), refreshMs);
    return () => {
      abort.abort();
      clearInterval(timer);
    };
  }, [prefix, isOn]);
  return state;
}

/** Links to each enclosing prefix. */
function Path({ prefix }: { prefix: string }): VNode {
  const segments = prefix.match(/\/*[^/]+\/?|\/+/g) ?? [];
  return (
    <p class="note path">
      <a href={href("data")}>All keys</a>
      {segments.map((segment, at) =>
        at === segments.length - 1 ? (
          <code key={at}>{segment}</code>
        ) : (
          <a key={at} class="mono" href={href("data", segments.slice(0, at + 1).join(""))}>
            {segment}
          </a>
        ),
      )}
    </p>
  );
}

function Keys(props: { prefix: string; version: string; open: (entry: Entry) => void }): VNode {
  const { prefix, version, open } = props;
  // Where each page after the first starts, and how many keys come before it.
  const [starts, setStarts] = useState<readonly { from: string; before: number }[]>([]);
  const { from, before = 0 } = starts.at(-1) ?? {};
  const loaded = useLoad(() => fetchPage(prefix, from), { key: from ?? "", version });
  const { rows = [], keyCount = 0, keysLeft = 0, next } = loaded.value ?? {};
  const last = before + keyCount;
  return (
    <>
      <Await of={loaded}>
        {() => (
          <Table
            rows={rows}
            keyOf={({ key }) => key}
            empty={prefix === "" ? "This cluster has no keys yet." : "No keys have this prefix."}
            columns={columnsFor(open)}
          />
        )}
      </Await>
      <Pager
        back={starts.length > 0 && (() => setStarts(starts.slice(0, -1)))}
        next={next !== undefined && (() => setStarts([...starts, { from: next, before: last }]))}
      >
        {rows.length > 0 &&
          `${count(before + 1)}–${count(last)} of ${counted(Math.max(last, before + keysLeft), "key")}`}
      </Pager>
    </>
  );
}

function columnsFor(open: (entry: Entry) => void): readonly Column<Row>[] {
  const key = (row: Row): VNode =>
    row.kind === "folder" ? (
      <a class="mono folder" href={href("data", decode(row.key) ?? "")}>
        {shown(row.key)}
      </a>
    ) : (
      <button class="link mono" onClick={() => open(row)}>
        {shown(row.key)}
      </button>
    );
  return [
    { name: "Key", look: "half", cell: key },
    { name: "Value", look: "half line", cell: contentOf },
    {
      name: "Revision",
      look: "number extra",
      cell: (row) => row.kind === "key" && count(BigInt(row.mod_revision)),
    },
  ];
}

function contentOf(row: Row): VNode {
  if (row.kind === "key") return <Value base64={row.value} />;
  return (
    <span class="muted">
      {counted(row.keyCount, "key")} {row.isInternal && <Badge>Internal</Badge>}
    </span>
  );
}

/** The start of a text, or the size of a long value that is not text. */
function Value({ base64 = "" }: { base64: string | undefined }): VNode {
  const text = shown(base64, 80);
  const isBinary = base64.length > 12 && /\\x(?!0[9d])/.test(text) && decode(base64) === undefined;
  if (!isBinary) return <span class="mono muted">{text}</span>;
  return <span class="muted">Binary, {byteSize(atob(base64).length)}</span>;
}

function Changes({ changes, empty }: { changes: readonly Change[]; empty: string }): VNode {
  if (changes.length === 0) return <Empty>{empty}</Empty>;
  return (
    <ul class="messages changes">
      {changes.map(({ type, kv }) => (
        <li key={`${kv.mod_revision} ${kv.key}`}>
          <Badge tone={type === "DELETE" ? "bad" : "good"}>
            {type === "DELETE" ? "Delete" : "Put"}
          </Badge>{" "}
          <code>{shown(kv.key, 60)}</code> <Value base64={kv.value} />
        </li>
      ))}
    </ul>
  );
}
