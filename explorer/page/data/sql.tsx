/** A console for read-only SQL over the cluster's records, as the visitor's own etcd user. */
import { signal } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { count, counted } from "../format.ts";
import { Card, Form, Pager } from "../parts/layout.tsx";
import { Problem, useTask } from "../parts/load.tsx";
import { query, type SqlAnswer } from "./etcd.ts";
import { DataPage } from "./frame.tsx";

const [pageRows, lineLengthMax] = [50, 70];
const numeric = /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|BIGNUM|FLOAT|DOUBLE|DECIMAL.*\))$/;
/** The query text; survives signing in and visits to other pages. */
const draft = signal(
  "select key, value, mod_revision\nfrom records('')\nwhere key not like '/pyralog-%'\nlimit 20",
);

export function View(): VNode {
  return (
    <DataPage
      title="SQL"
      about="Read-only queries. show tables lists the named tables, and records('/orders/') is the table of any prefix."
    >
      <Console />
    </DataPage>
  );
}

function Console(): VNode {
  const task = useTask();
  const [answer, setAnswer] = useState<SqlAnswer | undefined>(undefined);
  const submit = (field: (name: string) => string): void =>
    task.run(async () => {
      setAnswer(undefined);
      setAnswer(await query(field("query"), revisionsIn(field("revision"))));
    });
  return (
    <>
      <Card>
        <Form class="form sql" submit={submit}>
          <label>
            Query
            <textarea
              class="mono"
              name="query"
              rows={6}
              required
              spellcheck={false}
              value={draft.value}
              onInput={(event) => (draft.value = event.currentTarget.value)}
              onKeyDown={(event) => {
                const isRun = event.key === "Enter" && (event.ctrlKey || event.metaKey);
                if (isRun) event.currentTarget.form?.requestSubmit();
              }}
            />
          </label>
          <div class="run">
            <label>
              Revision
              <input class="mono" name="revision" placeholder="Latest" autocomplete="off" />
            </label>
            <button class="primary">{task.isBusy ? "Running…" : "Run"}</button>
            <span class="muted">Ctrl+Enter</span>
          </div>
          <Problem text={task.error?.replace(/^sql: /, "")} />
        </Form>
      </Card>
      {answer !== undefined && <Result answer={answer} />}
    </>
  );
}

function revisionsIn(text: string): NonNullable<SqlAnswer["revisions"]> {
  const parts = text.split(",").filter((part) => part.trim() !== "");
  return parts.map((part) => {
    const [, shard = "", revision] = /^(?:(.+)=)?([1-9]\d{0,17})$/.exec(part.trim()) ?? [];
    if (revision !== undefined) return { shard, revision };
    throw new Error("Write a revision such as 42, or one for each shard, such as root=42,s1=7.");
  });
}

function Result({ answer }: { answer: SqlAnswer }): VNode {
  const { columns, rows = [], revisions = [], warnings = [] } = answer;
  const [first, setFirst] = useState(0);
  const shown = rows.slice(first, first + pageRows).map((row): unknown[] => JSON.parse(row));
  const looks = columns.map(({ type }) => (numeric.test(type) ? "number" : ""));
  const read = revisions.map(({ shard, revision }) => `${shard} at revision ${revision}`);
  const summary = (
    <span class="muted" role="status">
      {[counted(rows.length, "row"), ...read].join(" · ")}
    </span>
  );
  return (
    <Card title="Result" aside={summary}>
      {warnings.map((warning) => (
        <p key={warning} class="notice warn">
          {warning}
        </p>
      ))}
      <div class="sql-result" role="region" aria-label="Rows" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map(({ name, type }, at) => (
                <th key={at} scope="col" class={looks[at]} title={type}>
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((row, index) => (
              <tr key={first + index}>
                {row.map((cell, at) => (
                  <td key={at} class={looks[at]} data-label={columns[at]?.name}>
                    <Cell value={cell} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager
        back={first > 0 && (() => setFirst(first - pageRows))}
        next={first + pageRows < rows.length && (() => setFirst(first + pageRows))}
      >
        {count(first + 1)}–{count(first + shown.length)} of {count(rows.length)}
      </Pager>
    </Card>
  );
}

/** A long value takes one line until it is opened. */
function Cell({ value }: { value: unknown }): VNode {
  if (value === null) return <span class="mono muted">NULL</span>;
  const text = typeof value === "string" ? value : JSON.stringify(value);
  if (text.length <= lineLengthMax) return <span class="mono">{text}</span>;
  return (
    <details>
      <summary class="mono">{text.slice(0, lineLengthMax - 3)}…</summary>
      <pre>{text}</pre>
    </details>
  );
}
