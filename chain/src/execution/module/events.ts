/** Events of a transaction, in the order they happened. */
import type { ChainEvent, EventAttribute } from "#types";

/** Which attributes the node's index keeps; a node's own choice, no part of any hash. */
export type IsIndexed = (type: string, key: string) => boolean;

type Values = Readonly<Record<string, string>>;

/** What all events of the ante chain, of one message or of the block's own work have in common. */
interface Phase {
  readonly isIndexed: IsIndexed;
  readonly messageIndex: string | undefined;
  /** When in the block, where no transaction told it. */
  readonly mode?: "BeginBlock" | "EndBlock";
}

/** What `everyAttribute` shows. */
const shown = { key: "", value: "", index: false };

/**
 * An event as it was told. Its attributes are made when somebody reads them: the events of whole
 * blocks wait for seconds until they are stored, and are read one by one.
 */
class ToldEvent implements ChainEvent {
  readonly type: string;
  /** Open to see, as `phase` is, so that who compares two results compares all that was told. */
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
  /** For whoever does not tell anybody, such as a check for the pool: nothing is made or kept. */
  static readonly silent: Events = new Events({ isIndexed: () => false, messageIndex: undefined });
  readonly #phase: Phase;
  readonly #list: ChainEvent[] | undefined;

  /** They are added to the list. */
  constructor(phase: Phase, list?: ChainEvent[]) {
    this.#phase = phase;
    this.#list = list;
  }

  get isSilent(): boolean {
    return this.#list === undefined;
  }

  /** A point to which `revert` can return. */
  mark(): number {
    return this.#list?.length ?? 0;
  }

  /** Nothing was told since the mark. */
  revert(mark: number): void {
    if (this.#list !== undefined) this.#list.length = mark;
  }

  /** Attribute names are written in code, never taken from users. */
  emit(type: string, values: Values): void {
    this.#list?.push(new ToldEvent({ type, values }, this.#phase));
  }
}
