/** On the leader: builds new indexes, one entry at a time, so that clients' writes interleave. */
import { etcd } from "@pyralog/chain/codec";
import { alarmType } from "#cluster/mvcc";
import type { Group } from "./group.ts";
import { clusterLimits } from "./limits.ts";
import type { SavedState } from "./saved-state.ts";

export class IndexBuilder {
  readonly #parts: { readonly group: Group; readonly state: SavedState };
  #isBusy = false;

  constructor(parts: { readonly group: Group; readonly state: SavedState }) {
    this.#parts = parts;
  }

  /** The progress is replicated, so after a failure any leader's next tick carries on. */
  tick(): void {
    const { tables, alarms } = this.#parts.state.machine;
    if (this.#isBusy || alarms.raised(alarmType.noSpace).length > 0) return;
    // The entries are in memory until a checkpoint has written them.
    if (tables.indexes.unsavedBytes > 2 * clusterLimits.checkpointBytes) return;
    const batch = tables.indexes.nextBatch();
    if (batch !== undefined) void this.#propose(batch);
  }

  async #propose(batch: etcd.IndexBatch): Promise<void> {
    this.#isBusy = true;
    const tables = { ...etcd.tablesCommandWire.empty(), batch };
    const answer = await this.#parts.group.order({ tables });
    this.#isBusy = false;
    if (answer.kind === "ok") this.tick();
  }
}
