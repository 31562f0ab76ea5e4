import { bigEndian, fromBigEndian, latin1FromBytes } from "#base";
import { jointCommitted, type JointConfig } from "./quorum.ts";
import type { Message } from "./types.ts";

export interface PendingRead {
  readonly message: Message;
  /** The commit index when the read arrived. */
  readonly index: number;
}

const positionBytes = 8;

/**
 * Reads waiting for a quorum to confirm the leadership. A heartbeat carries the newest one's
 * position in this term, and its acknowledgement confirms all earlier reads too. A read's own
 * context would not do: if its request is repeated, late acknowledgements confirm newer reads.
 */
export class ReadOnly {
  /** By context, in the order in which they came. */
  readonly #pending = new Map<string, PendingRead & { readonly position: number }>();
  /** The position of the last read that each member has confirmed. */
  readonly #confirmed = new Map<number, number>();
  #last = 0;

  /** Returns the context for heartbeats. A read that is waiting already is not added again. */
  add(message: Message, index: number): Uint8Array {
    const key = latin1FromBytes(contextOf(message));
    if (!this.#pending.has(key)) this.#pending.set(key, { message, index, position: ++this.#last });
    return contextAt(this.#last);
  }

  /** False if no heartbeat has carried this context. */
  confirm(id: number, context: Uint8Array): boolean {
    if (context.length !== positionBytes) return false;
    const position = Number(fromBigEndian(context));
    if (position > this.#last) return false;
    this.#confirmed.set(id, Math.max(position, this.#confirmed.get(id) ?? 0));
    return true;
  }

  /** Takes out the reads that a quorum has confirmed. */
  release(voters: JointConfig): readonly PendingRead[] {
    const last = jointCommitted(voters, (id) => this.#confirmed.get(id));
    const released: PendingRead[] = [];
    for (const [key, read] of this.#pending) {
      if (read.position > last) break;
      this.#pending.delete(key);
      released.push(read);
    }
    return released;
  }

  /** What the next heartbeat repeats while reads are waiting. */
  get lastContext(): Uint8Array | undefined {
    return this.#pending.size === 0 ? undefined : contextAt(this.#last);
  }
}

function contextAt(position: number): Uint8Array {
  return bigEndian(BigInt(position), positionBytes);
}

/** A read travels as the data of a single entry. */
export function contextOf({ entries }: Message): Uint8Array {
  return entries[0]?.data ?? new Uint8Array();
}
