/** A session's prepared statements and portals, by name and within limits. */
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import type { Command } from "./commands.ts";
import type { Arguments, Rows } from "./effects.ts";

export interface Statement {
  readonly command: Command;
  readonly bytes: number;
  /** Replaced by the engine's types once the client has been told them. */
  oids: readonly number[];
  /** A digest of the columns that the client was first told, by which it may decode each result. */
  shape?: string;
}

export interface Portal {
  readonly statement: Statement;
  readonly arguments: Arguments;
  readonly bytes: number;
  /** A cursor `WITH HOLD` outlives its transaction. */
  readonly isHeld: boolean;
  rows?: Rows;
  sent: number;
}

const kinds = {
  "prepared statement": {
    countMax: limits.statementsMax,
    missing: "invalidSqlStatementName",
    duplicate: "duplicatePreparedStatement",
  },
  portal: {
    countMax: limits.portalsMax,
    missing: "invalidCursorName",
    duplicate: "duplicateCursor",
  },
} as const;

export class Named<Item extends { readonly bytes: number }> {
  readonly #kind: keyof typeof kinds;
  readonly #items = new Map<string, Item>();
  #bytes = 0;

  constructor(kind: keyof typeof kinds) {
    this.#kind = kind;
  }

  values(): Iterable<Item> {
    return this.#items.values();
  }

  get(name: string): Item {
    const item = this.#items.get(name);
    if (item !== undefined) return item;
    throw new PostgresError(kinds[this.#kind].missing, `${this.#kind} "${name}" does not exist`);
  }

  /** Only the unnamed item is replaced. */
  add(name: string, item: Item): void {
    const { countMax, duplicate } = kinds[this.#kind];
    if (name === "") this.delete(name);
    if (this.#items.has(name)) {
      throw new PostgresError(duplicate, `${this.#kind} "${name}" already exists`);
    }
    const bytes = this.#bytes + name.length + item.bytes;
    if (this.#items.size >= countMax || bytes > limits.preparedBytesMax) {
      const size = `${limits.preparedBytesMax / 2 ** 20} MiB`;
      const message = `a session has at most ${countMax} ${this.#kind}s, of ${size} together`;
      throw new PostgresError("programLimitExceeded", message).with({
        hint: "Close some of them.",
      });
    }
    this.#items.set(name, item);
    this.#bytes = bytes;
  }

  delete(name: string): void {
    const item = this.#items.get(name);
    if (item === undefined) return;
    this.#items.delete(name);
    this.#bytes -= name.length + item.bytes;
  }

  clear(keeps: (item: Item) => boolean = () => false): void {
    for (const [name, item] of this.#items) if (!keeps(item)) this.delete(name);
  }
}
