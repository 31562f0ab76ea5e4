/** Saves the progress of opening a time lock. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { bigEndian, concatBytes, equalBytes, fromBigEndian } from "@pyralog/chain/base";
import { usage } from "@pyralog/sdk/context";
import { elementBytes } from "./group.ts";

interface Progress {
  readonly done: number;
  readonly value: bigint;
}

const bodyBytes = 8 + elementBytes;

export class ProgressFile {
  readonly #path: string;
  readonly #puzzle: Uint8Array;

  constructor(path: string, puzzle: Uint8Array) {
    this.#path = path;
    this.#puzzle = puzzle;
  }

  /** @throws CommandError `USAGE` rather than overwrite a file that may hold days of work */
  load(): Progress | undefined {
    if (!existsSync(this.#path)) return undefined;
    const bytes = readFileSync(this.#path);
    const body = bytes.subarray(0, bodyBytes);
    if (!equalBytes(bytes.subarray(bodyBytes), this.#checksumOf(body))) {
      throw usage(`${this.#path} is damaged or of another lock; remove it to begin again`);
    }
    return {
      done: Number(fromBigEndian(body.subarray(0, 8))),
      value: fromBigEndian(body.subarray(8)),
    };
  }

  save({ done, value }: Progress): void {
    const body = concatBytes([bigEndian(BigInt(done), 8), bigEndian(value, elementBytes)]);
    const draft = `${this.#path}.partial`;
    writeFileSync(draft, concatBytes([body, this.#checksumOf(body)]), { mode: 0o600, flush: true });
    renameSync(draft, this.#path);
  }

  remove(): void {
    rmSync(this.#path, { force: true });
  }

  #checksumOf(body: Uint8Array): Uint8Array {
    return createHash("sha256").update(this.#puzzle).update(body).digest();
  }
}
