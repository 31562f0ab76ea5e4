/** The cases run against both sides, and masks for values that are expected to differ. */
import type { Shown } from "./running.ts";

/**
 * An etcdctl command: plain, with standard input, or running in the background during other steps.
 */
export type Step =
  | string
  | { readonly command: string; readonly input: string }
  | {
      readonly during: string;
      readonly steps: readonly Step[];
      /** Before the other steps, and in all. */
      readonly linesBefore?: number;
      readonly lines: number;
    };

export interface Case {
  readonly claim: string;
  readonly steps: readonly Step[];
}

/** Masks ids, times and sizes, which differ between the sides. */
const masks: readonly (readonly [RegExp, string])[] = [
  // The client's own log.
  [/^\{"level":.*\n/gm, ""],
  // A bar that grows, and how quick the machine was.
  [/\r?\d+ \/ \d+ \[.*?p\/s/g, ""],
  [/^\s*(?:PASS|FAIL): (?<what>Throughput|Slowest request|Stddev).*$/gm, "$<what>"],
  [/^(?:PASS|FAIL)$/gm, "VERDICT"],
  [/https?:\/\/127\.0\.0\.1:\d+|tcp:\/\/\w+@127\.0\.0\.1:\d+/g, "URL"],
  [/127\.0\.0\.1:\d+/g, "ENDPOINT"],
  // A table is as wide as its contents.
  [/-{3,}/g, "---"],
  [/ {2,}/g, " "],
  [/\/(?:ours|original)\.db/g, "/FILE"],
  [/"(?<name>cluster_id|member_id|leader|ID|id|memberID|MemberID)":\d{5,}/g, '"$<name>":N'],
  [/ *\b(?:\d{12,20}|[0-9a-f]{12,16})\b/g, " ID"],
  // A random id is printed without its leading zeros.
  [/ *\b(?=\d*[a-f])(?=[a-f]*\d)[0-9a-f]{8,11}\b/g, " ID"],
  // In the order of their ids.
  [/^ETCD_INITIAL_CLUSTER=.*$/gm, "MEMBERS"],
  [/"(?<name>raft_?\w*|dbSize(?:InUse|Quota)?|hash)"(?<colon> ?: ?)\d+/gi, '"$<name>"$<colon>N'],
  [/\b\d+(?:\.\d+)?(?:ns|µs|ms|s)\b/g, "TIME"],
  [/\b\d+(?:\.\d+)? [kMG]?B\b/g, "SIZE"],
  // Of a lease of 100 seconds that was granted just now.
  [/"TTL" : (?:99|100)$/gm, '"TTL" : LEFT'],
];

/** As a terminal would show it. */
export function transcriptOf(shown: readonly Shown[]): string {
  return shown
    .map(({ command, exitCode, output, errors }) => {
      const whole = `${output}${errors}(exit ${String(exitCode)})`;
      const text = masks.reduce((left, [pattern, mask]) => left.replaceAll(pattern, mask), whole);
      return `$ etcdctl ${command}\n${text}\n`;
    })
    .join("");
}
