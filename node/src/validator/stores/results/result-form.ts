/**
 * What the results of many transactions have in common: which events they tell of, with which keys,
 * and which of the values are always the same text. A result is its form and the texts in it.
 */
import { equalBytes } from "@pyralog/chain/base";
import { Reader, Writer } from "@pyralog/chain/codec";
import type { ChainEvent, EventAttribute, TxResult } from "@pyralog/chain/types";

interface FormAttribute {
  readonly key: string;
  readonly index: boolean;
  /** The number of the text that is its value. */
  readonly text: number;
}

export interface FormEvent {
  readonly type: string;
  readonly attributes: readonly FormAttribute[];
}

export interface ResultForm {
  readonly events: readonly FormEvent[];
  readonly textCount: number;
}

/** The first texts are the result's log, info and codespace; those of events follow. */
const textsBeforeEvents = 3;

/** The form in which each text of the result has one number, in the order of the texts. */
export function formOf(result: TxResult): ResultForm {
  const numbers = new Map<string, number>();
  const numberOf = (value: string): number => {
    const number = numbers.get(value) ?? textsBeforeEvents + numbers.size;
    numbers.set(value, number);
    return number;
  };
  const events = result.events.map(({ type, attributes }) => ({
    type,
    attributes: attributes.map(({ key, value, index }) => ({ key, index, text: numberOf(value) })),
  }));
  return { events, textCount: textsBeforeEvents + numbers.size };
}

/**
 * Takes the texts out of results that have a form. It reads every attribute of a block, so it makes
 * nothing: no pairs to take apart, and no list but the one that is there.
 */
export class FormTexts {
  /** By number, as many as the form has, of the result that was read last; what follows is old. */
  texts: string[] = [];
  #count = 0;
  /** The attributes that the present event should have, and how many it had so far. */
  #wanted: readonly FormAttribute[] = [];
  #place = 0;
  readonly #test = (attribute: EventAttribute): boolean => this.#readAttribute(attribute);

  /** False where the result has another form: then the texts are nothing. */
  read(result: TxResult, { events: wanted }: ResultForm): boolean {
    const { events } = result;
    if (events.length !== wanted.length) return false;
    this.texts[0] = result.log;
    this.texts[1] = result.info;
    this.texts[2] = result.codespace;
    this.#count = textsBeforeEvents;
    for (let place = 0; place < wanted.length; place++) {
      if (!this.#readEvent(events[place], wanted[place])) return false;
    }
    return true;
  }

  #readEvent(event: ChainEvent | undefined, wanted: FormEvent | undefined): boolean {
    if (event === undefined || wanted === undefined || event.type !== wanted.type) return false;
    this.#wanted = wanted.attributes;
    this.#place = 0;
    const areAlike = event.everyAttribute?.(this.#test) ?? event.attributes.every(this.#test);
    return areAlike && this.#place === this.#wanted.length;
  }

  #readAttribute({ key, value, index }: EventAttribute): boolean {
    const form = this.#wanted[this.#place++];
    if (form === undefined || key !== form.key || index !== form.index) return false;
    if (form.text < this.#count) return this.texts[form.text] === value;
    this.texts[this.#count++] = value;
    return true;
  }
}

export function encodeForm({ events }: ResultForm): Uint8Array {
  const writer = new Writer();
  for (const { type, attributes } of events) {
    writer.string(type);
    writer.uint32(attributes.length);
    for (const { key, index, text } of attributes) {
      writer.string(key);
      writer.uint32(text * 2 + (index ? 1 : 0));
    }
  }
  return writer.finish();
}

/** @throws CodecError */
function decodeForm(encoded: Uint8Array): ResultForm {
  const reader = new Reader(encoded);
  const events: FormEvent[] = [];
  let textCount = textsBeforeEvents;
  while (!reader.atEnd) {
    const type = reader.string();
    const attributes: FormAttribute[] = [];
    for (let left = reader.uint32(); left > 0; left--) {
      const key = reader.string();
      const packed = reader.uint32();
      const text = Math.floor(packed / 2);
      attributes.push({ key, index: packed % 2 === 1, text });
      textCount = Math.max(textCount, text + 1);
    }
    events.push({ type, attributes });
  }
  return { events, textCount };
}

const formsMax = 16;

/** Forms as they were decoded last: a block's transactions have few, and each chunk names them. */
export class FormCache {
  readonly #known: { readonly encoded: Uint8Array; readonly form: ResultForm }[] = [];

  /** The same object for the same bytes, as long as it is remembered. @throws CodecError */
  decode(encoded: Uint8Array): ResultForm {
    const known = this.#known.find((each) => equalBytes(each.encoded, encoded));
    if (known !== undefined) return known.form;
    const form = decodeForm(encoded);
    this.#known.push({ encoded: encoded.slice(), form });
    if (this.#known.length > formsMax) this.#known.shift();
    return form;
  }
}
