/** `pyralog history prove`. */
import { writeFileSync } from "node:fs";
import { hexFromBytes } from "@pyralog/chain/base";
import { historyProofToJson } from "@pyralog/chain/history";
import { usage } from "@pyralog/sdk/context";
import type { DataPlace } from "@pyralog/sdk/data";
import { proveChange } from "@pyralog/sdk/history-log";
import type { Context } from "../context.ts";
import { changeJson, changeText, countFrom, entriesText, keyFrom, onHistory } from "./request.ts";

interface Words extends DataPlace {
  readonly key: string;
  readonly revision: string | undefined;
  readonly withoutValue: boolean;
  readonly output: string | undefined;
}

export async function proveKey(context: Context, words: Words): Promise<void> {
  const { output } = context;
  const { withoutValue } = words;
  const asked = { key: keyFrom(words.key), revision: countFrom("--rev", words.revision) };
  const proof = await onHistory(context, {
    place: words,
    needs: `read on ${words.key}`,
    work: (port) => proveChange(port, { ...asked, withoutValue }),
  });
  const { log, record, head } = proof;
  const content = `${JSON.stringify(historyProofToJson(proof), undefined, 2)}\n`;
  const file = words.output ?? `history-${hexFromBytes(log.id).slice(0, 8)}-${record.index}.json`;
  if (file === "-") return output.data(content);
  const isDryRun = context.options.dryRun === true;
  if (!isDryRun) save(file, content);
  const change = changeText(record, withoutValue ? "value left out" : "erased");
  const done = `${isDryRun ? "would write" : "wrote"} ${file}`;
  output.answer({
    json: { file, change: changeJson(record), size: head.size, ...(isDryRun && { dryRun: true }) },
    text: `${change}\n${done}: its proof in a log of ${entriesText(head.size)}`,
  });
}

/** It holds a value, so only its owner may read it. */
function save(file: string, content: string): void {
  try {
    writeFileSync(file, content, { mode: 0o600 });
  } catch {
    throw usage(`${file} cannot be written; name another file with --output`);
  }
}
