import { amountFromText } from "@pyralog/chain/execution";
import { storageReplica, storageWires as wires } from "@pyralog/chain/modules";
import { sentence, type Sentence, type Speaker } from "./sentence.ts";

function coins(text: string, speaker: Speaker): string {
  const amount = amountFromText(text);
  return amount === undefined ? "an invalid amount" : speaker.amount({ denom: "apyr", amount });
}

export const storageSentences: readonly Sentence[] = [
  sentence(
    wires.offerWire,
    ({ terms }, speaker) =>
      `offers ${terms.provider} ${coins(terms.pay, speaker)} for storing ` +
      `${storageReplica.replicaBytesOf(terms)} bytes through ${terms.audits} audits, one every ` +
      `${terms.periodSeconds} s, against a collateral of ${coins(terms.collateral, speaker)}`,
  ),
  sentence(wires.cancelWire, ({ id }) => `withdraws the offer of storage deal ${id}`),
  sentence(wires.proveLateWire, ({ id }) => `answers a missed audit of storage deal ${id}`),
  sentence(wires.acceptWire, ({ id }) => `accepts storage deal ${id}, and locks its collateral`),
  sentence(wires.revealWire, ({ id }) => `reveals the challenge of storage deal ${id}`),
  sentence(wires.proveWire, ({ id }) => `proves that the replica of storage deal ${id} is stored`),
];
