import { hexFromBytes } from "@pyralog/chain/base";
import { anchorWires as wires } from "@pyralog/chain/modules";
import { sentence, type Sentence } from "./sentence.ts";

export const anchorSentences: readonly Sentence[] = [
  sentence(
    wires.anchorMessageWire,
    ({ cluster, heads }) =>
      `anchors ${heads.length} history ${heads.length === 1 ? "log" : "logs"} of ${cluster}`,
  ),
  sentence(
    wires.breakMessageWire,
    ({ cluster, head, reason }) =>
      `declares for good that ${cluster} lost anchored changes of the history log ` +
      `${hexFromBytes(head.id)}, because: ${JSON.stringify(reason)}`,
  ),
];
