import type { etcd } from "@pyralog/chain/codec";

export interface Change extends Pick<
  etcd.HistoryEntry,
  "kind" | "revision" | "origin" | "source" | "user"
> {
  readonly index: number;
  readonly time: Date;
  /** As UTF-8 text. Both are undefined for a deletion, and after an erasure. */
  readonly value: string | undefined;
  readonly bytes: Uint8Array | undefined;
  readonly isErased: boolean;
}

const lenient = new TextDecoder();

export function changeFrom({ index, entry, salt, value }: etcd.HistoryRecord): Change {
  const { kind, revision, timeMs, origin, source, user } = entry;
  const isErased = salt.length === 0;
  const bytes = !isErased && (kind === "put" || kind === "existing") ? value : undefined;
  const shown = { value: bytes && lenient.decode(bytes), bytes, isErased };
  return { index, kind, revision, time: new Date(timeMs), origin, source, user, ...shown };
}

export function authorOf({ origin, source, user }: etcd.HistoryEntry): string {
  if (origin === "client") return user === "" ? "anonymous" : `user ${user}`;
  const named = source === "" ? origin : `${origin} ${source}`;
  return user === "" ? named : `${named} (user ${user})`;
}
