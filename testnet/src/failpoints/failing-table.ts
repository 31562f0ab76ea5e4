/** A table with failpoints around every batch, named by the keys in it. */
import { defined, bytesFromText, equalBytes } from "@pyralog/chain/base";
import type { KeyRange, Table, TableWrite } from "@pyralog/node/ports";
import type { FailingOperation } from "./names.ts";
import type { Trap } from "./trap.ts";

export class FailingTable implements Table {
  readonly #table: Table;
  readonly #name: string;
  readonly #trap: Trap;

  constructor(options: { readonly table: Table; readonly name: string; readonly trap: Trap }) {
    this.#table = options.table;
    this.#name = options.name;
    this.#trap = options.trap;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#table.getSync(key);
  }

  get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#table.get(key);
  }

  scan(range: KeyRange): AsyncIterable<readonly [Uint8Array, Uint8Array]> {
    return this.#table.scan(range);
  }

  scanSync(range: KeyRange): readonly (readonly [Uint8Array, Uint8Array])[] {
    return defined(this.#table.scanSync?.(range), "the engine scans synchronously");
  }

  write(batch: readonly TableWrite[]): Promise<void> {
    const operations = this.#operationsOf(batch);
    const write = operations.reduce<() => Promise<void>>(
      (inner, operation) => () => this.#trap.around(operation, inner),
      () => this.#table.write(batch),
    );
    return write();
  }

  close(): Promise<void> {
    return this.#table.close();
  }

  #operationsOf(batch: readonly TableWrite[]): readonly FailingOperation[] {
    if (this.#name === "application.db") return applicationOperations(batch);
    if (this.#name === "index.db") return ["index-save"];
    return chainOperations(batch);
  }
}

/** A submission writes the clusters' parts, and its outcome deletes them. */
function applicationOperations(batch: readonly TableWrite[]): readonly FailingOperation[] {
  const parts = batch.filter(({ key }) => startsWith(key, "state/sacross/\u0004"));
  const operations = new Set<FailingOperation>(["application-commit"]);
  for (const { value } of parts) {
    operations.add(value === undefined ? "outcome-commit" : "submission-commit");
  }
  return [...operations];
}

/** A state batch may include evidence, and then passes two failpoints. */
function chainOperations(batch: readonly TableWrite[]): readonly FailingOperation[] {
  const writes = (prefix: string): boolean =>
    batch.some(({ key, value }) => value !== undefined && startsWith(key, prefix));
  if (writes("block/meta")) return ["block-save"];
  if (writes("block/bounds")) return ["block-prune"];
  if (writes("state/base")) return ["state-prune"];
  if (!writes("state/results")) return ["genesis-save"];
  return writes("state/evidence/") ? ["state-save", "evidence-save"] : ["state-save"];
}

function startsWith(key: Uint8Array, prefix: string): boolean {
  return equalBytes(key.subarray(0, prefix.length), bytesFromText(prefix));
}
