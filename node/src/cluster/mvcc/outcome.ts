import type { etcd } from "@pyralog/chain/codec";
import type { DeferredAnswer } from "./snapshot-reads.ts";

export type AuthResponse =
  | etcd.AuthEnableResponse
  | etcd.AuthDisableResponse
  | etcd.AuthStatusResponse
  | etcd.AuthenticateResponse
  | etcd.AuthUserAddResponse
  | etcd.AuthUserGetResponse
  | etcd.AuthUserDeleteResponse
  | etcd.AuthUserChangePasswordResponse
  | etcd.AuthUserGrantRoleResponse
  | etcd.AuthUserRevokeRoleResponse
  | etcd.AuthUserListResponse
  | etcd.AuthRoleAddResponse
  | etcd.AuthRoleGetResponse
  | etcd.AuthRoleListResponse
  | etcd.AuthRoleDeleteResponse
  | etcd.AuthRoleGrantPermissionResponse
  | etcd.AuthRoleRevokePermissionResponse;

/** etcd's response by kind. The caller fills in the header. */
export type Answer =
  | { readonly kind: "range"; readonly response: etcd.RangeResponse }
  | { readonly kind: "put"; readonly response: etcd.PutResponse }
  | DeferredAnswer<"deleteRange", etcd.DeleteRangeResponse>
  | DeferredAnswer<"txn", etcd.TxnResponse>
  | { readonly kind: "compaction"; readonly response: etcd.CompactionResponse }
  | { readonly kind: "leaseGrant"; readonly response: etcd.LeaseGrantResponse }
  | { readonly kind: "leaseRevoke"; readonly response: etcd.LeaseRevokeResponse }
  | { readonly kind: "leaseCheckpoint" }
  | { readonly kind: "alarm"; readonly response: etcd.AlarmResponse }
  | { readonly kind: "auth"; readonly response: AuthResponse }
  /** `isNew` is false if these writes were already applied. */
  | { readonly kind: "outsideWrites"; readonly isNew: boolean }
  /** The revision of this batch, or of a later one from the same client. */
  | { readonly kind: "bulkBatch"; readonly writtenAt: number }
  /** The ids from `first` to `end` (exclusive), reserved for the leader of `term`. */
  | {
      readonly kind: "reserveIds";
      readonly term: bigint;
      readonly first: bigint;
      readonly end: bigint;
    }
  /** `isNew` is false if this height was already applied. */
  | { readonly kind: "chainHeight"; readonly isNew: boolean }
  | { readonly kind: "changeGrant" }
  | { readonly kind: "skipBlocks" }
  | { readonly kind: "resolveInDoubt" }
  /** The result of a replica command. */
  | { readonly kind: "replica"; readonly value: Uint8Array }
  /** An entry without a request, such as a new leader's first. */
  | { readonly kind: "nothing" };

/** `revision` is for the response's header. */
export type Outcome = Answer & { readonly revision: number };
