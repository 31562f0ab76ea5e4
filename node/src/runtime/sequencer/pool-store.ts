/** Accepted operations on disk: `o` and the sequence → the rollup's id and the signed bytes. */
import { bigEndian, bytesFromText, concatBytes, emptyBytes } from "@pyralog/chain/base";
import type { Table } from "#ports";
import { numberAt, numberKey, RecordTable } from "#storage";
import type { OperationStore, StoredOperation } from "#validator/sequencer";

const idBytes = 8;

export class PoolStore implements OperationStore {
  readonly #records: RecordTable;

  constructor(table: Table) {
    this.#records = new RecordTable(table, emptyBytes);
  }

  async load(): Promise<readonly StoredOperation[]> {
    const range = { from: bytesFromText("o"), to: bytesFromText("p") };
    const operations: StoredOperation[] = [];
    for await (const [key, value] of this.#records.scan(range)) {
      const bytes = new Uint8Array(value.subarray(idBytes));
      operations.push({ sequence: numberAt(key, 1), rollupId: numberAt(value, 0), bytes });
    }
    return operations;
  }

  save({ sequence, rollupId, bytes }: StoredOperation): Promise<void> {
    const value = concatBytes([bigEndian(rollupId, idBytes), bytes]);
    return this.#records.write([this.#records.put(numberKey("o", sequence), value)]);
  }

  erase(sequences: readonly bigint[]): Promise<void> {
    return this.#records.write(sequences.map((one) => this.#records.erase(numberKey("o", one))));
  }
}
