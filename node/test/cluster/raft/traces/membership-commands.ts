import { describeMembership, describeProgress, RaftError } from "#cluster/raft";
import { changeSimply, enterJoint, leaveJoint } from "../../../../../chain/src/raft/membership.ts";
import { Tracker } from "../../../../../chain/src/raft/tracker.ts";
import { changesFrom } from "./commands.ts";
import type { Case } from "./data-driven.ts";

/** A membership that changes without a log; each command counts as one entry of it. */
export class Memberships {
  readonly #tracker = new Tracker({ messagesMax: 10, bytesMax: Infinity });
  #lastIndex = 0;

  run({ command, options, input }: Case): string {
    const { membership } = this.#tracker;
    const changes = changesFrom(input);
    try {
      if (command === "simple") this.#take(changeSimply(membership, changes));
      else if (command === "enter-joint") {
        const autoLeave = options.some(({ values }) => values[0] === "true");
        this.#take(enterJoint(membership, { changes, autoLeave }));
      } else this.#take(leaveJoint(membership));
    } catch (error) {
      if (error instanceof RaftError) return error.message;
      throw error;
    } finally {
      this.#lastIndex++;
    }
    const members = this.#tracker.members.map((id) => {
      const progress = this.#tracker.progress.get(id);
      return `${id}: ${progress === undefined ? "missing" : describeProgress(progress)}`;
    });
    return [describeMembership(this.#tracker.membership), ...members].join("\n");
  }

  #take(change: Parameters<Tracker["change"]>[0]): void {
    this.#tracker.change(change, this.#lastIndex);
  }
}
