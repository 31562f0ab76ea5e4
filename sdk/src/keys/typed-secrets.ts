/**
 * Detects secrets typed in the wrong place. Under a third of the words in prose are BIP-39 words,
 * so eleven out of twelve indicate a mnemonic, perhaps with one typo. A secret key looks like a
 * hash, so the caller decides whether a hash is expected.
 */

const wordsTogether = 12;
const wordsKnownMin = 11;

const hexPattern = /(?<![0-9a-f])(?:0x)?([0-9a-f]{64})(?![0-9a-f])/gi;

/** In any language of BIP-39 and any letter case, with or without accents and punctuation. */
export async function holdsPhrase(text: string): Promise<boolean> {
  const words = wordsOf(text);
  if (words.length < wordsKnownMin) return false;
  const lists = await loadWordLists();
  return lists.some((list) => isPhraseIn(words, new Set(list.flatMap(wordsOf))));
}

/** All runs of 64 hexadecimal digits: secret keys, or hashes. */
export function keyLikeTextsIn(text: string): readonly string[] {
  return Array.from(text.matchAll(hexPattern), ([, digits = ""]) => digits);
}

function wordsOf(text: string): readonly string[] {
  const plain = text.normalize("NFKD").replaceAll(/\p{M}/gu, "").toLowerCase();
  return plain.match(/\p{L}+/gu) ?? [];
}

function isPhraseIn(words: readonly string[], list: ReadonlySet<string>): boolean {
  let known = 0;
  return words.some((word, index) => {
    if (list.has(word)) known++;
    const left = words[index - wordsTogether];
    if (left !== undefined && list.has(left)) known--;
    return known >= wordsKnownMin;
  });
}

/** Loaded only for texts with enough words, since loading takes longer than most commands. */
async function loadWordLists(): Promise<readonly (readonly string[])[]> {
  const modules = await Promise.all([
    import("@scure/bip39/wordlists/english.js"),
    import("@scure/bip39/wordlists/czech.js"),
    import("@scure/bip39/wordlists/french.js"),
    import("@scure/bip39/wordlists/italian.js"),
    import("@scure/bip39/wordlists/japanese.js"),
    import("@scure/bip39/wordlists/korean.js"),
    import("@scure/bip39/wordlists/portuguese.js"),
    import("@scure/bip39/wordlists/simplified-chinese.js"),
    import("@scure/bip39/wordlists/spanish.js"),
    import("@scure/bip39/wordlists/traditional-chinese.js"),
  ]);
  return modules.map(({ wordlist }) => wordlist);
}
