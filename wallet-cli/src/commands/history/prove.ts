/** `pyralog history prove`. */
import { writeFileSync } from "node:fs";
import { hexFromBytes } from "@pyralog/chain/base";
import { historyProofToJson } from "@pyralog/chain/history";
import { proveAnchored } from "@pyralog/sdk/anchors";
import { usage } from "@pyralog/sdk/context";
import type { DataPlace } from "@pyralog/sdk/data";
import { proveChange } from "@pyralog/sdk/history-log";
import type { Context } from "../context.ts";
import { clusterIn, type AnchorWords } from "./anchors.ts";
import { changeJson, changeText, countFrom, entriesText, keyFrom, onHistory } from "./request.ts";

export interface Words extends DataPlace, AnchorWords {
  readonly wait: string | undefined;
  readonly key: string;
  readonly revision: string | undefined;
  readonly withoutValue: boolean;
  readonly output: string | undefined;
}

export async function proveKey(context: Context, words: Words): Promise<void> {
  const { output } = context;
  const { withoutValue } = words;
  const asked = { key: keyFrom(words.key), revision: countFrom("--revision", words.revision) };
  const { wait = "90" } = words;
  if (!/^\d{1,6}$/.test(wait)) throw usage("--anchor-wait is a whole number of seconds");
  const anchoring = {
    rpc: context.rpc,
    cluster: await clusterIn(context, words),
    waitMs: Number(wait) * 1000,
    waiting: () => output.say(`Waiting for the cluster's next anchor, at most ${wait} s.`),
  };
  const proof = await onHistory(context, {
    place: words,
    needs: `read on ${words.key}`,
    work: (port) =>
      words.usesAnchor
        ? proveAnchored(port, { ...asked, ...anchoring, withoutValue })
        : proveChange(port, { ...asked, withoutValue }),
  });
  const { log, record, head, anchor } = proof;
  const content = `${JSON.stringify(historyProofToJson(proof), undefined, 2)}\n`;
  const file = words.output ?? `history-${hexFromBytes(log.id).slice(0, 8)}-${record.index}.json`;
  if (file === "-") return output.data(content);
  const isDryRun = context.options.dryRun === true;
  if (!isDryRun) save(file, content);
  const change = changeText(record, withoutValue ? "value left out" : "erased");
  const done = `${isDryRun ? "would write" : "wrote"} ${file}`;
  const where = anchor === undefined ? "not anchored" : `anchored at height ${anchor.height}`;
  output.answer({
    json: {
      file,
      change: changeJson(record),
      size: head.size,
      anchor: anchor === undefined ? null : { ...anchor },
      ...(isDryRun && { dryRun: true }),
    },
    text: `${change}\n${done}: its proof in a log of ${entriesText(head.size)}, ${where}`,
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
