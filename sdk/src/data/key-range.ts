import { bytesFromText } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";

export type KeyRange = Pick<etcd.RangeRequest, "key" | "rangeEnd">;

export interface Keys {
  readonly key: string;
  readonly isPrefix: boolean;
}

export function rangeOf({ key, isPrefix }: Keys): KeyRange {
  const first = bytesFromText(key);
  // The empty prefix means all keys, which etcd writes as key and range end `\0`.
  if (isPrefix && key === "") return { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  return { key: first, rangeEnd: isPrefix ? afterPrefix(first) : new Uint8Array() };
}

/** The first key after all keys with this prefix, or `\0` (unbounded) if there is none. */
function afterPrefix(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last < 0) return Uint8Array.of(0);
  const next = prefix.slice(0, last + 1);
  next[last] = (next[last] ?? 0) + 1;
  return next;
}
