/** What is used of hpack.js, which brings no types. Its methods throw on invalid input. */
declare module "hpack.js" {
  export interface Decoder {
    push(bytes: Buffer): void;
    isEmpty(): boolean;
    decodeBit(): number;
    decodeInt(): number;
    decodeStr(): Buffer | number[];
  }
  export interface Encoder {
    encodeBit(bit: number): void;
    encodeBits(bits: number, count: number): void;
    encodeInt(value: number): void;
    encodeStr(bytes: Buffer, isHuffman: boolean): void;
    render(): Buffer[];
  }
  export interface Table {
    lookup(index: number): { readonly name: string; readonly value: string };
    /** Positive for a whole field, negative for its name alone, and zero for neither. */
    reverseLookup(name: string, value: string): number;
    add(...field: [name: string, value: string, nameBytes: number, valueBytes: number]): void;
    updateSize(bytes: number): void;
  }
  export const decoder: { create(): Decoder };
  export const encoder: { create(): Encoder };
  export const table: { create(options: { readonly maxSize: number }): Table };
  /** The bit count and code of each symbol. */
  export const huffman: { readonly encode: readonly (readonly [number, number])[] };
}
