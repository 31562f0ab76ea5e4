import { isUtf8 } from "node:buffer";
import { JsonSpans, type Span } from "./json-spans.ts";

const backslash = 0x5c;
const shortBytesMax = 128;
/** After searches have passed this many fields of one record, its names go into a map. */
const searchedMax = 256;

/** The top-level fields of one record at a time. Of two with one name, the last counts. */
export class RecordFields {
  readonly #json = new JsonSpans();
  #bytes: Buffer = Buffer.alloc(0);
  #searched = 0;
  #byName: Map<unknown, number> | undefined;

  /** Whether the value is a JSON object. Its bytes must not change while fields are read. */
  read({ bytes, start, end }: Span & { readonly bytes: Uint8Array }): boolean {
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, end);
    // A view for `isUtf8` costs more than this loop over a short value.
    let bits = end - start > shortBytesMax ? 0x80 : 0;
    for (let at = start; at < end && bits < 0x80; at++) bits |= bytes[at] ?? 0;
    const isText = bits < 0x80 || isUtf8(bytes.subarray(start, end));
    const isObject = isText && this.#json.scan(this.#bytes, { start, end });
    if (!isObject) this.#json.length = 0;
    this.#searched = 0;
    this.#byName = undefined;
    return isObject;
  }

  /** The field's JSON text; undefined if the record lacks it. */
  get(name: string): string | undefined {
    const { spans } = this.#json;
    const at = this.#searched > searchedMax ? this.#names().get(name) : this.#search(name);
    return at === undefined ? at : this.#bytes.toString("utf8", spans[at + 2], spans[at + 3]);
  }

  #search(name: string): number | undefined {
    for (let at = this.#json.length - 4; at >= 0; at -= 4) {
      this.#searched++;
      if (this.#isNamed(at, name)) return at;
    }
    return undefined;
  }

  #names(): ReadonlyMap<unknown, number> {
    if (this.#byName !== undefined) return this.#byName;
    const { spans, length } = this.#json;
    this.#byName = new Map();
    for (let at = 0; at < length; at += 4) {
      this.#byName.set(JSON.parse(this.#bytes.toString("utf8", spans[at], spans[at + 1])), at);
    }
    return this.#byName;
  }

  #isNamed(field: number, name: string): boolean {
    const [start = 0, end = 0] = [this.#json.spans[field], this.#json.spans[field + 1]];
    for (let at = start + 1; at < end - 1; at++) {
      const byte = this.#bytes[at] ?? 0;
      if (byte === backslash || byte >= 0x80) {
        return JSON.parse(this.#bytes.toString("utf8", start, end)) === name;
      }
      if (byte !== name.charCodeAt(at - start - 1)) return false;
    }
    return end - start - 2 === name.length;
  }
}
