import {
  bankMsgUpdateParamsWire,
  msgBurnWire,
  msgMultiSendWire,
  msgSendWire,
  msgSetSendEnabledWire,
} from "@pyralog/chain/codec";
import { coinsText, sentence, type Sentence } from "./sentence.ts";

export const bankSentences: readonly Sentence[] = [
  sentence(
    msgSendWire,
    ({ amount, toAddress }, speaker) => `sends ${coinsText(amount, speaker)} to ${toAddress}`,
  ),
  sentence(msgMultiSendWire, ({ outputs }, speaker) =>
    outputs
      .map(({ address, coins }) => `sends ${coinsText(coins, speaker)} to ${address}`)
      .join(" and "),
  ),
  sentence(msgBurnWire, ({ amount }, speaker) => `burns ${coinsText(amount, speaker)} for good`),
  sentence(bankMsgUpdateParamsWire, () => "changes which coins may be sent"),
  sentence(msgSetSendEnabledWire, () => "changes for single coins whether they may be sent"),
];
