import { commitWire } from "@pyralog/circuits/totals-wires";
import { sentence, type Sentence } from "./sentence.ts";

export const totalsSentences: readonly Sentence[] = [
  sentence(commitWire, ({ field, count, prefix, revision, decimals, signed, missing }) => {
    const terms = [`${decimals} decimal places`, signed ? "either sign" : "none negative"];
    if (missing > 0n) terms.push(`${missing} without it, counted as 0`);
    const records = count === 1n ? "1 record" : `${count} records`;
    return (
      `commits to the field ${JSON.stringify(field)} of ${records} ` +
      `under ${JSON.stringify(prefix)} at revision ${revision} (${terms.join(", ")})`
    );
  }),
];
