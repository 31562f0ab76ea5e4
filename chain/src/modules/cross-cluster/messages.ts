import { addCoins, coinsFromMessage, TxError, type Addresses, type Coins } from "#execution";
import { latin1FromBytes } from "#base";
import { sealBytes } from "#crypto";
import type { Address } from "#types";
import { acrossRefusals } from "./refusals.ts";
import type { AnswerMessage, MsgAnswer, MsgSubmit } from "./wire.ts";

export interface Submission {
  readonly sender: Address;
  readonly parts: readonly { readonly operator: Address; readonly sealed: Uint8Array }[];
  readonly payments: readonly { readonly to: Address; readonly coins: Coins }[];
  /** The sum of all payments. */
  readonly total: Coins;
  readonly deadline: bigint;
  readonly hasShieldedPayment: boolean;
}

export function parseSubmit(message: MsgSubmit, addresses: Addresses): Submission {
  const parts = message.parts.map(({ cluster, sealed }) => ({
    operator: addresses.operators.require(cluster, "cluster"),
    sealed,
  }));
  if (parts.length === 0) throw new TxError(acrossRefusals.PARTS_INVALID, "there is no part");
  const operators = new Set(parts.map(({ operator }) => latin1FromBytes(operator)));
  if (operators.size < parts.length) {
    throw new TxError(acrossRefusals.PARTS_INVALID, "a cluster has one part");
  }
  if (parts.some(({ sealed }) => sealed.length < sealBytes)) {
    throw new TxError(acrossRefusals.PARTS_INVALID, "a part is not sealed");
  }
  const payments = message.payments.map(({ to, amount }) => ({
    to: addresses.require(to, "recipient"),
    coins: coinsFromMessage(amount),
  }));
  return {
    sender: addresses.require(message.sender, "sender"),
    parts,
    payments,
    total: payments.reduce<Coins>((sum, { coins }) => addCoins(sum, coins), []),
    deadline: message.deadline,
    hasShieldedPayment: false,
  };
}

export interface Answers {
  readonly agent: Address;
  readonly operator: Address;
  readonly answers: readonly AnswerMessage[];
}

const answersMax = 1000;
const reasonPattern = /^[A-Za-z0-9_-]{1,64}$/;

export function parseAnswers(message: MsgAnswer, addresses: Addresses): Answers {
  const { answers } = message;
  if (answers.length === 0 || answers.length > answersMax) {
    const detail = `${answers.length} answers, of 1 to ${answersMax}`;
    throw new TxError(acrossRefusals.ANSWER_INVALID, detail);
  }
  for (const { id, isYes, reason } of answers) {
    if (isYes ? reason === "" : reasonPattern.test(reason)) continue;
    const detail = `answer ${id}: a no has a reason of 1 to 64 letters, digits, _ or -; a yes none`;
    throw new TxError(acrossRefusals.ANSWER_INVALID, detail);
  }
  return {
    agent: addresses.require(message.agent, "agent"),
    operator: addresses.operators.require(message.operator, "operator"),
    answers,
  };
}
