/** A wallet in a temporary home, talking to a fake chain, with a person who answers as told. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { hexFromBytes } from "@pyralog/chain/base";
import {
  carryOutWith,
  Context,
  type ExitCode,
  type GlobalOptions,
  type Prompter,
} from "@pyralog/wallet-cli/commands";
import { CommandError, type Prover } from "@pyralog/sdk/context";
import type { Rpc } from "@pyralog/sdk/client";
import { accountFromPhrase, createPhrase, loadCrypto } from "@pyralog/sdk/keys";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { Output } from "@pyralog/wallet-cli/render";
import { FakeChain } from "../../../sdk/test/client/a-chain.ts";

export const password = "correct horse";

interface Outcome {
  readonly exit: ExitCode;
  readonly out: string;
  readonly error: string;
  /** What was asked of the person. */
  readonly questions: readonly string[];
}

export interface Wallet {
  readonly home: string;
  readonly chain: FakeChain;
  /** The RPC that its commands use: the fake chain, unless a test sets another. */
  rpc: Rpc;
  /** Who proves its private transfers. */
  prover?: Prover;
  readonly passwordFile: string;
  run(
    command: (context: Context) => Promise<void> | void,
    options?: GlobalOptions & { readonly answers?: readonly (string | boolean)[] },
  ): Promise<Outcome>;
  /** Adds a key with a phrase of its own; gives its bech32 address. */
  addKey(name: string, options?: { readonly dev?: boolean }): Promise<string>;
  /** The same for tests that open keys often: the password is derived in no time. */
  addQuickKey(
    name: string,
    key?: Record<"secretKey" | "publicKey" | "address", Uint8Array>,
  ): Promise<string>;
  remove(): void;
}

/** Tables are read on 80 columns. */
export function assertFits(text: string): void {
  for (const line of text.split("\n")) assert.ok(line.length <= 80, line);
}

export function aWallet(): Wallet {
  const home = mkdtempSync(join(tmpdir(), "pyralog-wallet-"));
  const chain = new FakeChain();
  const passwordFile = join(home, "password");
  writeFileSync(passwordFile, `${password}\n`, { mode: 0o600 });
  const wallet: Wallet = {
    home,
    chain,
    rpc: chain,
    passwordFile,
    async run(command, options = {}) {
      const { answers = [], ...given } = options;
      const out: string[] = [];
      const errors = new PassThrough().setEncoding("utf8");
      const questions: string[] = [];
      const output = new Output({
        json: given.json === true,
        streams: { out: { write: (text: string) => out.push(text) }, error: errors },
      });
      const prompter = aPerson({ answers, questions, yes: given.yes === true });
      const exit = await carryOutWith(
        () =>
          new Context(
            { home, ...given },
            { output, prompter, rpc: wallet.rpc, prover: wallet.prover },
          ),
        { output, command },
      );
      const error: unknown = errors.read();
      return { exit, out: out.join(""), error: typeof error === "string" ? error : "", questions };
    },
    async addKey(name, { dev = false } = {}) {
      const phrase = { words: createPhrase(12), index: 0 };
      const { secretKey, publicKey, address } = await accountFromPhrase(phrase, await loadCrypto());
      const { keystore } = new Context({ home });
      await keystore.add(
        [{ name, address, publicKey, dev, secret: { secretKey, phrase } }],
        password,
      );
      return bech32FromAddress(address, "pyr");
    },
    async addQuickKey(name, key) {
      const { secretKey, publicKey, address } =
        key ?? (await accountFromPhrase({ words: createPhrase(12), index: 0 }, await loadCrypto()));
      const { encryptKeystoreJson } = await import("ethers");
      const [hex, privateKey] = [address, secretKey].map((bytes) => `0x${hexFromBytes(bytes)}`);
      const account = { address: hex ?? "", privateKey: privateKey ?? "" };
      const text = await encryptKeystoreJson(account, password, { scrypt: { N: 2, r: 8, p: 1 } });
      const own = { publicKey: hexFromBytes(publicKey), dev: false };
      mkdirSync(join(home, "keystore"), { recursive: true });
      const file = JSON.stringify({ ...JSON.parse(text), "x-pyralog": own });
      writeFileSync(join(home, "keystore", `${name}.json`), file, { mode: 0o600 });
      return bech32FromAddress(address, "pyr");
    },
    remove: () => rmSync(home, { recursive: true, force: true }),
  };
  return wallet;
}

function aPerson(parts: {
  readonly answers: readonly (string | boolean)[];
  readonly questions: string[];
  readonly yes: boolean;
}): Prompter {
  const answers = [...parts.answers];
  return {
    async confirm(question) {
      await Promise.resolve();
      if (parts.yes) return;
      parts.questions.push(question);
      if (answers.shift() === true) return;
      throw new CommandError({ code: "REFUSED_BY_USER", message: "you said no" });
    },
    async secret(question) {
      await Promise.resolve();
      parts.questions.push(question);
      const answer = answers.shift();
      if (typeof answer === "string") return answer;
      throw new CommandError({ code: "CANNOT_ASK", message: `no answer to ${question}` });
    },
    close: () => undefined,
  };
}
