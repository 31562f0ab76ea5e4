import { ChainError } from "@pyralog/chain/base";
import { usage } from "#context";
import { readTextFile } from "./read-text-file.ts";

/** Reads a new key's password. @throws CommandError `USAGE` */
export function newPasswordFromFile(path: string): string {
  const password = firstLineOf(readFrom(path, readTextFile));
  if (password !== "") return password;
  throw usage(`the first line of the password file ${path} is empty; write the password there`);
}

export function firstLineOf(text: string): string {
  return text.split(/\r\n|\r|\n/)[0] ?? "";
}

export function readFrom<Content>(path: string, read: (path: string) => Content): Content {
  try {
    return read(path);
  } catch (error) {
    if (error instanceof ChainError) throw error;
    throw usage(`the password file ${path} cannot be read; check its path and its mode`);
  }
}
