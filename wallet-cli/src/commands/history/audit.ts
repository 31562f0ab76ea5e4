/** `pyralog history audit`. */
import { ChainError } from "@pyralog/chain/base";
import { bytesJson, recordsText, shown, type DataPlace } from "@pyralog/sdk/data";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import { auditHistory, headOfProof, type Audit } from "@pyralog/sdk/history-log";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { entriesText, keyFrom, logJson, onHistory } from "./request.ts";

interface Words extends DataPlace {
  readonly prefix: string;
  readonly against: readonly string[];
}

const sayEveryMs = 1000;

export async function auditLog(context: Context, words: Words): Promise<void> {
  const { output } = context;
  const prefix = keyFrom(words.prefix);
  const heads = words.against.map((file) => headOfProof(parseJson(readInputFile(file), file)));
  let saidMs = performance.now();
  const report = ({ done, total }: { done: number; total: number }): void => {
    if (performance.now() - saidMs < sayEveryMs) return;
    saidMs = performance.now();
    output.say(`Audited ${Math.floor((100 * done) / total)} %.`);
  };
  const audit = await onHistory(context, {
    place: words,
    needs: "read on the whole logged prefix",
    work: (port) => auditHistory(port, { prefix, heads, report }),
  });
  const { log, findingCount } = audit;
  const findings = audit.findings.map(({ kind, key, message }) =>
    Object.assign({ kind, message }, key && bytesJson("key", key)),
  );
  const json = { ...audit, passed: findingCount === 0, log: logJson(log), findings };
  output.answer({ json, text: (findingCount === 0 ? passed(audit) : failed(audit)).join("\n") });
  if (findingCount === 0) return;
  const count = findingCount === 1 ? "1 finding" : `${findingCount} findings`;
  const message = `the audit of ${shown(log.prefix)} failed, with ${count}`;
  throw new ChainError({ code: "HISTORY_AUDIT_FAILED", message });
}

function passed({ log, records, erasedEntries, witnessedEntries }: Audit): readonly string[] {
  const erased = erasedEntries === 0 ? "" : `, ${erasedEntries} of them erased,`;
  const unwitnessed = log.size - witnessedEntries;
  return [
    `${plain(shown(log.prefix))} passed: its log of ${entriesText(log.size)}${erased} ` +
      `agrees with its ${recordsText(records)}`,
    unwitnessed === 0
      ? "an earlier head covers the whole log"
      : `no earlier head covers the last ${entriesText(unwitnessed)}, where a rewrite would not show`,
  ];
}

function failed({ findings, findingCount }: Audit): readonly string[] {
  const lines = findings.map(({ kind, key, message }) =>
    plain(`${kind}: ${key === undefined ? "" : `${shown(key)}: `}${message}`),
  );
  const more = findingCount - findings.length;
  return more === 0 ? lines : [...lines, `and ${more} more`];
}
