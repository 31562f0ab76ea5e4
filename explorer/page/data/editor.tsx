import { base64FromBytes, bytesFromBase64 } from "@pyralog/chain/base";
import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Card, Form } from "../parts/layout.tsx";
import { Problem, useTask } from "../parts/load.tsx";
import { href } from "../route.ts";
import { decode, encode, write } from "./etcd.ts";
import type { Entry } from "./folders.ts";

/** Edits `entry`, or creates a key if there is none. Binary values are edited as base64. */
export function Editor(props: {
  entry: Entry | undefined;
  prefix: string;
  done: () => void;
}): VNode {
  const { entry, prefix, done } = props;
  const task = useTask();
  const area = useRef<HTMLTextAreaElement>(null);
  const [isDeleting, setDeleting] = useState(false);
  useEffect(() => area.current?.form?.querySelector<HTMLElement>("input, textarea")?.focus(), []);
  const text = decode(entry?.value);
  const save = (field: (name: string) => string): void =>
    task.run(async () => {
      const written = area.current?.value ?? "";
      const value = text === undefined ? checkedBase64(written) : encode(written);
      await write(entry ?? { key: encode(field("key")), mod_revision: "0" }, value);
      done();
    });
  const remove = (seen: Entry): void =>
    isDeleting
      ? task.run(async () => {
          await write(seen, undefined);
          done();
        })
      : setDeleting(true);
  return (
    <Card
      title={entry === undefined ? "New key" : "Edit key"}
      aside={<HistoryLink entry={entry} />}
    >
      <Form submit={save}>
        <Key entry={entry} prefix={prefix} />
        <label>
          {text === undefined ? "Value, in base64" : "Value"}
          <textarea
            class="mono"
            ref={area}
            rows={8}
            defaultValue={text ?? entry?.value}
            spellcheck={false}
          />
        </label>
        <div class="row">
          <button class="primary">Save</button>
          <button type="button" onClick={done}>
            Cancel
          </button>
          {entry !== undefined && (
            <button type="button" class="danger" onClick={() => remove(entry)}>
              {isDeleting ? "Really delete" : "Delete"}
            </button>
          )}
        </div>
        <Problem text={task.error} />
      </Form>
    </Card>
  );
}

function HistoryLink({ entry }: { entry: Entry | undefined }): VNode | null {
  const key = entry && decode(entry.key);
  return key === undefined ? null : <a href={href("history", key)}>History</a>;
}

function Key({ entry, prefix }: { entry: Entry | undefined; prefix: string }): VNode {
  return entry === undefined ? (
    <label>
      Key
      <input class="mono" name="key" defaultValue={prefix} required autocomplete="off" />
    </label>
  ) : (
    <code>{shown(entry.key, Infinity)}</code>
  );
}

function checkedBase64(text: string): string {
  try {
    return base64FromBytes(bytesFromBase64(text.replaceAll(/\s/g, "")));
  } catch {
    throw new Error("The value is not valid base64.");
  }
}

/** The start of a key or value on one line. Bytes that are not text are written as `\xNN`. */
export function shown(base64 = "", lengthMax = 120): string {
  const bytes = bytesFromBase64(base64.slice(0, lengthMax * 4));
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.subarray(0, lengthMax), {
    stream: true,
  });
  const escaped = text.includes("\ufffd")
    ? String.fromCharCode(...bytes.subarray(0, Math.min(lengthMax, 4_096))).replaceAll(
        /[^ -~]/g,
        escape,
      )
    : text.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, escape);
  return bytes.length > lengthMax ? `${escaped}…` : escaped;
}

function escape(character: string): string {
  const code = character.charCodeAt(0);
  if (character === "\n") return "\\n";
  return code > 0xff
    ? `\\u${code.toString(16).padStart(4, "0")}`
    : `\\x${code.toString(16).padStart(2, "0")}`;
}
