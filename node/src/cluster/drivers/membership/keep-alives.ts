import { createMessage, messageType, none, type Message, type Status } from "#cluster/raft";

/**
 * A leader's heartbeats, or a follower's response to one. They carry no commit index and confirm
 * no read, so they only put off an election, and need not wait for the log.
 */
export function keepAlives({ id, role, lead, hardState, progress }: Status): Message[] {
  const sender = { from: id, term: hardState.term };
  if (role === "leader") {
    const followers = [...progress.keys()].filter((to) => to !== id);
    return followers.map((to) => createMessage({ ...sender, type: messageType.heartbeat, to }));
  }
  if (lead === none) return [];
  return [createMessage({ ...sender, type: messageType.heartbeatResponse, to: lead })];
}
