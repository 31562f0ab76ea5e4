import { readFileSync } from "node:fs";
import { ChainError, textFromFile } from "@pyralog/chain/base";

/** Reads a user-written text file, in any encoding that an editor may have used. */
export function readTextFile(path: string): string {
  const bytes = readFileSync(path);
  try {
    return textFromFile(bytes);
  } catch (cause) {
    if (!(cause instanceof ChainError)) throw cause;
    throw new ChainError({ code: cause.code, message: `${path}: ${cause.message}`, cause });
  }
}
