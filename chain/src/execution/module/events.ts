import type { ChainEvent, EventAttribute } from "#types";

/** Selects the attributes to index. A local setting that affects no hash. */
export type IsIndexed = (type: string, key: string) => boolean;

type Values = Readonly<Record<string, string>>;

/** Shared by all events of one phase: the ante handler, a message, BeginBlock or EndBlock. */
interface Phase {
  readonly isIndexed: IsIndexed;
  readonly messageIndex: string | undefined;
  /** Set for events outside a transaction. */
  readonly mode?: "BeginBlock" | "EndBlock";
}

/** One object, reused for every `everyAttribute` callback. */
const shown = { key: "", value: "", index: false };

/**
 * An emitted event. Its attributes are built lazily to save memory, since whole blocks' events wait
 * for seconds before they are stored.
 */
class LazyEvent implements ChainEvent {
  readonly type: string;
  /** Public, like `phase`, so that deep equality of two results covers their events. */
  readonly values: Values;
  readonly phase: Phase;

  constructor(told: { readonly type: string; readonly values: Values }, phase: Phase) {
    this.type = told.type;
    this.values = told.values;
    this.phase = phase;
  }

  get attributes(): readonly EventAttribute[] {
    const attributes: EventAttribute[] = [];
    this.everyAttribute(({ key, value, index }) => attributes.push({ key, value, index }) > 0);
    return attributes;
  }

  everyAttribute(test: (attribute: EventAttribute) => boolean): boolean {
    const { values } = this;
    for (const key in values) {
      if (!test(this.#show(key, values[key]))) return false;
    }
    const { messageIndex, mode } = this.phase;
    if (mode !== undefined) return test(this.#show("mode", mode));
    return messageIndex === undefined || test(this.#show("msg_index", messageIndex));
  }

  #show(key: string, value = ""): EventAttribute {
    shown.key = key;
    shown.value = value;
    shown.index = this.phase.isIndexed(this.type, key);
    return shown;
  }
}

export class Events {
  /** Discards all events, as for CheckTx. */
  static readonly silent: Events = new Events({ isIndexed: () => false, messageIndex: undefined });
  readonly #phase: Phase;
  readonly #list: ChainEvent[] | undefined;

  /** Emitted events are appended to `list`. */
  constructor(phase: Phase, list?: ChainEvent[]) {
    this.#phase = phase;
    this.#list = list;
  }

  get isSilent(): boolean {
    return this.#list === undefined;
  }

  mark(): number {
    return this.#list?.length ?? 0;
  }

  revert(mark: number): void {
    if (this.#list !== undefined) this.#list.length = mark;
  }

  /** Adds attributes to every event since the mark. */
  annotate(mark: number, more: Values): void {
    for (const event of this.#list?.splice(mark) ?? []) {
      if (event instanceof LazyEvent) this.emit(event.type, { ...event.values, ...more });
      else this.#list?.push(event);
    }
  }

  /** Attribute names are written in code, never taken from users. */
  emit(type: string, values: Values): void {
    this.#list?.push(new LazyEvent({ type, values }, this.#phase));
  }
}
