import type { Entry, Sender } from "./entry.ts";

/** Transactions that did not fit before the search for smaller ones is given up. */
const reapMissesMax = 16;

/** The accepted transactions in the order of their coming, each sender's by sequence. */
export class Pool {
  readonly #entries = new Map<string, Entry>();
  /** Those that the application named, and peers beside them: one may be called what another is. */
  readonly #named = new Map<string, Sender>();
  readonly #peers = new Map<string, Sender>();
  #bytes = 0;

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(key: string): Entry | undefined {
    return this.#entries.get(key);
  }

  /** Of a sender that the application named, by sequence. */
  ofSender(name: string): readonly Entry[] {
    return this.#named.get(name)?.entries ?? [];
  }

  /** Live: entries added while it runs are met, entries removed are not. */
  values(): MapIterator<Entry> {
    return this.#entries.values();
  }

  /** The sender of this name, made where it is new; it is kept with its first transaction. */
  sender(name: string, named: boolean): Sender {
    return this.#senders(named).get(name) ?? { name, named, entries: [] };
  }

  #senders(named: boolean): Map<string, Sender> {
    return named ? this.#named : this.#peers;
  }

  add(entry: Entry): void {
    this.#entries.set(entry.key, entry);
    this.#bytes += entry.tx.length;
    const { sender } = entry;
    if (sender === undefined) return;
    const { entries } = sender;
    if (entries.length === 0) {
      // Most have one: a list that grows from nothing has room for 17.
      sender.entries = [entry];
      this.#senders(sender.named).set(sender.name, sender);
      return;
    }
    let place = entries.length;
    while (place > 0 && (entries[place - 1]?.sequence ?? 0n) > entry.sequence) place--;
    entries.splice(place, 0, entry);
  }

  /** The recheck goes in the pool's order, and would refuse a later sequence that comes first. */
  moveLaterBehind({ sender, sequence }: Entry): void {
    for (const later of sender?.entries ?? []) {
      if (later.sequence <= sequence) continue;
      this.#entries.delete(later.key);
      this.#entries.set(later.key, later);
    }
  }

  remove(entry: Entry): void {
    if (!this.#entries.delete(entry.key)) return;
    entry.gone = true;
    this.#bytes -= entry.tx.length;
    if (entry.sender === undefined) return;
    const { entries, name, named } = entry.sender;
    entries.splice(entries.indexOf(entry), 1);
    if (entries.length === 0) this.#senders(named).delete(name);
  }

  /** Whether anybody might have to yield to somebody: only where the application names senders. */
  get mayYield(): boolean {
    return this.#named.size > 0;
  }

  /**
   * Whose last transaction should yield to a newcomer in a full pool: that of the sender with the
   * most of them, if the newcomer's sender has fewer even afterwards; among equals the cheapest,
   * if the newcomer pays more. So neither many transactions nor many copies of one keep others out.
   */
  yielding(newcomer: { readonly senderTxs: number; readonly price: bigint }): Entry | undefined {
    let victim: Sender | undefined;
    for (const sender of this.#named.values()) {
      if (victim === undefined || yieldsBefore(sender, victim)) victim = sender;
    }
    const last = victim?.entries.at(-1);
    if (victim === undefined || last === undefined) return undefined;
    const margin = victim.entries.length - newcomer.senderTxs;
    const yields = margin > 1 || (margin === 1 && last.price < newcomer.price);
    return yields ? last : undefined;
  }

  /**
   * First come, first served, up to so many bytes of a block. What does not fit is passed over, and
   * with it whatever its sender has after it. Gas is the application's to count: what it refuses
   * must not have taken the room of others.
   */
  reap(bytesMax: number): readonly Entry[] {
    const taken: Entry[] = [];
    const places = new Map<Sender, number>();
    const passedOver = new Set<Sender>();
    let bytesLeft = bytesMax;
    let misses = 0;
    for (const slot of this.#entries.values()) {
      if (slot.sender !== undefined && passedOver.has(slot.sender)) continue;
      const entry = nextOfSender(slot, places);
      const bytes = blockBytesOf(entry.tx);
      if (bytes > bytesLeft) {
        if (entry.sender !== undefined) passedOver.add(entry.sender);
        if (++misses >= reapMissesMax) break;
        continue;
      }
      bytesLeft -= bytes;
      taken.push(entry);
    }
    return taken;
  }
}

function yieldsBefore(sender: Sender, other: Sender): boolean {
  const difference = sender.entries.length - other.entries.length;
  if (difference !== 0) return difference > 0;
  return (sender.entries.at(-1)?.price ?? 0n) < (other.entries.at(-1)?.price ?? 0n);
}

/** A sender's places in the line are filled in the order of its sequences. */
function nextOfSender(slot: Entry, places: Map<Sender, number>): Entry {
  const { sender } = slot;
  if (sender === undefined) return slot;
  const place = places.get(sender) ?? 0;
  places.set(sender, place + 1);
  return sender.entries[place] ?? slot;
}

/** What a transaction takes in a block's data: tag, length, bytes (ComputeProtoSizeForTxs). */
export function blockBytesOf(tx: Uint8Array): number {
  let size = tx.length + 2;
  for (let rest = tx.length; rest >= 0x80; rest = Math.floor(rest / 128)) size++;
  return size;
}
