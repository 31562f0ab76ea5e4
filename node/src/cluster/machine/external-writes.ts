/**
 * Writes that were ordered elsewhere, such as at a height of the chain. Every member of a cluster
 * may bring the same ones: each sequence of a source takes effect once, together with its mark.
 * Their keys are a space of their own that no client of the data reaches.
 */
import { bigEndian, bytesFromLatin1, fromBigEndian, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { TableWrite } from "#ports";
import { outsideKey, type CommittedValues, type MachineStore } from "#cluster/mvcc";

const prefix = "source/";

export class ExternalWrites {
  readonly #committed: CommittedValues;
  readonly #store: MachineStore;
  /** What the engine does not have yet; nothing stands for a deletion. */
  #unsaved = new Map<string, Uint8Array | undefined>();
  #saving = new Map<string, Uint8Array | undefined>();

  constructor(options: { readonly committed: CommittedValues; readonly store: MachineStore }) {
    this.#committed = options.committed;
    this.#store = options.store;
  }

  /** The last sequence of the source that took effect. */
  sequenceOf(source: string): bigint | undefined {
    const mark = this.#store.get(prefix + source);
    return mark === undefined ? undefined : fromBigEndian(mark);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const name = latin1FromBytes(key);
    if (this.#unsaved.has(name)) return this.#unsaved.get(name);
    if (this.#saving.has(name)) return this.#saving.get(name);
    return this.#committed.getSync(outsideKey(key));
  }

  /** False for a sequence that is not above the last one: it has taken effect before. */
  apply({ source, sequence, operations }: etcd.ExternalWrites): boolean {
    if (sequence <= (this.sequenceOf(source) ?? -1n)) return false;
    for (const { key, value, isDeletion } of operations) {
      this.#unsaved.set(latin1FromBytes(key), isDeletion ? undefined : value);
    }
    this.#store.set(prefix + source, bigEndian(sequence, 8));
    return true;
  }

  takeWrites(): { readonly writes: readonly TableWrite[]; readonly saved: () => void } {
    this.#saving = this.#unsaved;
    this.#unsaved = new Map();
    const writes = [...this.#saving].map(([name, value]): TableWrite => {
      const key = outsideKey(bytesFromLatin1(name));
      return value === undefined ? { key } : { key, value };
    });
    return { writes, saved: () => this.#saving.clear() };
  }
}
