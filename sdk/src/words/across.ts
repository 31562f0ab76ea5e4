import { acrossWires } from "@pyralog/chain/modules";
import { coinsText, sentence, type Sentence, type Speaker } from "./sentence.ts";

const { answersWire, submitShieldedWire, submitWire, updateParamsWire } = acrossWires;

/** Describes cross-cluster messages. Parts are encrypted, so only their size is shown. */
export const acrossSentences: readonly Sentence[] = [
  sentence(submitWire, (message, speaker) => submissionText(message, { speaker, paid: [] })),
  sentence(submitShieldedWire, (message, speaker) =>
    submissionText(message, { speaker, paid: ["makes a private payment"] }),
  ),
  sentence(answersWire, ({ operator, answers }) => {
    const said = answers.map(
      ({ id, isYes, reason }) => `${isYes ? "yes" : `no (${reason})`} to ${id}`,
    );
    return `answers for the cluster of ${operator}: ${said.join(", ")}`;
  }),
  sentence(updateParamsWire, () => "changes the limits of transactions across clusters"),
];

function submissionText(
  { parts, payments, deadline }: acrossWires.MsgSubmit,
  told: { readonly speaker: Speaker; readonly paid: readonly string[] },
): string {
  const clusters = parts.map(({ cluster, sealed }) => `${cluster} (${sealed.length} bytes)`);
  const paid = [
    ...payments.map(({ to, amount }) => `pays ${coinsText(amount, told.speaker)} to ${to}`),
    ...told.paid,
  ];
  const asked = `asks for a change at ${clusters.join(" and ")} until height ${deadline}`;
  return paid.length === 0 ? asked : `${asked}, and if all agree ${paid.join(" and ")}`;
}
