import { readFileSync } from "node:fs";
import { ChainError } from "@pyralog/chain/base";
import { firstLineOf, newPasswordFromFile, readFrom, readTextFile } from "@pyralog/sdk/files";

/**
 * Candidate passwords for an existing key, one per way of decoding the file. Release 0.1.0 read
 * every file as UTF-8 and kept a byte-order mark as part of the password.
 */
export function passwordsFromFile(path: string): readonly string[] {
  const bytes = readFrom(path, (file) => readFileSync(file));
  const [before = ""] = bytes.toString("utf8").split(/\r?\n/);
  const password = isText(path)
    ? newPasswordFromFile(path)
    : firstLineOf(new TextDecoder("windows-1252").decode(bytes));
  return [password, password.trimEnd(), before];
}

function isText(path: string): boolean {
  try {
    readTextFile(path);
    return true;
  } catch (error) {
    if (error instanceof ChainError && error.code === "TEXT_ENCODING_UNKNOWN") return false;
    throw error;
  }
}
