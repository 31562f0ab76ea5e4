/** Browse, edit and watch the cluster's keys by prefix. */
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { count, counted } from "../format.ts";
import { Badge, Card, Empty, Form, Pager, Table, Title } from "../parts/layout.tsx";
import { Await, Problem, useLoad, useTask } from "../parts/load.tsx";
import { href } from "../route.ts";
import { site } from "../site.ts";
import { Editor, shown } from "./editor.tsx";
import {
  fetchPage,
  needsSignIn,
  pageSize,
  session,
  signIn,
  signOut,
  watch,
  type Change,
  type Entry,
} from "./etcd.ts";

const changesKept = 12;
const refreshMs = 500;

export function View({ argument }: { argument: string }): VNode {
  const refusal = site.value.node?.dataRefusal ?? null;
  const user = session.value?.user;
  return (
    <>
      <Title
        text="Data"
        about="The keys of this node's cluster and its shards, through its etcd API."
      >
        {user !== undefined && <button onClick={signOut}>Sign out {user}</button>}
      </Title>
      {refusal !== null && (
        <Card>
          <Empty>{refusal}</Empty>
        </Card>
      )}
      {refusal === null && (needsSignIn.value ? <SignIn /> : <Browser prefix={argument} />)}
    </>
  );
}

export function SignIn(): VNode {
  const task = useTask();
  return (
    <div class="pair">
      <Card title="Sign in">
        <Form submit={(field) => task.run(() => signIn(field("user"), field("password")))}>
          <p class="muted">This cluster has users. You see what your etcd user may see.</p>
          <label>
            User
            <input name="user" required autocomplete="username" />
          </label>
          <label>
            Password
            <input name="password" type="password" required autocomplete="current-password" />
          </label>
          <button class="primary">Sign in</button>
          <Problem text={task.error} />
        </Form>
      </Card>
    </div>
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
    const changed = (fresh: readonly Change[]): void => {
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

function Keys(props: { prefix: string; version: string; open: (entry: Entry) => void }): VNode {
  const { prefix, version, open } = props;
  // The last key of each earlier page.
  const [ends, setEnds] = useState<readonly string[]>([]);
  const loaded = useLoad(() => fetchPage(prefix, ends.at(-1)), { key: ends.at(-1) ?? "", version });
  const { kvs = [], more = false, count: left = "0" } = loaded.value ?? {};
  const before = ends.length * pageSize;
  const keyCell = (entry: Entry): VNode => (
    <button class="link mono" onClick={() => open(entry)}>
      {shown(entry.key)}
    </button>
  );
  return (
    <>
      <Await of={loaded}>
        {() => (
          <Table
            rows={kvs}
            keyOf={({ key }) => key}
            empty={prefix === "" ? "This cluster has no keys yet." : "No keys have this prefix."}
            columns={[
              { name: "Key", look: "half", cell: keyCell },
              {
                name: "Value",
                look: "half",
                cell: ({ value }) => <span class="mono muted">{shown(value)}</span>,
              },
              {
                name: "Revision",
                look: "number extra",
                cell: (entry) => count(BigInt(entry.mod_revision)),
              },
            ]}
          />
        )}
      </Await>
      <Pager
        back={ends.length > 0 && (() => setEnds(ends.slice(0, -1)))}
        next={more && (() => setEnds([...ends, kvs.at(-1)?.key ?? ""]))}
      >
        {kvs.length > 0 &&
          `${count(before + 1)}–${count(before + kvs.length)} of ${counted(before + Number(left), "key")}`}
      </Pager>
    </>
  );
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
          <code>{shown(kv.key, 60)}</code> <span class="mono muted">{shown(kv.value, 60)}</span>
        </li>
      ))}
    </ul>
  );
}
