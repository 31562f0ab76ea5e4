/**
 * What a member is called and where clients reach it. Each says so of itself through the log, so
 * that clients learn of all members from any of them.
 */
import type { etcd } from "@pyralog/chain/codec";
import { none } from "#cluster/raft";
import type { Group } from "./group.ts";
import type { SavedState } from "./saved-state.ts";

export type Presence = Pick<etcd.Member, "name" | "clientUrls">;

export class OwnPresence {
  readonly #memberId: number;
  readonly #group: Group;
  readonly #state: SavedState;
  #presence: Presence | undefined;
  #isTelling = false;

  constructor(parts: {
    readonly memberId: number;
    readonly group: Group;
    readonly state: SavedState;
  }) {
    this.#memberId = parts.memberId;
    this.#group = parts.group;
    this.#state = parts.state;
  }

  /** From now on it is this. */
  set(presence: Presence): void {
    this.#presence = presence;
  }

  /** Says it until the cluster knows it: a change can get lost with its leader. */
  tick(): void {
    const presence = this.#presence;
    const known = this.#state.members.get(this.#memberId);
    if (presence === undefined || known === undefined || isSame(presence, known)) return;
    if (this.#isTelling || this.#group.status.lead === none) return;
    this.#isTelling = true;
    // No change of the membership: Raft has one of those at a time, which may be somebody's.
    const clusterMemberAttrSet = { memberId: BigInt(this.#memberId), attributes: presence };
    void this.#group.propose({ clusterMemberAttrSet }).finally(() => {
      this.#isTelling = false;
    });
  }
}

function isSame(one: Presence, other: Presence): boolean {
  return one.name === other.name && one.clientUrls.join() === other.clientUrls.join();
}
