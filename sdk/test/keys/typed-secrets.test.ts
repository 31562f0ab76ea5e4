import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { entropyToMnemonic } from "@scure/bip39";
import { createPrng } from "@pyralog/chain/base";
import { holdsPhrase, keyLikeTextsIn } from "#keys";

const prng = createPrng(1);

const lists = new URL("../../../node_modules/@scure/bip39/wordlists/", import.meta.url);

/** A phrase in each of BIP-39's languages. */
async function phrases(): Promise<readonly string[]> {
  const files = readdirSync(lists).filter((file) => file.endsWith(".js"));
  assert.equal(files.length, 10);
  return Promise.all(
    files.map(async (file) => {
      const module: { readonly wordlist: string[] } = await import(new URL(file, lists).href);
      return entropyToMnemonic(prng.bytes(16), module.wordlist);
    }),
  );
}

describe("holdsPhrase", () => {
  it("finds a mnemonic in any language, whatever its letter case, accents and spaces", async () => {
    for (const words of await phrases()) {
      const bare = words.normalize("NFD").replaceAll(/\p{M}/gu, "");
      const numbered = words.split(/\s+/).map((word, index) => `${index + 1}. ${word}`);
      for (const text of [
        words,
        words.toUpperCase(),
        words.replaceAll(/\s/g, "\r\n  "),
        bare,
        numbered.join(", "),
        `please restore: ${words} thanks`,
      ]) {
        assert.equal(await holdsPhrase(text), true, text);
      }
    }
  });

  it("finds a mnemonic with one word mistyped or left out", async () => {
    const words = entropyToMnemonic(
      prng.bytes(16),
      (await import("@scure/bip39/wordlists/english.js")).wordlist,
    );
    for (const [index, word] of words.split(" ").entries()) {
      const others = words.split(" ").filter((_, place) => place !== index);
      assert.equal(await holdsPhrase(others.join(" ")), true, `without ${word}`);
      assert.equal(await holdsPhrase(others.toSpliced(index, 0, "qwertz").join(" ")), true);
    }
  });

  it("leaves prose alone, in long texts too", async () => {
    const root = new URL("../../../", import.meta.url);
    for (const file of ["README.md", "LICENSE", "docs/internals/consensus.md"]) {
      assert.equal(await holdsPhrase(readFileSync(new URL(file, root), "utf8")), false, file);
    }
    for (const memo of [
      "Rent for the office in April, and thank you for the kind help with the garden gate!",
      "Merci pour le repas de samedi soir, et à bientôt chez nous avec toute la famille.",
      "Gracias por la cena del sábado, nos vemos pronto en casa con toda la familia.",
      "感谢你上周末的晚餐，我们很快会在家里再见面，带上全家人一起来吧。",
      "先週の夕食をありがとうございました。また近いうちに家族みんなで会いましょう。",
    ]) {
      assert.equal(await holdsPhrase(memo), false, memo);
    }
  });
});

describe("keyLikeTextsIn", () => {
  it("finds 64 hexadecimal digits, and neither fewer nor more", () => {
    const digits = "0aB4".repeat(16);
    assert.deepEqual(keyLikeTextsIn(`my key: 0x${digits}.`), [digits]);
    assert.deepEqual(keyLikeTextsIn(`${digits}\n${digits}`), [digits, digits]);
    for (const text of [digits.slice(1), `${digits}0`, `0x${"ab".repeat(20)}`]) {
      assert.deepEqual(keyLikeTextsIn(text), []);
    }
  });
});
