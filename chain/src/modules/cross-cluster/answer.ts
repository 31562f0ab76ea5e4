/** MsgAnswer: a cluster's agent submits its votes. Only a cluster's first vote counts. */
import { equalBytes } from "#base";
import { addCoins, TxError, type Coins, type Context } from "#execution";
import { isSettled } from "./decide.ts";
import { emitAnswer } from "./events.ts";
import type { Answers } from "./messages.ts";
import { readParams } from "./params.ts";
import {
  answerFeeOf,
  isWaiting,
  readKept,
  readLastId,
  writeDue,
  writeProgress,
  writeReply,
} from "./records.ts";
import { refundAgent, type Refundable } from "./refund.ts";
import { acrossRefusals } from "./refusals.ts";
import { acrossAccount, type VersionedServices } from "./services.ts";
import { answerState, type AnswerMessage } from "./wire.ts";

interface Answering {
  readonly message: Answers;
  readonly services: VersionedServices;
}

/**
 * Skips duplicate and late votes, which the agent cannot always foresee.
 * @throws TxError `ANSWER_LATE` if all were skipped
 */
export function takeAnswers(context: Context, answering: Answering): void {
  const { message, services } = answering;
  const { agent, operator, answers } = message;
  checkAgent(context, answering);
  const params = readParams(context.store);
  const { readsBytesMax } = params;
  const cluster = context.block.addresses.operators.text(operator);
  const taken = answers.flatMap((answer) => {
    if (answer.sealedReads.length > readsBytesMax) {
      const { length } = answer.sealedReads;
      const detail = `answer ${answer.id}: ${length} bytes, at most ${readsBytesMax}`;
      throw new TxError(acrossRefusals.ANSWER_INVALID, detail);
    }
    return take(context, { answer, cluster, version: services.version }) ?? [];
  });
  if (taken.length === 0) throw new TxError(acrossRefusals.ANSWER_LATE);
  if (services.version >= 2)
    return refundAgent(context, { services, params, agent, answers: taken });
  const coins = taken.reduce<Coins>((sum, { deposit }) => addCoins(sum, deposit), []);
  if (coins.length > 0) services.coins.pay(context, { from: acrossAccount, to: agent, coins });
}

function checkAgent({ store, block }: Context, { message, services }: Answering): void {
  const { agent, operator } = message;
  const named = services.clusters.find(store, operator)?.agent ?? "";
  if (named !== "" && equalBytes(block.addresses.require(named, "agent"), agent)) return;
  const text = block.addresses.operators.text(operator);
  const detail = `the agent of ${text} is ${named === "" ? "nobody" : named}`;
  throw new TxError(acrossRefusals.AGENT_WRONG, detail);
}

/** Returns undefined if the answer does not count. */
function take(
  context: Context,
  taken: { readonly answer: AnswerMessage; readonly cluster: string; readonly version: number },
): Refundable | undefined {
  const { answer, cluster, version } = taken;
  const { store, block } = context;
  const { id, isYes, reason, sealedReads } = answer;
  const kept = readKept(store, id);
  if (kept === undefined) {
    if (id >= 1n && id <= readLastId(store)) return undefined;
    throw new TxError(acrossRefusals.TRANSACTION_UNKNOWN, `transaction ${id}`);
  }
  const index = kept.record.operators.indexOf(cluster);
  if (index < 0) throw new TxError(acrossRefusals.NOT_ASKED, `transaction ${id}, ${cluster}`);
  const isOpen = kept.progress.answers[index] === answerState.none;
  if (!isOpen || block.height > kept.record.deadline) return undefined;
  const answers = kept.progress.answers.with(index, isYes ? answerState.yes : answerState.no);
  const progress = { ...kept.progress, answers };
  writeProgress(store, { id, progress });
  writeReply(store, { id, index, reply: { reason, sealedReads } });
  emitAnswer(context, { id, cluster, isYes, reason });
  // A failed EndBlock leaves it waiting, and a second due entry would then delete its record.
  const isDue = version >= 3 && isSettled(kept.progress);
  if (isWaiting(kept) && isSettled(progress) && !isDue) {
    writeDue(store, { height: block.height, id });
  }
  return { sender: kept.record.sender, deposit: answerFeeOf(kept), readsBytes: sealedReads.length };
}
