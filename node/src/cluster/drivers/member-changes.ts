/** Turns a wished change of the membership into an entry of the log. */
import { emptyBytes, ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkName, ClusterError } from "#cluster/mvcc";
import {
  memberIdOf,
  peerFromUrl,
  type MemberChange,
  type Members,
  type MembersChanged,
} from "#cluster/machine";
import { confChangeType } from "#cluster/raft";
import type { Group } from "./group.ts";

/** As etcd has it: a learner costs the leader, and helps nobody. */
const learnersMax = 1;

interface Parts {
  readonly change: MemberChange;
  readonly group: Group;
  readonly members: () => Members;
}

export async function changeMembers(parts: Parts): Promise<Result<MembersChanged, ClusterError>> {
  const planned = plan(parts.change, parts.members());
  if (planned instanceof ClusterError) return refused(planned);
  const { type, member } = planned;
  const answer = await parts.group.proposeMember({
    type,
    nodeId: Number(member.id),
    context: type === confChangeType.removeNode ? emptyBytes : etcd.memberWire.encode(member),
  });
  if (answer.kind === "refused") return answer;
  return ok({ member, members: parts.members().list() });
}

interface Planned {
  readonly type: number;
  readonly member: etcd.Member;
}

function plan(change: MemberChange, members: Members): Planned | ClusterError {
  const tooLong = "peerUrls" in change ? checkName(change.peerUrls[0] ?? "") : undefined;
  if (tooLong !== undefined) return tooLong;
  if (change.kind === "add") return planAddition(change, members);
  const known = members.get(Number(change.id));
  if (known === undefined) return new ClusterError("MEMBER_NOT_FOUND");
  if (change.kind === "remove") {
    // Raft would drop the removal of the last voter without an answer.
    const isLast = members.list().every((member) => member === known || member.isLearner);
    if (isLast) return new ClusterError("MEMBERS_STARTED_TOO_FEW");
    return { type: confChangeType.removeNode, member: known };
  }
  if (change.kind === "update") {
    const { peerUrls } = change;
    const isSame = memberIdFrom(peerUrls) === Number(known.id);
    if (!isSame) return new ClusterError("MEMBER_URLS_INVALID");
    return { type: confChangeType.updateNode, member: { ...known, peerUrls } };
  }
  if (!known.isLearner) return new ClusterError("MEMBER_NOT_LEARNER");
  return { type: confChangeType.addNode, member: { ...known, isLearner: false } };
}

function planAddition(
  { peerUrls, isLearner }: MemberChange & { readonly kind: "add" },
  members: Members,
): Planned | ClusterError {
  const id = memberIdFrom(peerUrls);
  if (id === undefined) return new ClusterError("MEMBER_URLS_INVALID");
  const learners = members.list().filter((member) => member.isLearner);
  if (isLearner && learners.length >= learnersMax) return new ClusterError("LEARNERS_TOO_MANY");
  const type = isLearner ? confChangeType.addLearnerNode : confChangeType.addNode;
  return { type, member: { id: BigInt(id), name: "", peerUrls, clientUrls: [], isLearner } };
}

/** A member is known by its node key, which its address names. */
function memberIdFrom(peerUrls: readonly string[]): number | undefined {
  const [peer, ...others] = peerUrls.map(peerFromUrl);
  return peer === undefined || others.length > 0 ? undefined : memberIdOf(peer.node);
}
