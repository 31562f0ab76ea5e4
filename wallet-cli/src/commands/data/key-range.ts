import { bytesFromText } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";

export type KeyRange = Pick<etcd.RangeRequest, "key" | "rangeEnd">;

export interface Keys {
  readonly key: string;
  /** All keys that begin so. */
  readonly isPrefix: boolean;
}

export function rangeOf({ key, isPrefix }: Keys): KeyRange {
  const first = bytesFromText(key);
  // Of the empty prefix: from the first key there can be, without an end.
  if (isPrefix && key === "") return { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  return { key: first, rangeEnd: isPrefix ? afterPrefix(first) : new Uint8Array() };
}

/** The first key behind all that begin so; without an end where none is. */
function afterPrefix(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return Uint8Array.of(0);
  const next = prefix.slice(0, last + 1);
  next[last] = (next[last] ?? 0) + 1;
  return next;
}
