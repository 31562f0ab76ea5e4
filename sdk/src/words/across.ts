import { acrossWires } from "@pyralog/chain/modules";
import { coinsText, sentence, type Sentence } from "./sentence.ts";

const { answersWire, submitWire, updateParamsWire } = acrossWires;

/** Describes cross-cluster messages. Parts are encrypted, so only their size is shown. */
export const acrossSentences: readonly Sentence[] = [
  sentence(submitWire, ({ parts, payments, deadline }, speaker) => {
    const clusters = parts.map(({ cluster, sealed }) => `${cluster} (${sealed.length} bytes)`);
    const paid = payments.map(({ to, amount }) => `pays ${coinsText(amount, speaker)} to ${to}`);
    const asked = `asks for a change at ${clusters.join(" and ")} until height ${deadline}`;
    return paid.length === 0 ? asked : `${asked}, and if all agree ${paid.join(" and ")}`;
  }),
  sentence(answersWire, ({ operator, answers }) => {
    const said = answers.map(
      ({ id, isYes, reason }) => `${isYes ? "yes" : `no (${reason})`} to ${id}`,
    );
    return `answers for the cluster of ${operator}: ${said.join(", ")}`;
  }),
  sentence(updateParamsWire, () => "changes the limits of transactions across clusters"),
];
