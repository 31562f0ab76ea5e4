/** On the leader: goes on with imports and erasures, one entry at a time. */
import { etcd } from "@pyralog/chain/codec";
import { alarmType } from "#cluster/mvcc";
import type { Group } from "../group.ts";
import { clusterLimits } from "../limits.ts";
import type { SavedState } from "../saved-state.ts";

export class HistoryWorker {
  readonly #parts: { readonly group: Group; readonly state: SavedState };
  #isBusy = false;

  constructor(parts: { readonly group: Group; readonly state: SavedState }) {
    this.#parts = parts;
  }

  /** The progress is replicated, so after a failure any leader's next tick carries on. */
  tick(): void {
    const { history, alarms } = this.#parts.state.machine;
    if (this.#isBusy || history.isEmpty) return;
    // The entries are in memory until a checkpoint has written them.
    if (history.unsavedBytes > 2 * clusterLimits.checkpointBytes) return;
    const mayGrow = alarms.raised(alarmType.noSpace).length === 0;
    if (history.hasWork({ mayGrow })) void this.#propose();
  }

  async #propose(): Promise<void> {
    this.#isBusy = true;
    const answer = await this.#parts.group.order({ history: etcd.historyCommandWire.empty() });
    this.#isBusy = false;
    if (answer.kind === "ok") this.tick();
  }
}
