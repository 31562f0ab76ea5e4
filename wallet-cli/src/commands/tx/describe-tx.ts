import {
  authInfoWire,
  msgSendWire,
  txBodyWire,
  txRawWire,
  type Any,
  type CoinMessage,
} from "@pyralog/chain/codec";
import { plain, type Amount } from "@pyralog/sdk/text";
import { wordsOf } from "@pyralog/sdk/words";

type Display = (amount: Amount) => string;

export function describeTx(bytes: Uint8Array, display: Display): readonly string[] {
  const raw = txRawWire.decode(bytes);
  const body = txBodyWire.decode(raw.bodyBytes);
  const { amount: fee = [], granter = "" } = authInfoWire.decode(raw.authInfoBytes).fee ?? {};
  return [
    ...body.messages.map((message) => describeMessage(message, display)),
    `fee   ${describeCoins(fee, display)}${granter === "" ? "" : `, paid by ${plain(granter)}`}`,
    ...(body.memo === "" ? [] : [`memo  ${JSON.stringify(plain(body.memo))}`]),
  ];
}

/** A payment is shown with sender and recipient; other messages as in the signer's preview. */
function describeMessage(message: Any, display: Display): string {
  if (message.typeUrl !== "/cosmos.bank.v1beta1.MsgSend") {
    return `does  ${plain(wordsOf(message, { amount: display }))}`;
  }
  const { fromAddress, toAddress, amount } = msgSendWire.decode(message.value);
  return `send  ${describeCoins(amount, display)} from ${fromAddress} to ${toAddress}`;
}

function describeCoins(coins: readonly CoinMessage[], display: Display): string {
  if (coins.length === 0) return "nothing";
  return coins.map(({ denom, amount }) => display({ denom, amount: BigInt(amount) })).join(", ");
}
