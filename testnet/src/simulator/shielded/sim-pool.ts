/**
 * Users of a simulated shielded pool: they deposit, pay and withdraw, and some try double spends
 * through two nodes, or false proofs. Their notes must always sum to the pool's balance.
 */
import type { Prng } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import type { Crypto } from "@pyralog/chain/crypto";
import type { ProofChecker, Timers } from "@pyralog/node/ports";
import { signTx } from "@pyralog/sdk/client";
import { accountOf } from "../node-contents.ts";
import { simAccount, simChainId, simDenom, simGasPrice, type SimAccount } from "../sim-genesis.ts";
import type { SimNode } from "../sim-node.ts";
import { checkPool } from "./check-pool.ts";
import { NoteWallet, type Move } from "./note-wallet.ts";
import { readPool, readTransfers } from "./read-pool.ts";
import { StandInProofs } from "./stand-in.ts";

const gas = 3_000_000n;
const fee = gas * simGasPrice;
const gasOfDeposit = 10_000_000n;
const coin = 10n ** 18n;
/** How long a proof check takes, and the extra delay if its process dies. */
const checkMsMax = 300;
const deathMs = 2_000;
const deathEvery = 20;

export type PoolAction = "deposit" | "payment" | "withdrawal" | "double spend" | "forgery";

interface Sending {
  readonly action: PoolAction;
  readonly message: Any;
  readonly by: SimAccount;
}

export class SimPool {
  /** Transactions that nodes admitted, by intent. */
  readonly accepted = new Map<PoolAction, number>();
  readonly #proofs = new StandInProofs();
  readonly #prng: Prng;
  readonly #crypto: Crypto;
  readonly #sent: (tx: Uint8Array) => void;
  readonly #people: readonly { readonly account: SimAccount; readonly wallet: NoteWallet }[];
  #keys = 0;

  constructor(options: {
    /** The depositors; nothing else uses these accounts. */
    readonly accounts: readonly SimAccount[];
    readonly crypto: Crypto;
    readonly prng: Prng;
    readonly sent: (tx: Uint8Array) => void;
  }) {
    this.#prng = options.prng;
    this.#crypto = options.crypto;
    this.#sent = options.sent;
    const proofs = this.#proofs;
    this.#people = options.accounts.map((account, seed) => ({
      account,
      wallet: new NoteWallet({ proofs, chainId: simChainId, seed }),
    }));
  }

  /** Stands in for a node's verifier processes. */
  checker({ timers, prng }: { readonly timers: Timers; readonly prng: Prng }): ProofChecker {
    return {
      check: (claims) =>
        new Promise((resolve) => {
          const late = prng.chance(1, deathEvery) ? deathMs : 0;
          const verdicts = claims.map((claim) => this.#proofs.holds(claim));
          timers.after(1 + prng.below(checkMsMax) + late, () => resolve(verdicts));
        }),
    };
  }

  /** One user syncs with a running node and sends a transaction. */
  act(nodes: readonly SimNode[]): void {
    const running = nodes.filter(({ node }) => node !== undefined);
    const node = running[this.#prng.below(Math.max(1, running.length))];
    const person = this.#people[this.#prng.below(this.#people.length)];
    const application = node?.application;
    if (application === undefined || person === undefined) return;
    const { wallet, account } = person;
    wallet.see(readTransfers(application, wallet.seen));
    if (wallet.balance < 2n * fee) {
      const enters = BigInt(1 + this.#prng.below(9)) * coin;
      const message = wallet.deposit({ enters, sender: account });
      return this.#send({ action: "deposit", message, by: account }, node);
    }
    const sending = this.#spend(wallet);
    for (const [at, each] of sending.entries()) {
      this.#send(each, running[(running.length - at) % running.length] ?? node);
    }
  }

  #spend(wallet: NoteWallet): readonly Sending[] {
    const other = this.#people[this.#prng.below(this.#people.length)]?.wallet ?? wallet;
    const pays = { owner: other.owner, amount: 1n + BigInt(this.#prng.below(1_000_000)) };
    const payment = (action: PoolAction): Sending => {
      const by = this.#freshKey();
      return { action, by, message: wallet.transfer({ sender: by, fee, pays }) };
    };
    switch (this.#prng.below(5)) {
      case 0:
        return [payment("double spend"), payment("double spend")];
      case 1: {
        const by = this.#freshKey();
        const move = { sender: by, fee, leaves: 1n + pays.amount, receiver: this.#freshKey() };
        return [{ action: "withdrawal", by, message: wallet.transfer(move) }];
      }
      case 2:
        return [this.#forgery(wallet)];
      default:
        return [payment("payment")];
    }
  }

  /** A transfer whose outputs exceed its inputs by one coin. */
  #forgery(wallet: NoteWallet): Sending {
    const by = this.#freshKey();
    const move: Move = { sender: by, fee };
    const split = wallet.join(move, wallet.notes.slice(0, 2));
    const [change, nothing] = split.outputs;
    const outputs = [{ ...change, amount: change.amount + coin }, nothing] as const;
    return { action: "forgery", by, message: wallet.transferOf({ ...split, outputs }, move) };
  }

  #freshKey(): SimAccount {
    return simAccount(`once ${this.#keys++}`, this.#crypto);
  }

  #send({ action, message, by }: Sending, to: SimNode | undefined): void {
    const { node, application } = to ?? {};
    if (node === undefined || application === undefined) return;
    const isDeposit = action === "deposit";
    const known = isDeposit ? accountOf(application, by.address) : undefined;
    const gasLimit = isDeposit ? gasOfDeposit : gas;
    const draft = {
      messages: [message],
      memo: "",
      fee: [{ denom: simDenom, amount: gasLimit * simGasPrice }],
      gasLimit,
      sequence: known?.sequence ?? 0n,
      publicKey: by.publicKey,
    };
    const accountNumber = known?.accountNumber ?? 0n;
    const { secretKey } = by;
    const signer = { secretKey, chainId: simChainId, accountNumber, crypto: this.#crypto };
    const tx = signTx(draft, signer);
    this.#sent(tx);
    void node.mempool.submit(tx).then(({ outcome }) => {
      const isIn = outcome.kind === "ok" && outcome.value.code === 0;
      if (isIn) this.accepted.set(action, (this.accepted.get(action) ?? 0) + 1);
      return undefined;
    });
  }

  /** @throws Violation if the notes do not sum to the pool's balance. */
  check(nodes: readonly SimNode[]): void {
    const pools = nodes.flatMap(({ application }) =>
      application === undefined ? [] : [{ application, pool: readPool(application) }],
    );
    const latest = pools.toSorted((one, other) =>
      Number(other.pool.transfers - one.pool.transfers),
    )[0];
    if (latest === undefined) return;
    checkPool(
      latest.application,
      this.#people.map(({ wallet }) => wallet),
    );
  }
}
