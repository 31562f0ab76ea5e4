/** The table keys of one log, as Latin-1 strings. All begin with its home. */
import { bytesFromLatin1 } from "@pyralog/chain/base";
import { sha256Text } from "@pyralog/chain/crypto";
import { endless, historyLetter, type KeyRange } from "#cluster/mvcc";

/** The hash, with the letter before it. */
export const homeLength = 9;

/** Of a longer key, the index has this much and a hash. */
const indexedKeyBytes = 1024;
const numberLength = 7;
const word = 0x1_0000_0000;

export function homeFrom(seed: string): string {
  return historyLetter + sha256Text(bytesFromLatin1(seed)).slice(0, homeLength - 1);
}

export function blockName(home: string, block: number): string {
  return `${home}b${numberName(block)}`;
}

export function openingName(home: string, index: number): string {
  return `${home}o${numberName(index)}`;
}

export function nodeName(home: string, node: { level: number; index: number }): string {
  return `${home}n${String.fromCharCode(node.level)}${numberName(node.index)}`;
}

/** The key index sorts by key, and then newest first. */
export function indexName(
  home: string,
  entry: { readonly key: string; readonly revision: number; readonly index: number },
): string {
  return folderOf(home, entry.key) + newestFirst(entry.revision) + newestFirst(entry.index);
}

export function indexOfName(name: string): number {
  let reversed = 0;
  for (let at = name.length - numberLength; at < name.length; at++) {
    reversed = 256 * reversed + name.charCodeAt(at);
  }
  return Number.MAX_SAFE_INTEGER - reversed;
}

/** A key's names in the index, from a revision back. */
export function namesOfKey(
  home: string,
  { key, revision = Number.MAX_SAFE_INTEGER }: { key: string; revision?: number | undefined },
): KeyRange {
  const folder = folderOf(home, key);
  return { from: folder + newestFirst(revision), to: `${folder}\xFF` };
}

/** Also covers the keys that share their indexed part with a bound. */
export function namesOfRange(home: string, { from, to }: KeyRange): KeyRange {
  const first = `${home}k${escaped(from)}`;
  if (to === endless) return { from: first, to: `${home}l` };
  return {
    from: first,
    to: `${home}k${escaped(to)}${to.length > indexedKeyBytes ? "\0\x02" : ""}`,
  };
}

function folderOf(home: string, key: string): string {
  const end = key.length > indexedKeyBytes ? `\0\x01${sha256Text(bytesFromLatin1(key))}` : "\0\0";
  return `${home}k${escaped(key)}${end}`;
}

function escaped(key: string): string {
  const indexed = key.length > indexedKeyBytes ? key.slice(0, indexedKeyBytes) : key;
  return indexed.includes("\0") ? indexed.replaceAll("\0", "\0\xFF") : indexed;
}

function newestFirst(number: number): string {
  return numberName(Number.MAX_SAFE_INTEGER - number);
}

function numberName(number: number): string {
  const low = number % word;
  const high = (number - low) / word;
  return String.fromCharCode(
    high >>> 16,
    (high >>> 8) & 0xff,
    high & 0xff,
    low >>> 24,
    (low >>> 16) & 0xff,
    (low >>> 8) & 0xff,
    low & 0xff,
  );
}
