/** The cluster's vote on a part, with the limits that its height sets. */
import { equalBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { touchedKeys, writtenRanges, type ClusterError } from "#cluster/mvcc";
import { KeyLocks } from "#cluster/shards";
import {
  checkEvaluatedPart,
  checkPart,
  checkPartRequest,
  keysIn,
  type CheckedPart,
  type Evaluation,
} from "./check-part.ts";
import { checkPrice } from "./check-price.ts";
import { stage, type PreparedPart } from "./prepared-part.ts";
import { heldRanges } from "./written-ranges.ts";

/** For entries of earlier releases, and for parts whose reads are not sent to the chain. */
const readsBytesDefault = 16_000;

export type Found = Omit<PreparedPart, "part" | "isAnswered" | "decision">;

export interface Judge extends Pick<CheckedPart, "keyspace" | "grants" | "holds"> {
  /** Returns a refusal that applies to any caller, such as an alarm. */
  readonly refusalOf: (request: etcd.InternalRaftRequest) => ClusterError | undefined;
  /** Whether this cluster is the home of all the transaction's keys. */
  readonly isLockable: (txn: etcd.TxnRequest) => boolean;
  /** Whether the vote needs other shards, or must wait for a transaction across them. */
  readonly isSharded: (txn: etcd.TxnRequest) => boolean;
  readonly isUnified: () => boolean;
  readonly keysHeldBy: (account: Uint8Array) => number;
  readonly evaluationOf: (id: bigint) => Evaluation | undefined;
}

interface Asked {
  readonly part: etcd.ChainPart;
  readonly height: etcd.ChainHeight;
}

export function judgePart(judge: Judge, { part, height }: Asked): Found {
  const { txn, account, deadline } = part;
  if (txn === undefined) return no(part.refusal);
  const error = judge.refusalOf({ ...etcd.internalRaftRequestWire.empty(), txn });
  if (error !== undefined) return no(error.code === "TABLE_MISFIT" ? "table" : "space");
  const unpaid = checkPrice({ part, txn, grants: judge.grants.of(account), height: height.height });
  if (unpaid !== undefined) return no(unpaid);
  const limits = { keysMax: height.accountKeysMax, readsBytesMax: readsBytesMaxOf(part, height) };
  const isLate = deadline - height.height > height.deadlineHeightsMax;
  if (judge.isSharded(txn)) {
    const refusal = checkPartRequest({ ...judge, txn, account }) ?? (isLate ? "deadline" : "");
    const heldAt = judge.keyspace.versions.revision;
    return refusal === "" ? { ...no(""), ...limits, stage: stage.voting, heldAt } : no(refusal);
  }
  if (!judge.isLockable(txn)) return no("replica");
  const found = evaluatePart(judge, { part, ...limits, evaluation: judge.evaluationOf(part.id) });
  return found.isYes && isLate ? no("deadline") : found;
}

/** Without an evaluation, the keys are in this machine. */
export function evaluatePart(
  judge: Judge,
  asked: Pick<PreparedPart, "part" | "keysMax" | "readsBytesMax"> & {
    readonly evaluation: Evaluation | undefined;
  },
): Found {
  const { part, keysMax, readsBytesMax, evaluation } = asked;
  const { txn, account } = part;
  if (txn === undefined) return no(part.refusal);
  const keysLeft = keysMax - judge.keysHeldBy(account);
  const checked = { ...judge, txn, account, keysLeft, readsBytesMax };
  const judged = evaluation ? checkEvaluatedPart(checked, evaluation) : checkPart(checked);
  if (judged.kind === "refused") return no(judged.error);
  const keysHeld = evaluation?.keysHeld ?? keysIn(judge.keyspace, heldRanges(txn));
  return { ...no(""), isYes: true, reads: judged.value, keysHeld };
}

/** The chain already has this cluster's vote, which is adopted without a new check. */
export function boundVote(judge: Judge, { txn, bound }: etcd.ChainPart): Found {
  const isYes = bound === etcd.boundAnswer.yes;
  const ranges = isYes && txn !== undefined ? heldRanges(txn) : [];
  return { ...no(""), isYes, keysHeld: keysIn(judge.keyspace, ranges), heldAt: restoredAt(judge) };
}

/** The part once the chain has a vote to commit it, which may be from before a restore. */
export function accepted(judge: Judge, prepared: PreparedPart): PreparedPart {
  const heldAt = prepared.isYes ? prepared.heldAt : restoredAt(judge);
  return { ...prepared, isYes: true, isAnswered: true, heldAt };
}

/** A vote that this cluster does not remember came after the backup that it was restored from. */
function restoredAt({ keyspace, isUnified }: Judge): number {
  return isUnified() ? (keyspace.versions.gaps.at(-1)?.after ?? 0) : 0;
}

/** The parts whose keys the shards may have checked before this committed one writes them. */
export function outdatedBy(
  committed: etcd.TxnRequest,
  parts: Iterable<PreparedPart>,
): readonly PreparedPart[] {
  const voting = [...parts].filter((one) => one.stage === stage.voting);
  if (voting.length === 0) return [];
  const written = new KeyLocks();
  written.hold(0, [...writtenRanges({ txn: committed })]);
  return voting.filter(({ part: { txn } }) =>
    [...touchedKeys({ txn })].some((range) => written.touches(range)),
  );
}

export function keysHeldBy(parts: Iterable<PreparedPart>, account: Uint8Array): number {
  const own = [...parts].filter(({ part }) => equalBytes(part.account, account));
  return own.reduce((sum, { keysHeld }) => sum + keysHeld, 0);
}

function readsBytesMaxOf({ replyKey }: etcd.ChainPart, { answerLimits }: etcd.ChainHeight): number {
  const limits = replyKey.length > 0 ? answerLimits : undefined;
  return limits?.readsBytesMax ?? readsBytesDefault;
}

export function no(reason: string): Found {
  const unsharded = { stage: stage.local, keysMax: 0, readsBytesMax: 0, committingAt: 0 };
  return { isYes: false, reason, reads: undefined, keysHeld: 0, heldAt: 0, ...unsharded };
}
