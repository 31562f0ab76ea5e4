import { bool, embedded, message, string } from "@pyralog/chain/codec";
import { sentence, type Sentence } from "./sentence.ts";

const updateParamsWire = message("pyralog.evm.v1.MsgUpdateParams", {
  authority: string(1),
  params: embedded(2, message("pyralog.evm.v1.Params", { keylessDeployments: bool(1) })),
});

export const contractSentences: readonly Sentence[] = [
  sentence(
    updateParamsWire,
    ({ params }) =>
      `${params.keylessDeployments ? "allows" : "forbids"} contract deployments without a chain id`,
  ),
];
