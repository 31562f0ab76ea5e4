/**
 * Cross-cluster transactions in genesis. Pending ones stay pending, so a cluster that has prepared
 * its part learns the outcome from the new chain.
 */
import { base64FromBytes, defined, emptyBytes, type Work } from "#base";
import type { CoinMessage } from "#codec";
import {
  coinToMessage,
  exportList,
  sortCoins,
  type GenesisContext,
  type GenesisNode,
  type QueryContext,
} from "#execution";
import type { JsonObject } from "#types";
import { paramsFromGenesis, paramsToJson, readParams, writeParams } from "./params.ts";
import {
  changeWaiting,
  isWaiting,
  readKept,
  readLastId,
  toMessage,
  writeDue,
  writeKept,
  writeLastId,
  writeParts,
  writeReply,
} from "./records.ts";
import { dueFromKey, duePrefix } from "./state-keys.ts";
import { answerState, outcome, type Participant } from "./wire.ts";

export function initGenesis(
  context: GenesisContext,
  from: { readonly genesis: GenesisNode; readonly version: number; readonly hasPool: boolean },
): void {
  const { store } = context;
  const { genesis, version, hasPool } = from;
  writeParams(store, paramsFromGenesis(genesis.at("params"), version));
  const lastId = genesis.at("last_id").whole(0n);
  writeLastId(store, lastId);
  for (const node of genesis.at("transactions").items()) {
    addTransaction(context, { node, lastId, hasPool });
  }
}

function addTransaction(
  { store, block }: GenesisContext,
  source: { readonly node: GenesisNode; readonly lastId: bigint; readonly hasPool: boolean },
): void {
  const { node, lastId } = source;
  const id = node.at("id").whole(0n);
  if (id === 0n || id > lastId) node.at("id").refuse("write 1 to last_id");
  if (readKept(store, id) !== undefined) node.at("id").refuse("write each transaction once");
  const sender = block.addresses.fromGenesis(node.at("sender"));
  const clusters = Array.from(node.at("clusters").items(), (cluster) => {
    block.addresses.operators.fromGenesis(cluster.at("operator"));
    return participantFrom(cluster);
  });
  if (clusters.length === 0) node.at("clusters").refuse("write who takes part");
  const record = {
    sender: block.addresses.text(sender),
    operators: clusters.map(({ operator }) => operator),
    payments: Array.from(node.at("payments").items(), (payment) => ({
      to: block.addresses.text(block.addresses.fromGenesis(payment.at("to"))),
      amount: coinsFrom(payment.at("amount")),
    })),
    deadline: node.at("deadline").whole(0n),
    submittedHeight: node.at("submitted_height").whole(0n),
    answerFee: coinsFrom(node.at("answer_fee")),
    hasShieldedPayment: node.at("has_shielded_payment").flag(false),
  };
  if (record.hasShieldedPayment && !source.hasPool) {
    node.at("has_shielded_payment").refuse("write version 3 of the modules across and shielded");
  }
  const progress = {
    answers: Uint8Array.from(clusters, ({ answer }) => answer),
    outcome: numberOf(node.at("outcome"), outcome),
    decidedHeight: node.at("decided_height").whole(0n),
  };
  writeKept(store, { id, record, progress });
  for (const [index, reply] of clusters.entries()) writeReply(store, { id, index, reply });
  writeDue(store, { height: node.at("due_height").whole(record.deadline), id });
  if (!isWaiting({ progress })) return;
  writeParts(store, { id, sealed: clusters.map(({ sealed }) => sealed) });
  changeWaiting(store, { sender, by: 1n });
}

function participantFrom(node: GenesisNode): Participant {
  const bytesAt = (name: string): Uint8Array =>
    node.at(name).isAbsent ? emptyBytes : node.at(name).bytes();
  return {
    operator: node.at("operator").text(),
    answer: numberOf(node.at("answer"), answerState),
    reason: node.at("reason").text(""),
    sealedReads: bytesAt("sealed_reads"),
    sealed: bytesAt("sealed"),
  };
}

function coinsFrom(node: GenesisNode): readonly CoinMessage[] {
  const coins = Array.from(node.items(), (coin) => {
    const amount = coin.at("amount").amount();
    if (amount === 0n) coin.at("amount").refuse("write at least 1, or leave the coin out");
    return { denom: coin.at("denom").denom(), amount };
  });
  return sortCoins(coins).map(coinToMessage);
}

function numberOf(node: GenesisNode, names: Readonly<Record<string, number>>): number {
  const found = new Map(Object.entries(names)).get(node.text());
  return found ?? node.refuse(`write ${Object.keys(names).join(", ")}`);
}

function nameOf(value: number, names: Readonly<Record<string, number>>): string {
  const found = Object.entries(names).find(([, number]) => number === value);
  return defined(found, "what is in the state has a name")[0];
}

/**
 * Lists transactions from the due queue, which has exactly one entry for each.
 * @yields a pause
 */
export function* exportGenesis({ store }: QueryContext): Work<JsonObject> {
  return {
    params: paramsToJson(readParams(store)),
    last_id: readLastId(store).toString(),
    transactions: yield* exportList(store, {
      prefix: duePrefix,
      take(key) {
        const { height, id } = dueFromKey(key);
        const kept = defined(readKept(store, id), "what is due is there");
        const message = toMessage(store, kept);
        return {
          id: id.toString(),
          sender: message.sender,
          clusters: message.clusters.map(participantToJson),
          payments: message.payments.map(({ to, amount }) => ({ to, amount: coinsToJson(amount) })),
          deadline: message.deadline.toString(),
          submitted_height: message.submittedHeight.toString(),
          decided_height: message.decidedHeight.toString(),
          outcome: nameOf(message.outcome, outcome),
          answer_fee: coinsToJson(message.answerFee),
          ...(message.hasShieldedPayment ? { has_shielded_payment: true } : {}),
          due_height: height.toString(),
        };
      },
    }),
  };
}

function participantToJson(participant: Participant): JsonObject {
  const { operator, answer, reason, sealedReads, sealed } = participant;
  return {
    operator,
    answer: nameOf(answer, answerState),
    reason,
    sealed_reads: base64FromBytes(sealedReads),
    sealed: base64FromBytes(sealed),
  };
}

function coinsToJson(coins: readonly CoinMessage[]): readonly JsonObject[] {
  return coins.map((coin) => ({ ...coin }));
}
