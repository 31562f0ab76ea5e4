/** The operator's grants of key access to chain accounts. Nothing is granted by default. */
import { hexFromBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { KeyAccess } from "#cluster/auth";
import {
  ClusterError,
  endless,
  keyRange,
  RangeUnion,
  type KeyRange,
  type MachineStore,
} from "#cluster/mvcc";

const notesPrefix = "grant/";

export class Grants {
  readonly #store: MachineStore;

  constructor(store: MachineStore) {
    this.#store = store;
  }

  /** Sorted by account, then by prefix. */
  list(): readonly etcd.AccountGrant[] {
    return this.#store
      .scan(notesPrefix)
      .map(([, encoded]) => etcd.accountGrantWire.decode(encoded));
  }

  /** Replaces an earlier grant of the same prefix. */
  change({ grant, isRevoked }: etcd.ChangeGrant): void {
    const name = nameOf(grant.account) + latin1FromBytes(grant.prefix);
    if (isRevoked) this.#store.delete(name);
    else this.#store.set(name, etcd.accountGrantWire.encode(grant));
  }

  of(account: Uint8Array): readonly etcd.AccountGrant[] {
    return this.#store
      .scan(nameOf(account))
      .map(([, encoded]) => etcd.accountGrantWire.decode(encoded));
  }

  accessOf(account: Uint8Array): KeyAccess {
    const [readable, writable] = [new RangeUnion(), new RangeUnion()];
    for (const { prefix, isReadOnly } of this.of(account)) {
      readable.add(rangeOfPrefix(prefix));
      if (!isReadOnly) writable.add(rangeOfPrefix(prefix));
    }
    return {
      read: (_who, { key, rangeEnd }) => checkWithin(readable, keyRange(key, rangeEnd)),
      write: (_who, { key, rangeEnd }) => checkWithin(writable, keyRange(key, rangeEnd)),
      reach: (_who, { kind, key }) => (kind === "read" ? readable : writable).endOf(key),
      administer: () => new ClusterError("PERMISSION_DENIED"),
    };
  }
}

function checkWithin(granted: RangeUnion, range: KeyRange): ClusterError | undefined {
  return granted.covers(range) ? undefined : new ClusterError("PERMISSION_DENIED");
}

function nameOf(account: Uint8Array): string {
  return `${notesPrefix}${hexFromBytes(account)}/`;
}

export function rangeOfPrefix(prefix: Uint8Array): KeyRange {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  const from = latin1FromBytes(prefix);
  if (last < 0) return { from, to: endless };
  const next = String.fromCharCode((prefix[last] ?? 0) + 1);
  return { from, to: from.slice(0, last) + next };
}
