/**
 * Elects a new leader without the election timeout when the old one is known to be gone: removed,
 * or its connection closed. A campaign begins with a pre-vote, which members that still hear the
 * leader ignore. So one broken link changes nothing, and Raft's safety does not depend on this.
 */
import type { Timers } from "#ports";
import { none } from "#cluster/raft";
import type { Group } from "../group.ts";

/** Time for the other members to notice as well. */
const firstTurnMs = 10;
/** Voters take turns by id, since simultaneous campaigns would split the vote. */
const turnMs = 50;
/** A turn fails if the others have not noticed yet, or have longer logs. */
const rounds = 3;

/** Does nothing unless this member follows the one that is `gone`. */
export function replaceLeader(
  group: Group,
  { gone, timers }: { readonly gone: number; readonly timers: Timers },
): void {
  const { id, lead, hardState, membership } = group.status;
  if (lead !== gone || id === gone) return;
  group.forgetLeader();
  const voters = [...membership.voters[0]].filter((voter) => voter !== gone);
  if (!voters.includes(id)) return;
  const campaign = (): void => {
    const now = group.summary;
    // In a later term an election is under way, and another campaign would disturb it.
    if (now.lead === none && now.hardState.term === hardState.term) group.campaign();
  };
  const rank = voters.filter((voter) => voter < id).length;
  for (let round = 0; round < rounds; round++) {
    timers.after(firstTurnMs + (round * voters.length + rank) * turnMs, campaign);
  }
}
