/**
 * A value of the genesis document with its path, so that errors can name the location, the value
 * and the fix. Only own properties are read.
 */
import { bytesFromBase64, ChainError } from "#base";
import { amountFromText, isDenom } from "../module/coins.ts";

export interface GenesisFault {
  /** Where in the document, as `app_state.bank.balances[3].address`. */
  readonly path: string;
  readonly value: string;
  readonly remedy: string;
}

/** - `GENESIS_INVALID`: a value of `app_state` that no chain can start from. */
export class GenesisError extends ChainError<"GENESIS_INVALID"> {
  readonly fault: GenesisFault;

  constructor(fault: GenesisFault) {
    const { path, value, remedy } = fault;
    const message = `genesis ${path}: ${value}: ${remedy}`;
    super({ code: "GENESIS_INVALID", message, facts: { path, value, remedy } });
    this.fault = fault;
  }
}

export interface WholeRange {
  /** The default. */
  readonly usual: bigint;
  readonly least: bigint | number;
  readonly most: bigint | number;
}

const shownMax = 100;

export class GenesisNode {
  readonly path: string;
  readonly #value: unknown;
  /** The paths read so far inside any `params` of the document. */
  #paramsRead: Set<string> | undefined;

  constructor(path: string, value: unknown) {
    this.path = path;
    this.#value = value;
  }

  /** Parses `app_state`; empty text counts as `{}`. @throws GenesisError */
  static parse(text: string): GenesisNode {
    try {
      const value: unknown = text.trim() === "" ? {} : JSON.parse(text);
      return new GenesisNode("app_state", value);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      throw new GenesisError({ path: "app_state", value: error.message, remedy: "write JSON" });
    }
  }

  /** @throws GenesisError with this node's path. */
  refuse(remedy: string): never {
    throw new GenesisError({ path: this.path, value: shown(this.#value), remedy });
  }

  /** The value itself, for a parser that validates it. */
  get json(): unknown {
    return this.#value;
  }

  get isAbsent(): boolean {
    return this.#value === undefined || this.#value === null;
  }

  /** The named field, which is absent if this node is absent or lacks it. */
  at(name: string): GenesisNode {
    const path = `${this.path}.${name}`;
    this.#paramsRead ??= new Set();
    if (this.path.endsWith(".params")) this.#paramsRead.add(path);
    if (this.isAbsent) return new GenesisNode(path, undefined);
    const value = this.#value;
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      return this.refuse("write an object");
    }
    const member: unknown = Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;
    const node = new GenesisNode(path, member);
    node.#paramsRead = this.#paramsRead;
    return node;
  }

  /**
   * Rejects any field of this section's `params` that its module has not read. Empty fields are
   * allowed, because the SDK writes them for unused features.
   */
  refuseUnreadParams(): void {
    const params = this.at("params");
    const prefix = `${params.path}.`;
    const known = [...(this.#paramsRead ?? [])]
      .filter((path) => path.startsWith(prefix))
      .map((path) => path.slice(prefix.length));
    for (const name of params.names()) {
      const node = params.at(name);
      const value = node.#value;
      const isEmpty = node.isAbsent || value === "" || (Array.isArray(value) && value.length === 0);
      if (isEmpty || known.includes(name)) continue;
      const list = known.length === 0 ? "none" : known.join(", ");
      node.refuse(`remove it: the parameters are ${list}`);
    }
  }

  /** An object's field names, in document order. */
  names(): readonly string[] {
    const value = this.#value;
    return typeof value === "object" && value !== null ? Object.keys(value) : [];
  }

  /**
   * The items of a list; none where it is absent.
   * @yields an item
   */
  *items(): Iterable<GenesisNode> {
    if (this.isAbsent) return;
    if (!Array.isArray(this.#value)) this.refuse("write a list");
    const items: readonly unknown[] = this.#value;
    for (const [index, item] of items.entries())
      yield new GenesisNode(`${this.path}[${index}]`, item);
  }

  text(otherwise?: string): string {
    if (this.isAbsent && otherwise !== undefined) return otherwise;
    return typeof this.#value === "string" ? this.#value : this.refuse("write a string");
  }

  flag(otherwise: boolean): boolean {
    if (this.isAbsent) return otherwise;
    return typeof this.#value === "boolean" ? this.#value : this.refuse("write true or false");
  }

  /** A whole number of 0 … 2^256 − 1, as decimal digits in a string. */
  amount(otherwise?: bigint): bigint {
    if (this.isAbsent && otherwise !== undefined) return otherwise;
    const amount = typeof this.#value === "string" ? amountFromText(this.#value) : undefined;
    return amount ?? this.refuse('write a whole number in quotes, such as "1000"');
  }

  /** A whole number below 2^63, in quotes or bare. */
  whole(otherwise: bigint): bigint {
    if (this.isAbsent) return otherwise;
    const value = this.#value;
    const isBare = typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
    const amount = isBare
      ? BigInt(value)
      : typeof value === "string"
        ? amountFromText(value)
        : undefined;
    if (amount === undefined || amount >= 2n ** 63n) this.refuse("write a whole number below 2^63");
    return amount;
  }

  wholeIn({ usual, least, most }: WholeRange): bigint {
    const value = this.whole(usual);
    return value >= least && value <= most ? value : this.refuse(`write ${least} to ${most}`);
  }

  denom(otherwise?: string): string {
    const text = this.text(otherwise);
    return isDenom(text) ? text : this.refuse("write a denomination such as apyr");
  }

  bytes(): Uint8Array {
    try {
      return bytesFromBase64(this.text());
    } catch (error) {
      if (!(error instanceof ChainError)) throw error;
      return this.refuse("write base64 with padding");
    }
  }
}

function shown(value: unknown): string {
  if (value === undefined) return "missing";
  if (typeof value === "string") return `"${value.slice(0, shownMax)}"`;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return value === null ? "null" : Array.isArray(value) ? "a list" : "an object";
}
