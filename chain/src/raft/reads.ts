/**
 * ReadIndex (Raft dissertation, 6.4): the leader records its commit index, confirms its leadership
 * with a quorum, and returns the index that must be applied before the read.
 */
import { logTexts } from "./log-texts.ts";
import { jointCommitted } from "./quorum.ts";
import type { Raft } from "./raft.ts";
import { contextOf, type PendingRead } from "./read-only.ts";
import { broadcastHeartbeat } from "./replication.ts";
import { messageType, none, type Message } from "./types.ts";

export function handleReadIndex(raft: Raft, message: Message): void {
  if (raft.hasCommittedInTerm()) {
    confirmThenAnswer(raft, message);
  } else {
    // Until it commits in its own term, a leader may not know the latest commit index. That
    // includes a sole voter after a crash, since the commit index is not synced.
    raft.earlyReads.push(message);
  }
}

/** Serves the reads that waited for the term's first commit. */
export function releaseEarlyReads(raft: Raft): void {
  if (raft.earlyReads.length === 0 || !raft.hasCommittedInTerm()) return;
  const early = raft.earlyReads;
  raft.earlyReads = [];
  for (const message of early) confirmThenAnswer(raft, message);
}

function confirmThenAnswer(raft: Raft, message: Message): void {
  const needsNoQuorum = raft.tracker.isSingleton || raft.config.readOnly === "leaseBased";
  if (needsNoQuorum || isConfirmedByReader(raft, message)) {
    answerRead(raft, { message, index: raft.log.committed });
    return;
  }
  const context = raft.readOnly.add(message, raft.log.committed);
  raft.readOnly.confirm(raft.id, context);
  broadcastHeartbeat(raft, context);
}

/**
 * A follower ignores an answer of an earlier term than its own, so by taking the answer it confirms
 * what its heartbeat response would: that it had voted in no later term when the read began.
 */
function isConfirmedByReader(raft: Raft, { from }: Message): boolean {
  if (raft.config.readerConfirms !== true || from === none || from === raft.id) return false;
  const confirmed = (id: number): number => Number(id === raft.id || id === from);
  return jointCommitted(raft.tracker.membership.voters, confirmed) > 0;
}

/** Handles a heartbeat response that carries a read's position. */
export function confirmRead(raft: Raft, { from, context }: Message): void {
  if (raft.config.readOnly === "leaseBased" || context.length === 0) return;
  if (!raft.readOnly.confirm(from, context)) return;
  const { voters } = raft.tracker.membership;
  for (const read of raft.readOnly.release(voters)) answerRead(raft, read);
}

function answerRead(raft: Raft, { message, index }: PendingRead): void {
  const { from, entries } = message;
  if (from === none || from === raft.id) {
    raft.readStates.push({ index, context: contextOf(message) });
  } else raft.send({ type: messageType.readIndexResponse, to: from, index, entries });
}

export function takeReadAnswer(raft: Raft, message: Message): void {
  if (message.entries.length === 1) {
    raft.readStates.push({ index: message.index, context: contextOf(message) });
  } else raft.logger.error?.(logTexts.readMalformed(raft, message));
}
