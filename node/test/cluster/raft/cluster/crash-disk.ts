import { MemoryStorage, type ConfState, type Ready } from "#cluster/raft";

type Write = (storage: MemoryStorage) => void;

/** A disk that forgets, when its node crashes, whatever was not synced. */
export class CrashDisk {
  storage = new MemoryStorage();
  #writes: Write[] = [];
  #synced = 0;

  #write(write: Write): void {
    write(this.storage);
    this.#writes.push(write);
  }

  sync(): void {
    this.#synced = this.#writes.length;
  }

  save({ hardState, snapshot, entries }: Pick<Ready, "hardState" | "snapshot" | "entries">): void {
    this.#write((storage) => {
      if (snapshot !== undefined) storage.applySnapshot(snapshot);
      storage.append(entries);
      if (hardState !== undefined) storage.setHardState(hardState);
    });
  }

  /** Everything up to `index` is in the snapshot from now on; the last `kept` entries stay. */
  compact(
    index: number,
    made: { readonly data: Uint8Array; readonly confState: ConfState; readonly kept: number },
  ): void {
    this.#write((storage) => {
      storage.createSnapshot(index, made);
      const last = index - made.kept;
      if (last >= storage.firstIndex()) storage.compact(last);
    });
    this.sync();
  }

  crash(): void {
    this.#writes = this.#writes.slice(0, this.#synced);
    this.storage = new MemoryStorage();
    for (const write of this.#writes) write(this.storage);
  }
}
