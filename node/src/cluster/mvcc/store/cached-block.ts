/** A block in the cache that it shares with the index's pages. */
import { Cached } from "../pages/page-cache.ts";
import type { PlaceName } from "../version-records.ts";

const overheadBytes = 400;

export class CachedBlock extends Cached {
  readonly kind = "block";
  readonly bytes: Uint8Array;
  readonly #name: PlaceName;
  readonly #home: Map<PlaceName, CachedBlock>;

  constructor(parts: { name: PlaceName; bytes: Uint8Array; home: Map<PlaceName, CachedBlock> }) {
    super();
    this.bytes = parts.bytes;
    this.#name = parts.name;
    this.#home = parts.home;
    this.countedBytes = parts.bytes.length + overheadBytes;
  }

  evicted(): void {
    this.#home.delete(this.#name);
  }
}
