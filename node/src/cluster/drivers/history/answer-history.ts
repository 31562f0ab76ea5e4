/** Answers a request of the History service on a member of the cluster that has the log. */
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { readHistory, type HistoryCall } from "#cluster/history";
import type { ClusterBackend } from "#cluster/machine";
import { alarmType, ClusterError, featureLevel } from "#cluster/mvcc";

type Member = Pick<ClusterBackend, "machine" | "propose" | "readBarrier">;

/** The caller has checked the user's permissions. @throws ClusterError */
export async function answerHistory(
  member: Member,
  call: HistoryCall,
): Promise<etcd.HistoryResponse> {
  await member.readBarrier();
  const erasure = await change(member, call);
  const { history, replicas } = member.machine;
  const read = readHistory(history, call);
  if (read.kind === "refused") throw read.error;
  const shard = replicas.routes.shards.self?.name ?? "";
  const logs = (read.value.logs ?? []).map((log) => ({ ...log, shard }));
  return { ...etcd.historyResponseWire.empty(), ...read.value, logs, erasure };
}

async function change(
  member: Member,
  { enable, erase, user: forUser = "" }: HistoryCall,
): Promise<etcd.HistoryErasure | undefined> {
  if (enable === undefined && erase === undefined) return undefined;
  const { features, alarms } = member.machine;
  const error = features.refusalOf(featureLevel.recovery, "a history");
  if (error !== undefined) throw error;
  if (enable !== undefined && alarms.raised(alarmType.noSpace).length > 0) {
    throw new ClusterError("SPACE_EXCEEDED");
  }
  const answer = await member.propose({ history: { enable, erase }, forUser });
  if (answer.kind === "refused") throw answer.error;
  if (erase === undefined) return undefined;
  assert(answer.value.kind === "replica", "an erasure is answered as one");
  return etcd.historyErasureWire.decode(answer.value.value);
}
