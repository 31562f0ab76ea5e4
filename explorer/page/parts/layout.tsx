/** The building blocks of every page. Untrusted text is only ever rendered as a text node. */
import { signal } from "@preact/signals";
import type { ComponentChildren, VNode } from "preact";
import { useEffect } from "preact/hooks";
import { dateTime, duration } from "../format.ts";

type Children = ComponentChildren;
export type Tone = "good" | "bad" | "warn" | "info" | "plain";

export const nowMs = signal(Date.now());
setInterval(() => (nowMs.value = Date.now()), 1_000);

export function Title(props: { text: string; about?: Children; children?: Children }): VNode {
  useEffect(() => {
    document.title = `${props.text} · Pyralog`;
  }, [props.text]);
  return (
    <div class="title">
      <div>
        <h1>{props.text}</h1>
        {props.about !== undefined && <p class="muted">{props.about}</p>}
      </div>
      {props.children}
    </div>
  );
}

export function Card(props: { title?: string; aside?: Children; children: Children }): VNode {
  return (
    <section class="card">
      {props.title !== undefined && (
        <div class="card-head">
          <h2>{props.title}</h2>
          {props.aside}
        </div>
      )}
      {props.children}
    </section>
  );
}

export function Stat(props: { label: string; children: Children; note?: Children }): VNode {
  return (
    <div class="card stat">
      <span class="muted">{props.label}</span>
      <strong>{props.children}</strong>
      {props.note !== undefined && <span class="muted small">{props.note}</span>}
    </div>
  );
}

export function Badge({ tone = "plain", children }: { tone?: Tone; children: Children }): VNode {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Empty({ children }: { children: Children }): VNode {
  return <p class="empty">{children}</p>;
}

/** A field without a value is left out. */
export function Facts({ of }: { of: Readonly<Record<string, Children>> }): VNode {
  const shown = Object.entries(of).filter(([, value]) => value !== undefined && value !== "");
  return (
    <dl class="facts">
      {shown.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export interface Column<Row> {
  readonly name: string;
  readonly cell: (row: Row) => Children;
  /** `number` aligns right, `wide` takes the room, and `extra` is hidden on a phone. */
  readonly look?: string;
}

export function Table<Row>(props: {
  rows: readonly Row[];
  columns: readonly Column<Row>[];
  keyOf: (row: Row) => string;
  empty: Children;
}): VNode {
  const { rows, columns, keyOf } = props;
  if (rows.length === 0) return <Empty>{props.empty}</Empty>;
  return (
    <table>
      <thead>
        <tr>
          {columns.map(({ name, look }) => (
            <th key={name} scope="col" class={look}>
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={keyOf(row)}>
            {columns.map(({ name, cell, look }) => (
              <td key={name} class={look} data-label={name}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A direction without a handler is disabled. */
export function Pager(props: {
  back: (() => void) | false;
  next: (() => void) | false;
  children?: Children;
}): VNode | null {
  const { back, next } = props;
  if (back === false && next === false) return null;
  return (
    <div class="pager">
      <span class="muted">{props.children}</span>
      <button disabled={back === false} onClick={() => back !== false && back()}>
        Previous
      </button>
      <button disabled={next === false} onClick={() => next !== false && next()}>
        Next
      </button>
    </div>
  );
}

export function Ago({ ms }: { ms: number }): VNode {
  const seconds = (nowMs.value - ms) / 1_000;
  const text = seconds < -2 ? `in ${duration(-seconds)}` : `${duration(seconds)} ago`;
  return <time title={dateTime(ms)}>{text}</time>;
}

export function When({ ms }: { ms: number }): VNode {
  return (
    <>
      {dateTime(ms)}{" "}
      <span class="muted">
        (<Ago ms={ms} />)
      </span>
    </>
  );
}

export function Tabs<Name extends string>(props: {
  names: readonly Name[];
  chosen: Name;
  choose: (name: Name) => void;
}): VNode {
  return (
    <div class="tabs">
      {props.names.map((name) => (
        <button key={name} aria-pressed={name === props.chosen} onClick={() => props.choose(name)}>
          {name}
        </button>
      ))}
    </div>
  );
}

export function Bar(props: { value: number; mark?: number; tone?: Tone }): VNode {
  const { value, mark, tone = "info" } = props;
  return (
    <span class={`bar ${tone}`} aria-hidden="true">
      <i style={{ width: `${Math.min(value, 1) * 100}%` }} />
      {mark !== undefined && <b style={{ left: `${mark * 100}%` }} />}
    </span>
  );
}

/** Submits without leaving the page, and gives the text of each named field. */
export function Form(props: {
  class?: string;
  submit: (field: (name: string) => string) => void;
  children: Children;
}): VNode {
  return (
    <form
      class={props.class ?? "form"}
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        props.submit((name) => {
          const value = fields.get(name);
          return typeof value === "string" ? value : "";
        });
      }}
    >
      {props.children}
    </form>
  );
}
