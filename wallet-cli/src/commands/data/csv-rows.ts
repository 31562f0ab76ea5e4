/**
 * Splits CSV (RFC 4180) into rows. It searches strings natively, where csv-parse, which the tests
 * compare it with, visits every byte and costs several times what storing a record does.
 */
import { usage } from "@pyralog/sdk/context";
import { lineLengthMax } from "./file-record.ts";

const misquoted =
  'a quote is misplaced or left open; quote the whole cell, and write "" for a quote in it';

export class CsvRows {
  readonly #name: string;
  readonly #separator: string;
  /** If the header has a space after its separator, such a space is part of the separator. */
  readonly #isSpaced: boolean;
  readonly #unquoted: RegExp;
  /** The text from the start of the first incomplete row, and that row's line. */
  #text = "";
  #line = 1;

  /** `start` is the beginning of the text, whose header shows the separator. */
  constructor({ name, start }: { readonly name: string; readonly start: string }) {
    const [, separator = ",", space = ""] = /([,;\t|])( ?)/.exec(start) ?? [];
    this.#name = name;
    this.#separator = separator;
    this.#isSpaced = space !== "";
    this.#unquoted = new RegExp(`[^${separator}"\\r\\n]*`, "y");
  }

  /** Visits each row that the piece completes. @throws CommandError `USAGE` naming the line */
  push(piece: string, visit: (cells: readonly string[], line: number) => void): void {
    // Joined, because indexing a concatenated string is slower.
    const text = [this.#text, piece].join("");
    let start = 0;
    for (let row; (row = this.#rowAt(text, start)) !== undefined; start = row.end) {
      visit(row.cells, this.#line);
      this.#line += row.lines;
    }
    this.#text = text.slice(start);
    if (this.#text.length > lineLengthMax) {
      this.#refuse("the row is longer than any record; is a quote left open?");
    }
  }

  /** Call this after a final line break. @throws CommandError `USAGE` naming the line */
  end(): void {
    if (this.#text !== "") this.#refuse(misquoted);
  }

  /** Returns undefined if the text ends before the row does. */
  #rowAt(
    text: string,
    start: number,
  ): { readonly cells: string[]; readonly lines: number; readonly end: number } | undefined {
    const cells: string[] = [];
    let lines = 1;
    for (let at = start; at < text.length;) {
      const isQuoted = text[at] === '"';
      const end = isQuoted ? quotedEnd(text, at) : this.#unquotedEnd(text, at);
      if (end === text.length) return undefined;
      if (isQuoted) {
        const cell = text.slice(at + 1, end - 1);
        cells.push(cell.replaceAll('""', '"'));
        lines += lineBreaksIn(cell);
      } else cells.push(text.slice(at, end));
      const next = text[end];
      at = end + 1;
      if (next === "\n") return { cells, lines, end: at };
      if (next === "\r") {
        // A carriage return at the end may be the first half of a line break.
        return at < text.length ? { cells, lines, end: at + Number(text[at] === "\n") } : undefined;
      }
      if (next !== this.#separator) this.#refuse(misquoted);
      if (this.#isSpaced && text[at] === " ") at++;
    }
    return undefined;
  }

  #unquotedEnd(text: string, start: number): number {
    this.#unquoted.lastIndex = start;
    this.#unquoted.test(text);
    return this.#unquoted.lastIndex;
  }

  #refuse(problem: string): never {
    throw usage(`${this.#name}, line ${this.#line}: ${problem}`);
  }
}

/** The position after the closing quote, or the end of the text if there is none. */
function quotedEnd(text: string, start: number): number {
  let quote = text.indexOf('"', start + 1);
  while (quote >= 0 && text[quote + 1] === '"') quote = text.indexOf('"', quote + 2);
  return quote < 0 ? text.length : quote + 1;
}

function lineBreaksIn(cell: string): number {
  return cell.includes("\n") || cell.includes("\r") ? cell.split(/\r\n|\n|\r/).length - 1 : 0;
}
