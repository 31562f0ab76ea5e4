import { equalBytes } from "@pyralog/chain/base";
import { createRpc, fetchChain, type Chain, type Rpc } from "@pyralog/sdk/client";
import { isKeyName, Keystore, loadDevPassword } from "#keystore";
import { KeystoreError } from "@pyralog/sdk/keys";
import type { SecretPart } from "@pyralog/sdk/files";
import { addressFromText, hasAddressShape, isAddressLike } from "@pyralog/sdk/text";
import { Output } from "#render";
import {
  spelled,
  usage,
  type CallContext,
  type CallOptions,
  type Party,
  type Prover,
} from "@pyralog/sdk/context";
import { findLocalNetwork, isLocalWithoutChain, localEndpoints } from "./local-network.ts";
import { passwordsFromFile } from "./password-file.ts";
import { createPrompter, type Prompter } from "./prompter.ts";
import { loadSettings, resolveHome, type Settings } from "./settings.ts";

/** The options that every command takes, as commander names them. */
export interface GlobalOptions extends CallOptions {
  readonly node?: string;
  readonly home?: string;
  readonly from?: string;
  readonly json?: boolean;
  readonly yes?: boolean;
  readonly verify?: boolean;
  readonly trust?: string;
  readonly trustPeriod?: string;
  readonly witness?: readonly string[];
}

export type { Party };

const nodeDefault = "http://127.0.0.1:26657";
const prefixDefault = "pyr";
/** A latest block older than this suggests that the node or the chain has stalled. */
const headSecondsMax = 60;

export class Context implements CallContext {
  readonly options: GlobalOptions;
  readonly home: string;
  /** Holds scans of the shielded pool, and proving keys of earlier releases. Default: the home. */
  readonly cacheDirectory: string;
  readonly output: Output;
  readonly prompter: Prompter;
  readonly keystore: Keystore;
  readonly settings: Settings;
  #rpc: Rpc | undefined;
  readonly prover: Prover | undefined;
  #chain: Promise<Chain> | undefined;

  constructor(
    options: GlobalOptions,
    parts: {
      readonly output?: Output;
      readonly prompter?: Prompter;
      readonly rpc?: Rpc;
      readonly prover?: Prover | undefined;
      readonly cacheDirectory?: string | undefined;
    } = {},
  ) {
    this.options = options;
    this.home = resolveHome(options.home);
    this.cacheDirectory = parts.cacheDirectory ?? this.home;
    this.output = parts.output ?? new Output({ json: options.json === true });
    this.prompter = parts.prompter ?? createPrompter({ yes: options.yes === true });
    this.keystore = new Keystore(this.home);
    this.#rpc = parts.rpc;
    this.prover = parts.prover;
    this.settings = loadSettings(this.home);
  }

  /** `--node`, else the setting, else the local network of the home, else this machine. */
  get nodeUrl(): string {
    const local = findLocalNetwork(this.home)?.rpc;
    if ((this.options.node ?? this.settings.node) === undefined && isLocalWithoutChain(this.home)) {
      throw usage("the local network has no chain; start it with --mode network, or pass --node");
    }
    const url = this.options.node ?? this.settings.node ?? local ?? nodeDefault;
    if (URL.canParse(url) && /^https?:/.test(url)) return url;
    throw usage(`"${url}" is no URL of a node; write one such as ${nodeDefault}`);
  }

  get rpc(): Rpc {
    this.#rpc ??= createRpc(this.nodeUrl);
    return this.#rpc;
  }

  get localEndpoint(): string | undefined {
    return [...localEndpoints(this.home).values()][0];
  }

  /** Fetched once per command. */
  chain(): Promise<Chain> {
    this.#chain ??= fetchChain(this.rpc).then((chain) => {
      this.warnIfOld(chain);
      return chain;
    });
    return this.#chain;
  }

  /** The bech32 prefix, as far as it is known without asking a node. */
  get prefix(): string {
    return this.settings.prefix ?? findLocalNetwork(this.home)?.prefix ?? prefixDefault;
  }

  /** An address in bech32 and in hex, for output. */
  spelled(address: Uint8Array, prefix: string): { readonly address: string; readonly hex: string } {
    return spelled(address, prefix);
  }

  /** Resolves a key name or an address. */
  party(text: string, prefix: string): Party {
    // No key name is long enough to be an address.
    if (this.keystore.has(text) || (isKeyName(text) && !isAddressLike(text))) {
      return { address: this.keystore.show(text).address, name: text };
    }
    const address = addressFromText(text, prefix);
    return { address, name: undefined };
  }

  /** Resolves a key name or an address to a local key's name. @throws CommandError `USAGE` */
  keyName(text: string): string {
    if (!hasAddressShape(text)) return text;
    // The node may not have been asked yet, and the key is the same under every prefix.
    const prefix = /^(.+)1/.exec(text)?.[1]?.toLowerCase() ?? this.prefix;
    const address = addressFromText(text, /^0x/i.test(text) ? this.prefix : prefix);
    const names = this.keystore
      .list()
      .filter((key) => equalBytes(key.address, address))
      .map(({ name }) => name);
    const [only] = names;
    if (only !== undefined && names.length === 1) return only;
    throw usage(
      only === undefined
        ? `no key here has the address ${text}; \`pyralog keys list\` shows those that there are`
        : `several keys have the address ${text}; name one: ${names.join(", ")}`,
    );
  }

  /** The signer: `--from`, else the setting, else the only key. @throws CommandError `USAGE` */
  fromName(): string {
    const named = this.options.from ?? this.settings.from;
    if (named !== undefined) return this.keyName(named);
    const keys = this.keystore.list();
    const [only] = keys;
    if (only !== undefined && keys.length === 1) return only.name;
    const names = keys.map(({ name }) => name).join(", ");
    throw usage(
      only === undefined
        ? "there is no key yet; make one with `pyralog keys new NAME`"
        : `say which key: --from NAME, where NAME is one of ${names}`,
    );
  }

  /** Tries the password file, the public password of development keys, or a prompt. */
  async unlock(name: string): Promise<SecretPart> {
    return this.keystore.unlock(name, await this.passwords(name));
  }

  /** Candidate passwords, the likeliest first. */
  async passwords(name: string): Promise<readonly string[]> {
    const { passwordFile } = this.options;
    if (passwordFile !== undefined) return passwordsFromFile(passwordFile);
    const open = this.keystore.show(name).dev ? loadDevPassword(this.home) : undefined;
    return [open ?? (await this.prompter.secret(`Password of ${name}`))];
  }

  /** Warns that a stalled node may report outdated state. */
  warnIfOld({ height, time }: { readonly height: bigint; readonly time: string }): void {
    const seconds = Math.floor((Date.now() - Date.parse(time)) / 1000);
    if (height === 0n || seconds <= headSecondsMax) return;
    this.output.say(
      `warning: the latest block of ${this.rpc.url} (${height}) is ${seconds} s old by this ` +
        "machine's clock, so newer payments are missing; `pyralog status` shows how the node is",
    );
  }

  /** @throws KeystoreError `DEV_KEY_REFUSED` */
  assertUsable(name: string, chain: Pick<Chain, "chainId" | "dev">): void {
    if (!this.keystore.show(name).dev || chain.dev) return;
    throw new KeystoreError({
      code: "DEV_KEY_REFUSED",
      message:
        `${name} is a development key, whose secret lies open, and ${chain.chainId} is no ` +
        "development chain; make a key of your own with `pyralog keys new NAME`",
      facts: { name, chainId: chain.chainId },
    });
  }
}
