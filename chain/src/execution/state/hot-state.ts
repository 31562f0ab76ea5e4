import { latin1FromBytes } from "#base";
import type { KeyScan, StateReader } from "#merkle";
import { limits } from "../limits.ts";
import { StateValue } from "./state-value.ts";

/** A key that was asked for lately, and what the latest block left under it. */
interface HotKey {
  readonly text: string;
  value: StateValue | undefined;
}

/**
 * The latest committed state, with what was read of it. The same senders and payees come again in
 * every block: finding their keys by the very array that names them costs a tenth of hashing the
 * key and walking down the tree.
 */
export class HotState implements StateReader {
  #latest: StateReader;
  readonly #byKey = new Map<Uint8Array, HotKey>();
  readonly #byText = new Map<string, HotKey>();

  constructor(latest: StateReader) {
    this.#latest = latest;
  }

  recall(key: Uint8Array): HotKey {
    return this.#byKey.get(key) ?? this.#find(key);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.recall(key).value?.bytes;
  }

  scan(scan: KeyScan): Iterable<readonly [Uint8Array, Uint8Array]> {
    return this.#latest.scan(scan);
  }

  /** A block was committed: `latest` is the state with its changes. */
  committed(
    latest: StateReader,
    changes: Iterable<{ readonly key: Uint8Array; readonly after: StateValue | undefined }>,
  ): void {
    this.#latest = latest;
    for (const { key, after } of changes) {
      const hot = this.#byKey.get(key) ?? this.#byText.get(latin1FromBytes(key));
      if (hot !== undefined) hot.value = after;
    }
  }

  #find(key: Uint8Array): HotKey {
    const text = latin1FromBytes(key);
    let hot = this.#byText.get(text);
    if (this.#byKey.size >= limits.stateKeysRemembered) {
      this.#byKey.clear();
      this.#byText.clear();
    }
    hot ??= { text, value: this.#load(key) };
    this.#byText.set(text, hot);
    this.#byKey.set(key, hot);
    return hot;
  }

  #load(key: Uint8Array): StateValue | undefined {
    const bytes = this.#latest.get(key);
    return bytes === undefined ? undefined : new StateValue(bytes);
  }
}
