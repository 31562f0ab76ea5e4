/** What a member offers to whoever brings the chain's decisions into its log. */
import type { Log } from "#ports";
import type { Group } from "./group.ts";
import type { SavedState } from "./saved-state.ts";

export interface FollowerParts {
  readonly group: Group;
  readonly state: SavedState;
  readonly log: Log;
  readonly failed: (error: unknown) => void;
}

export interface Follower {
  heightDecided(height: bigint): void;
  tick(): void;
}
