/**
 * Results of some transactions, as they are stored. A transfer's result tells twenty attributes, of
 * which four differ from the transfer before it: a form is written once, and of a result only the
 * texts that the one before it, of the same form, has not.
 */
import { defined, equalBytes, emptyBytes } from "@pyralog/chain/base";
import { Writer } from "@pyralog/chain/codec";
import type { TxResult } from "@pyralog/chain/types";
import { encodeForm, formOf, FormTexts, type ResultForm } from "./result-form.ts";

/** Beyond it the oldest is forgotten; it costs its bytes again. */
const formsMax = 32;

interface KnownForm {
  readonly form: ResultForm;
  readonly encoded: Uint8Array;
  /** The last pack that told the form, and its number there. */
  pack: number;
  number: number;
  /** What the last result of this form in the pack had. */
  data: Uint8Array;
  texts: string[];
}

export class ResultsPacker {
  readonly #writer = new Writer();
  readonly #known: KnownForm[] = [];
  #last: KnownForm | undefined;
  readonly #read = new FormTexts();
  #packs = 0;
  #formsInPack = 0;

  /** Each pack can be read alone. */
  pack(results: readonly TxResult[]): Uint8Array {
    this.#packs++;
    this.#formsInPack = 0;
    for (const result of results) this.#write(result);
    return this.#writer.finish();
  }

  #write(result: TxResult): void {
    const writer = this.#writer;
    const known = this.#formOf(result);
    this.#writeForm(known);
    writer.uint32(result.code);
    writer.varint(result.gasWanted);
    writer.varint(result.gasUsed);
    const isNewData = result.data !== known.data && !equalBytes(result.data, known.data);
    writer.uint32(isNewData ? 1 : 0);
    if (isNewData) writer.bytes(result.data);
    this.#writeTexts(known);
    known.data = result.data;
    // The list that the texts were compared with takes those of the next result.
    const before = known.texts;
    known.texts = this.#read.texts;
    this.#read.texts = before;
  }

  /** Each after how many that stayed, from one; a zero ends them. */
  #writeTexts({ form, texts: before }: KnownForm): void {
    const writer = this.#writer;
    const { texts } = this.#read;
    let last = -1;
    for (let number = 0; number < form.textCount; number++) {
      const text = texts[number] ?? "";
      if (text === (before[number] ?? "")) continue;
      writer.uint32(number - last);
      writer.string(text);
      last = number;
    }
    writer.uint32(0);
  }

  #writeForm(known: KnownForm): void {
    if (known.pack === this.#packs) {
      this.#writer.uint32(known.number);
      return;
    }
    known.pack = this.#packs;
    known.number = ++this.#formsInPack;
    known.data = emptyBytes;
    known.texts.fill("");
    this.#writer.uint32(0);
    this.#writer.bytes(known.encoded);
  }

  /** Leaves the result's texts behind. */
  #formOf(result: TxResult): KnownForm {
    const isOf = ({ form }: KnownForm): boolean => this.#read.read(result, form);
    if (this.#last !== undefined && isOf(this.#last)) return this.#last;
    this.#last = this.#known.find(isOf) ?? this.#learn(result);
    return this.#last;
  }

  #learn(result: TxResult): KnownForm {
    const form = formOf(result);
    const known = { form, encoded: encodeForm(form), pack: 0, number: 0 };
    this.#known.push({ ...known, data: emptyBytes, texts: [] });
    if (this.#known.length > formsMax) this.#known.shift();
    this.#read.read(result, form);
    return defined(this.#known.at(-1), "what was learned is known");
  }
}
