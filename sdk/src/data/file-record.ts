export interface Pair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * Key and value are Latin-1 strings, one character a byte. ASCII text then needs no conversion, and
 * allocating two byte arrays would cost more than the cluster spends on storing the record.
 */
export interface FileRecord {
  readonly key: string;
  readonly value: string;
  /** The record's first line in its file, from 1. */
  readonly line: number;
}

export function recordFromPair({ key, value }: Pair, line: number): FileRecord {
  return { key: latin1Of(key), value: latin1Of(value), line };
}

function latin1Of({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString("latin1");
}
