/**
 * Whether a transaction may be in the index already. A lookup for each costs as much as writing it.
 * Where one that succeeded never succeeds again, because its sequence is spent, only failures can
 * repeat: they are remembered, up to a bound beyond which everything is looked up.
 */
import { bytesFromLatin1, bytesFromText, emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { TableWrite } from "#ports";
import { bytesKey, type RecordTable } from "#storage";

const letter = "F";
const rememberedMax = 200_000;
/** Bytes of a hash that are remembered; a chance match costs a lookup. */
const prefixBytes = 6;

export class SeenBefore {
  readonly #records: RecordTable;
  /** Prefixes of the hashes of what failed; nothing where they do not tell, or are too many. */
  #failed: Set<number> | undefined;

  static async open(records: RecordTable, succeedsOnce: boolean): Promise<SeenBefore> {
    if (!succeedsOnce) return new SeenBefore(records, undefined);
    const failed = new Set<number>();
    const range = { from: bytesFromText(letter), to: bytesFromText("G"), limit: rememberedMax + 1 };
    for await (const [key] of records.scan(range)) {
      failed.add(prefixOf(latin1FromBytes(key.subarray(letter.length))));
    }
    return new SeenBefore(records, failed.size > rememberedMax ? undefined : failed);
  }

  private constructor(records: RecordTable, failed: Set<number> | undefined) {
    this.#records = records;
    this.#failed = failed;
  }

  /** False only where the transaction is certainly new. */
  mayContain(key: string, isOk: boolean): boolean {
    return !isOk || this.#failed === undefined || this.#failed.has(prefixOf(key));
  }

  /** @yields what remembers, over a start too, that the transaction failed */
  *failed(key: string): Generator<TableWrite> {
    if (this.#failed === undefined) return;
    this.#failed.add(prefixOf(key));
    if (this.#failed.size > rememberedMax) this.#failed = undefined;
    const prefix = bytesFromLatin1(key.slice(0, prefixBytes));
    yield this.#records.put(bytesKey(letter, prefix), emptyBytes);
  }
}

/** Of a hash as text, one character a byte. */
function prefixOf(key: string): number {
  let prefix = 0;
  for (let index = 0; index < prefixBytes; index++) prefix = prefix * 256 + key.charCodeAt(index);
  return prefix;
}
