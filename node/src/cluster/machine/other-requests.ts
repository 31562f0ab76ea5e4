/** Applies the requests that concern neither clients' keys nor leases. */
import { ok, refused, type Result } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { Auth } from "#cluster/auth";
import { ClusterError, type Alarms, type Answer, type Versions } from "#cluster/mvcc";
import type { ClusterIdentity } from "./cluster-identity.ts";
import type { CrossClusterState } from "./cross-cluster/cross-cluster-state.ts";
import type { ExternalWrites } from "./external-writes.ts";
import type { ReservedIds } from "./reserved-ids.ts";

export interface OtherParts {
  readonly identity: ClusterIdentity;
  readonly alarms: Alarms;
  readonly ids: ReservedIds;
  readonly across: CrossClusterState;
  readonly outside: ExternalWrites;
}

/** Returns undefined for a request of another kind. */
export function answerOthers(
  parts: OtherParts,
  request: etcd.InternalRaftRequest,
): Result<Answer, ClusterError> | undefined {
  const { alarm, outsideWrites, reserveIds, chainHeight, changeGrant, skipBlocks } = request;
  const { resolveInDoubt, setIdentity } = request;
  if (setIdentity !== undefined) return parts.identity.apply(setIdentity);
  if (alarm !== undefined) return ok({ kind: "alarm", response: parts.alarms.apply(alarm) });
  if (reserveIds !== undefined) return parts.ids.apply(reserveIds);
  if (chainHeight !== undefined) {
    return ok({ kind: "chainHeight", isNew: parts.across.apply(chainHeight) });
  }
  if (changeGrant !== undefined) {
    parts.across.grants.change(changeGrant);
    return ok({ kind: "changeGrant" });
  }
  if (skipBlocks !== undefined) {
    parts.across.skipBlocks();
    return ok({ kind: "skipBlocks" });
  }
  if (resolveInDoubt !== undefined) {
    const error = parts.across.resolve(resolveInDoubt);
    return error === undefined ? ok({ kind: "resolveInDoubt" }) : refused(error);
  }
  if (outsideWrites === undefined) return undefined;
  return ok({ kind: "outsideWrites", isNew: parts.outside.apply(outsideWrites) });
}

/** Handles the remaining entries: user and role requests, and empty entries. */
export function answerAuth(
  auth: Auth,
  request: etcd.InternalRaftRequest,
): Result<Answer, ClusterError> {
  const isAuth = Object.entries(request).some(
    ([name, part]) => name.startsWith("auth") && part !== undefined,
  );
  if (!isAuth) return ok({ kind: "nothing" });
  const answer = auth.apply(request);
  return answer.kind === "refused" ? answer : ok({ kind: "auth", response: answer.value });
}

export function compact(
  versions: Versions,
  { revision }: etcd.CompactionRequest,
): Result<Answer, ClusterError> {
  if (revision <= BigInt(versions.compactRevision)) {
    return refused(new ClusterError("REVISION_COMPACTED"));
  }
  if (revision > BigInt(versions.revision)) return refused(new ClusterError("REVISION_FUTURE"));
  versions.compact(Number(revision));
  return ok({ kind: "compaction", response: { header: undefined } });
}
