/** `pyralog history audit`. */
import { ChainError, hexFromBytes } from "@pyralog/chain/base";
import { auditAnchored, type AnchoredAudit } from "@pyralog/sdk/anchors";
import { usage } from "@pyralog/sdk/context";
import { bytesJson, recordsText, shown, type DataPlace } from "@pyralog/sdk/data";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import { auditHistory, headOfProof, type Audit } from "@pyralog/sdk/history-log";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import {
  anchoredJson,
  anchorText,
  breakLines,
  clusterIn,
  clusterText,
  type AnchorWords,
} from "./anchors.ts";
import { entriesText, keyFrom, logJson, onHistory } from "./request.ts";

export interface Words extends DataPlace, AnchorWords {
  readonly prefix: string;
  readonly against: readonly string[];
}

const sayEveryMs = 1000;

export async function auditLog(context: Context, words: Words): Promise<void> {
  const { output } = context;
  const prefix = keyFrom(words.prefix);
  const heads = words.against.map((file) =>
    Object.assign(headOfProof(parseJson(readInputFile(file), file)), { file }),
  );
  const cluster = await clusterIn(context, words);
  if (cluster === undefined && context.options.verify === true) {
    throw usage("--verify needs --cluster, the cluster whose anchors it proves");
  }
  let saidMs = performance.now();
  const report = ({ done, total }: { done: number; total: number }): void => {
    if (performance.now() - saidMs < sayEveryMs) return;
    saidMs = performance.now();
    output.say(`Audited ${Math.floor((100 * done) / total)} %.`);
  };
  const audit = await onHistory(context, {
    place: words,
    needs: "read on the whole logged prefix",
    work: async (port): Promise<AnchoredAudit> =>
      words.usesAnchor
        ? auditAnchored(port, { prefix, heads, report, cluster, rpc: context.rpc })
        : {
            ...(await auditHistory(port, { prefix, heads, report })),
            anchored: undefined,
            unlisted: [],
            lost: [],
          },
  });
  const { log, findingCount } = audit;
  const findings = audit.findings.map(({ kind, key, message }) =>
    Object.assign({ kind, message }, key && bytesJson("key", key)),
  );
  const anchored = audit.anchored === undefined ? null : anchoredJson(audit.anchored);
  const isUnanchored = words.usesAnchor && anchored === null;
  const isPassed = findingCount === 0 && !isUnanchored;
  const lost = audit.lost.map((one) =>
    Object.assign({ id: hexFromBytes(one.log.id) }, anchoredJson(one)),
  );
  const json = { ...audit, passed: isPassed, log: logJson(log), findings, anchored, lost };
  const lines = [
    ...(isPassed ? passed(audit) : failed(audit)),
    ...(await chainLines(context, audit)),
  ];
  output.answer({ json, text: lines.join("\n") });
  if (!isPassed) throw findingCount === 0 ? unanchored(audit) : failure(audit);
}

function unanchored({ log }: Audit): ChainError {
  const message =
    `the log of ${shown(log.prefix)} agrees with its records, but the chain has no anchor of it, ` +
    "so a rewrite would not show; see `pyralog history list`, or accept that with --no-anchor";
  return new ChainError({ code: "HISTORY_NOT_ANCHORED", message });
}

function failure({ log, findingCount }: Audit): ChainError {
  const count = findingCount === 1 ? "1 finding" : `${findingCount} findings`;
  const message = `the audit of ${shown(log.prefix)} failed, with ${count}`;
  return new ChainError({ code: "HISTORY_AUDIT_FAILED", message });
}

function passed({ log, records, erasedEntries, witnessedEntries }: Audit): readonly string[] {
  const erased = erasedEntries === 0 ? "" : `, ${erasedEntries} of them erased,`;
  const unwitnessed = log.size - witnessedEntries;
  return [
    `${plain(shown(log.prefix))} passed: its log of ${entriesText(log.size)}${erased} ` +
      `agrees with its ${recordsText(records)}`,
    unwitnessed === 0
      ? "an earlier head covers the whole log"
      : `no earlier head covers the last ${entriesText(unwitnessed)}; a rewrite would not show`,
  ];
}

function failed({ findings, findingCount }: Audit): readonly string[] {
  const lines = findings.map(({ kind, key, message }) =>
    plain(`${kind}: ${key === undefined ? "" : `${shown(key)}: `}${message}`),
  );
  const more = findingCount - findings.length;
  return more === 0 ? lines : [...lines, `and ${more} more`];
}

async function chainLines(
  context: Context,
  { anchored, unlisted, lost }: AnchoredAudit,
): Promise<readonly string[]> {
  const hidden = [
    ...unlisted.map((id) => `the cluster also anchored the log ${id}, which it does not show you`),
    ...lost.flatMap((one) =>
      [`LOST: the cluster's log ${hexFromBytes(one.log.id)}`].concat(breakLines(one)),
    ),
  ];
  if (anchored === undefined) return hidden;
  const { log, first = log.last } = anchored;
  return [
    `anchored by ${await clusterText(context, log.cluster)}`,
    `  first ${anchorText(first)}`,
    `  last ${anchorText(log.last)}, with ${entriesText(log.last.size)}`,
    ...breakLines(anchored),
    ...hidden,
  ];
}
