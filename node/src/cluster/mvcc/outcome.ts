/** What an entry of the log came to. */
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

/** etcd's response by kind. Its header is the caller's to fill in. */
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
  /** `isNew` is false where the same writes have taken effect before. */
  | { readonly kind: "outsideWrites"; readonly isNew: boolean }
  /** At which revision the batch was written, or a later one of its client. */
  | { readonly kind: "bulkBatch"; readonly writtenAt: number }
  /** The numbers from `first` up to `end`, which is not among them, for the leader of that term. */
  | {
      readonly kind: "reserveIds";
      readonly term: bigint;
      readonly first: bigint;
      readonly end: bigint;
    }
  /** `isNew` is false where the same height has taken effect before. */
  | { readonly kind: "chainHeight"; readonly isNew: boolean }
  | { readonly kind: "changeGrant" }
  | { readonly kind: "skipBlocks" }
  | { readonly kind: "resolveInDoubt" }
  /** What a command for the replicated prefixes returns. */
  | { readonly kind: "replica"; readonly value: Uint8Array }
  /** An entry without a request, such as a new leader's first. */
  | { readonly kind: "nothing" };

/** With the revision that belongs into the response's header. */
export type Outcome = Answer & { readonly revision: number };
