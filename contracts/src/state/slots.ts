import type { Store } from "@pyralog/chain/execution";

/** One word of a contract's storage, without zeros in front. A word of zeros is not stored. */
export function writeSlot(
  store: Store,
  { key, value }: { readonly key: Uint8Array; readonly value: Uint8Array },
): void {
  const start = value.findIndex((byte) => byte !== 0);
  if (start < 0) store.delete(key);
  else store.set(key, value.slice(start));
}
