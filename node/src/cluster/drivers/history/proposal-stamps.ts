/** Gives each proposal the time and the random bytes that a history needs. */
import { emptyBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { Clock, Entropy } from "#ports";
import type { SavedState } from "../saved-state.ts";

interface Parts {
  readonly state: Pick<SavedState, "machine">;
  readonly clock: Pick<Clock, "now">;
  readonly entropy: Entropy;
}

export type Stamp = (entry: {
  -readonly [Name in keyof etcd.InternalRaftRequest]: etcd.InternalRaftRequest[Name];
}) => void;

const entropyBytes = 16;
const poolBytes = 256 * entropyBytes;

export function createStamp({ state, clock, entropy }: Parts): Stamp {
  let [pool, used] = [emptyBytes, 0];
  return (entry) => {
    if (state.machine.history.isEmpty && entry.history === undefined) return;
    if (used === pool.length) [pool, used] = [entropy.bytes(poolBytes), 0];
    entry.entropy = pool.subarray(used, (used += entropyBytes));
    if (entry.proposedAtMs === 0) entry.proposedAtMs = Number(clock.now() / 1_000_000n);
  };
}
