/** A command's output. With `--json`, stdout carries one object, and messages go to stderr. */
import { plain, withoutControls, type Result } from "@pyralog/sdk/text";

export interface Streams {
  readonly out: { write(text: string): unknown };
  readonly error: { write(text: string): unknown };
}

export class Output {
  readonly json: boolean;
  readonly #streams: Streams;
  #answered = false;

  constructor(options: { readonly json: boolean; readonly streams?: Streams }) {
    this.json = options.json;
    this.#streams = options.streams ?? { out: process.stdout, error: process.stderr };
  }

  /** Writes progress, previews and warnings to standard error. */
  say(text: string): void {
    this.#streams.error.write(`${harmless(text)}\n`);
  }

  /** Prints the command's result; later calls are ignored. */
  answer(result: Result): void {
    if (this.#answered) return;
    this.#answered = true;
    this.tell(result);
  }

  /** Prints one item of a streaming result. */
  tell(result: Result): void {
    const text = this.json ? JSON.stringify(result.json) : harmless(result.text);
    if (text !== "") this.#streams.out.write(`${text}\n`);
  }

  /** Prints raw data, with control characters replaced only on a terminal. */
  data(text: string): void {
    const { out } = this.#streams;
    out.write("isTTY" in out && out.isTTY === true ? harmless(text) : text);
  }

  /** Reports an error. With `--json` it is the result, unless one was printed already. */
  fail(failure: { readonly code: string; readonly message: string }): void {
    this.say(`pyralog: ${plain(failure.message)}`);
    if (this.json) this.answer({ json: { error: { ...failure } }, text: "" });
  }
}

/** Removes control characters, so that text from a node cannot overwrite earlier output. */
function harmless(text: string): string {
  return text.split(/\r?\n/).map(withoutControls).join("\n");
}
