import type { Entry, HardState, Message, ReadState, Snapshot, SoftState } from "./types.ts";

/**
 * What is to be done now. First `entries`, `hardState` and `snapshot` are written, and synced if
 * `mustSync` says so; only then are `messages` sent. `committedEntries` are applied, after the
 * snapshot if there is one. What has not changed is left out.
 */
export interface Ready {
  readonly softState?: SoftState;
  readonly hardState?: HardState;
  readonly entries: readonly Entry[];
  readonly snapshot?: Snapshot;
  readonly committedEntries: readonly Entry[];
  readonly messages: readonly Message[];
  readonly readStates: readonly ReadState[];
  readonly mustSync: boolean;
}
