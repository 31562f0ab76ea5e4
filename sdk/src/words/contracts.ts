import { updateParamsWire } from "@pyralog/contracts/wires";
import { sentence, type Sentence } from "./sentence.ts";

export const contractSentences: readonly Sentence[] = [
  sentence(
    updateParamsWire,
    ({ params }) =>
      `${params.keylessDeployments ? "allows" : "forbids"} contract deployments without a chain id`,
  ),
];
