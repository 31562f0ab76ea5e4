/**
 * Prompts on a terminal. Without one, secrets are read from standard input, one per line, and
 * confirmations need `--yes`. Secrets are never command-line arguments.
 */
import { createInterface, type Interface } from "node:readline";
import { Transform, type TransformCallback } from "node:stream";
import { encodingOf } from "@pyralog/chain/base";
import { CommandError } from "@pyralog/sdk/context";

export interface Prompter {
  /** @throws CommandError `REFUSED_BY_USER`, or `CANNOT_ASK` without a terminal. */
  confirm(question: string): Promise<void>;
  /** @throws CommandError `CANNOT_ASK`, `REFUSED_BY_USER` */
  secret(question: string): Promise<string>;
  /** Releases the input, so that the process can exit. */
  close(): void;
}

export interface PrompterOptions {
  readonly yes: boolean;
  readonly input?: NodeJS.ReadStream;
}

export function createPrompter(options: PrompterOptions): Prompter {
  const input = options.input ?? process.stdin;
  return input.isTTY ? terminalPrompter(options.yes) : new LinePrompter(options.yes, input);
}

function terminalPrompter(yes: boolean): Prompter {
  return {
    async confirm(question) {
      if (yes) return;
      const { confirm } = await import("@clack/prompts");
      const answer = await confirm({
        message: question,
        initialValue: false,
        output: process.stderr,
      });
      if (answer !== true) throw refusal();
    },
    async secret(question) {
      const { isCancel, password } = await import("@clack/prompts");
      const answer = await password({ message: question, output: process.stderr });
      if (isCancel(answer)) throw refusal();
      return answer;
    },
    close() {
      process.stdin.unref();
    },
  };
}

class LinePrompter implements Prompter {
  readonly #yes: boolean;
  readonly #input: NodeJS.ReadableStream;
  readonly #decoded = decoding();
  #lines: AsyncIterator<string> | undefined;
  #reader: Interface | undefined;

  constructor(...[yes, input]: readonly [boolean, NodeJS.ReadableStream]) {
    this.#yes = yes;
    this.#input = input;
  }

  confirm(question: string): Promise<void> {
    if (this.#yes) return Promise.resolve();
    return Promise.reject(
      new CommandError({
        code: "CANNOT_ASK",
        message: `nobody can answer "${question}" here; add --yes to answer it beforehand`,
      }),
    );
  }

  async secret(question: string): Promise<string> {
    this.#reader ??= createInterface({ input: this.#input.pipe(this.#decoded) });
    this.#lines ??= this.#reader[Symbol.asyncIterator]();
    const line = await this.#lines.next();
    if (line.done === true) {
      throw new CommandError({
        code: "CANNOT_ASK",
        message: `"${question}" got no answer; pipe it in, or name a file with --password-file`,
      });
    }
    return line.value;
  }

  close(): void {
    if (this.#reader === undefined) return;
    this.#reader.close();
    this.#input.unpipe(this.#decoded);
    this.#input.pause();
  }
}

/** Decodes bytes to text, detecting the encoding from the first bytes. */
function decoding(): Transform {
  let decode: ReturnType<typeof decoderFor> | undefined;
  return new Transform({
    encoding: "utf8",
    transform(...[chunk, , done]: [Uint8Array, string, TransformCallback]) {
      decode ??= decoderFor(chunk);
      done(null, decode(chunk));
    },
  });
}

function decoderFor(first: Uint8Array): (chunk: Uint8Array) => string {
  const decoder = new TextDecoder(encodingOf(first));
  return (chunk) => decoder.decode(chunk, { stream: true });
}

function refusal(): CommandError {
  return new CommandError({ code: "REFUSED_BY_USER", message: "nothing was done: you said no" });
}
