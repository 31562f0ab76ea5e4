/** A client that sends payments between funded accounts, some invalid, to random nodes. */
import type { Prng } from "@pyralog/chain/base";
import type { Crypto } from "@pyralog/chain/crypto";
import type { Node } from "@pyralog/node/validator/drivers";
import { sendMessage, signTx } from "@pyralog/sdk/client";
import { accountOf } from "./node-contents.ts";
import { simChainId, simDenom, simGasPrice, type SimAccount } from "./sim-genesis.ts";
import type { SimNode } from "./sim-node.ts";
import type { SimStakes } from "./sim-stakes.ts";

const gasOfSend = 200_000n;
const gasOfStake = 1_000_000n;
const pastMax = 64;
/** One transaction in this many is accompanied by a resent old one. */
const againEvery = 4;

export class SimLoad {
  readonly #accounts: readonly SimAccount[];
  readonly #crypto: Crypto;
  readonly #prng: Prng;
  readonly #sent: (tx: Uint8Array) => void;
  readonly #stakes: SimStakes | undefined;
  readonly #sequences = new Map<string, bigint>();
  /** Recently sent transactions, the latest last. */
  readonly #past: Uint8Array[] = [];
  #accepted = 0;
  #refused = 0;

  constructor(options: {
    readonly accounts: readonly SimAccount[];
    readonly crypto: Crypto;
    readonly prng: Prng;
    readonly sent: (tx: Uint8Array) => void;
    readonly stakes?: SimStakes | undefined;
  }) {
    this.#accounts = options.accounts;
    this.#crypto = options.crypto;
    this.#prng = options.prng;
    this.#sent = options.sent;
    this.#stakes = options.stakes;
  }

  get counts(): { readonly accepted: number; readonly refused: number } {
    return { accepted: this.#accepted, refused: this.#refused };
  }

  /** Sends one transaction to a running node, and corrects the next sequence from the result. */
  send(nodes: readonly SimNode[]): void {
    const running = nodes.filter(({ node }) => node !== undefined);
    const sender = running[this.#prng.below(Math.max(1, running.length))];
    const node = sender?.node;
    const application = sender?.application;
    const from = this.#accounts[this.#prng.below(this.#accounts.length)];
    const to = this.#accounts[this.#prng.below(this.#accounts.length)];
    if (application === undefined || node === undefined) return;
    if (from === undefined || to === undefined) return;
    const sequence = this.#sequences.get(from.address) ?? 0n;
    const { accountNumber } = accountOf(application, from.address);
    const tx = this.#tx(from, { to: to.address, sequence, accountNumber });
    this.#sent(tx);
    this.#sendAgain(node);
    this.#past.push(tx);
    if (this.#past.length > pastMax) this.#past.shift();
    void node.mempool.submit(tx).then(({ outcome }) => {
      const accepted = outcome.kind === "ok" && outcome.value.code === 0;
      if (accepted) this.#accepted++;
      else this.#refused++;
      const expected = outcome.kind === "ok" ? expectedSequence(outcome.value.log) : undefined;
      this.#sequences.set(from.address, expected ?? (accepted ? sequence + 1n : sequence));
      return undefined;
    });
  }

  /** K1: a client that got no response retries at another node, arbitrarily late. */
  #sendAgain({ mempool }: Node): void {
    const tx = this.#past[this.#prng.below(againEvery * Math.max(1, this.#past.length))];
    if (tx !== undefined) void mempool.submit(tx);
  }

  #tx(
    from: SimAccount,
    send: { readonly to: string; readonly sequence: bigint; readonly accountNumber: bigint },
  ): Uint8Array {
    const { to, sequence, accountNumber } = send;
    const { publicKey, secretKey, address } = from;
    const amount = [{ denom: simDenom, amount: BigInt(1 + this.#prng.below(1_000_000)) }];
    const staking = this.#stakes?.message(address);
    const messages = [staking ?? sendMessage({ from: address, to, amount })];
    const gasLimit = staking === undefined ? gasOfSend : gasOfStake;
    const fee = [{ denom: simDenom, amount: gasLimit * simGasPrice }];
    const draft = { messages, memo: "", fee, gasLimit, sequence, publicKey };
    return signTx(draft, { secretKey, chainId: simChainId, accountNumber, crypto: this.#crypto });
  }
}

/** `account sequence mismatch, expected 5, got 4` → 5 */
function expectedSequence(log: string): bigint | undefined {
  const found = /expected (\d+), got/.exec(log)?.[1];
  return found === undefined ? undefined : BigInt(found);
}
