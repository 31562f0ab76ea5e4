import { defined, equalBytes } from "#base";

/** How a stored value becomes bytes. Values are never changed after they were made. */
export interface StateCodec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
  /** How many bytes `encode` will give, where that is known without encoding. */
  size?(value: Value): number | undefined;
}

/** What bytes mean, and in which code. */
export interface Meaning<Value> {
  readonly codec: StateCodec<Value>;
  readonly value: Value;
}

/**
 * One value of the state: its bytes, what they mean, or both. Each is made when it is first asked
 * for: of all the balances that an account has in the course of a block, the last one alone becomes
 * bytes, and the next block need not read them.
 */
export class StateValue {
  /** Of the bytes: what gas is paid for, whether they are made or not. */
  readonly size: number;
  #bytes: Uint8Array | undefined;
  #meaning: Meaning<unknown> | undefined;

  constructor(from: Uint8Array | Meaning<unknown>) {
    const isMeaning = "codec" in from;
    this.#meaning = isMeaning ? from : undefined;
    this.#bytes = isMeaning ? undefined : from;
    this.size = (isMeaning ? from.codec.size?.(from.value) : undefined) ?? this.bytes.length;
  }

  get bytes(): Uint8Array {
    return (this.#bytes ??= this.#encode());
  }

  #encode(): Uint8Array {
    const { codec, value } = defined(this.#meaning, "a value has bytes or a meaning");
    return codec.encode(value);
  }

  as<Value>(codec: StateCodec<Value>): Value {
    const known = this.#meaning;
    if (known !== undefined && isIn(known, codec)) return known.value;
    const value = codec.decode(this.bytes);
    this.#meaning = { codec, value };
    return value;
  }
}

function isIn<Value>(
  meaning: Meaning<unknown>,
  codec: StateCodec<Value>,
): meaning is Meaning<Value> {
  return meaning.codec === codec;
}

/** Whether both are the same bytes, or both are none. */
export function equalValues(one: StateValue | undefined, other: StateValue | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one === other || equalBytes(one.bytes, other.bytes);
}
