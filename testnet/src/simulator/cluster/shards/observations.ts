/** What clients and watchers have seen of the bank's accounts, and the checks on it. */
import { textFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { RegisterHistory, violation } from "#checkers";

export const prefix = "/bank/";
export const branches: readonly string[] = ["a", "b", "c"].map((name) => `${prefix}${name}/`);
export const accounts: readonly string[] = branches.flatMap((branch) =>
  ["0", "1", "2"].map((name) => branch + name),
);
export const opening = 100;

/** By key. A value is the balance, a space, and the name of the transfer that wrote it. */
export type View = ReadonlyMap<string, etcd.KeyValue>;

export function viewOf(kvs: readonly etcd.KeyValue[]): Map<string, etcd.KeyValue> {
  return new Map(kvs.map((kv) => [textFromBytes(kv.key), kv]));
}

export function valueOf(kv: etcd.KeyValue | undefined): string {
  return kv === undefined ? "" : textFromBytes(kv.value);
}

export function balanceOf(kv: etcd.KeyValue | undefined): number {
  return Number(valueOf(kv).split(" ")[0]);
}

export function textOf(view: View): string {
  return accounts.map((key) => `${valueOf(view.get(key))}@${view.get(key)?.modRevision}`).join();
}

export class Observations {
  readonly history: RegisterHistory = new RegisterHistory();
  /** The first violation that a client has met. */
  failure: Error | undefined;
  readonly counts: Record<string, number> = {};
  /** Every view of all accounts, by the revision at which it was seen. */
  readonly #views = new Map<number, View>();
  /** By transfer: the revision at which it was seen or acknowledged; zero if it was refused. */
  readonly #revisions = new Map<string, number>();

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  /** The revisions of the last views. */
  recent(count: number): readonly number[] {
    return [...this.#views.keys()].slice(-count);
  }

  /** Takes a snapshot, or a watcher's view after a whole revision. */
  saw(view: View, { revision, by }: { readonly revision: number; readonly by: string }): void {
    const total = accounts.reduce((sum, key) => sum + balanceOf(view.get(key)), 0);
    const seen = textOf(view);
    if (total !== opening * accounts.length) {
      this.failure ??= violation("ATOMICITY", { by, revision, total, seen });
    }
    const before = this.#views.get(revision);
    if (before !== undefined && textOf(before) !== seen) {
      this.failure ??= violation("DIVERGED", { by, revision, seen, before: textOf(before) });
    }
    this.#views.set(revision, new Map(view));
    for (const kv of view.values()) this.wrote(valueOf(kv).split(" ")[1] ?? "", kv.modRevision);
  }

  /** All writes of a transfer have one revision. Zero says that it has written nothing. */
  wrote(transfer: string, revision: bigint | number): void {
    const known = this.#revisions.get(transfer) ?? Number(revision);
    this.#revisions.set(transfer, known);
    if (known === Number(revision)) return;
    this.failure ??= violation("ATOMICITY", { transfer, revision: Number(revision), known });
  }

  /** The views must be those of one history. @throws Violation */
  check(): void {
    if (this.failure !== undefined) throw this.failure;
    const views = [...this.#views].toSorted(([one], [other]) => one - other);
    for (const [index, [revision, view]] of views.entries()) {
      const [earlier = 0, before] = views[index - 1] ?? [];
      for (const [key, { modRevision }] of view) {
        const isNew = modRevision > earlier && modRevision <= revision;
        if (isNew || before?.get(key)?.modRevision === modRevision) continue;
        throw violation("STALE_ANSWER", { key, earlier, revision, written: Number(modRevision) });
      }
    }
    this.history.check();
  }
}
