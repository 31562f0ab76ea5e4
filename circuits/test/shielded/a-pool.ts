/** A chain with a pool, two wallets, and a fake proof checker. */
import type { Any } from "@pyralog/chain/codec";
import { finish } from "@pyralog/chain/base";
import type { TxResult } from "@pyralog/chain/types";
import { shieldedWires } from "#notes";
import {
  alice,
  aPerson,
  Chain,
  chainId,
  coins,
  signedTx,
  type ChainOptions,
  type Person,
  type TxParts,
} from "@pyralog/testnet/kit";
import { NoteWallet, StandInProofs } from "@pyralog/testnet/simulator";

export const gas = 3_000_000n;
const gasPrice = 10n ** 9n;
export const fee = gas * gasPrice;

const { queryWires } = shieldedWires;

export class PooledChain {
  readonly proofs: StandInProofs;
  readonly chain: Chain;
  readonly wallets: readonly [NoteWallet, NoteWallet];

  constructor(options: ChainOptions | Chain = {}, proofs = new StandInProofs()) {
    this.proofs = proofs;
    this.chain = options instanceof Chain ? options : new Chain(options);
    this.wallets = [this.aWallet(1), this.aWallet(2)];
  }

  aWallet(seed: number): NoteWallet {
    return new NoteWallet({ proofs: this.proofs, chainId, seed });
  }

  prove(...txs: readonly Uint8Array[]): void {
    for (const tx of txs) {
      const { owed = [] } = this.chain.check(tx, "trial");
      const { application } = this.chain;
      application.settle(
        owed.map((proof) => ({ id: proof.id, isValid: this.proofs.holds(proof) })),
      );
    }
  }

  /** Commits a block of these transactions and syncs the wallets. */
  block(...txs: readonly Uint8Array[]): readonly TxResult[] {
    this.prove(...txs);
    const results = this.chain.block(...txs);
    this.sync();
    return results;
  }

  sync(...wallets: readonly NoteWallet[]): void {
    for (const wallet of [...this.wallets, ...wallets]) wallet.see(this.transfers(wallet.seen));
  }

  transfers(from = 0n, limit = 1000): readonly shieldedWires.StoredTransfer[] {
    const data = queryWires.Transfers.request.encode({ from, limit });
    const value = this.chain.value("/pyralog.shielded.v1.Query/Transfers", data);
    return queryWires.Transfers.response.decode(value).transfers;
  }

  pool(): shieldedWires.Pool {
    return queryWires.Pool.response.decode(this.chain.value("/pyralog.shielded.v1.Query/Pool"));
  }

  /** Signs a deposit with the sender's next sequence. */
  deposited(message: Any, from: Person = alice): Uint8Array {
    const sequence = this.chain.height === 0n ? 0n : this.chain.account(from).sequence;
    const more = { gas: 10_000_000n };
    return this.chain.tx({ messages: [message], signers: [from], sequences: [sequence], ...more });
  }

  deposit(amount: bigint): TxResult | undefined {
    const [wallet] = this.wallets;
    return this.block(this.deposited(wallet.deposit({ enters: amount, sender: alice })))[0];
  }
}

/** A transaction by a key that is used once. */
export function once(message: Any, parts: Partial<TxParts> = {}): Uint8Array {
  const [signer = nobody] = parts.signers ?? [];
  const offer = { gas, fee: coins(fee) };
  return signedTx({ messages: [message], signers: [signer], ...offer, ...parts }, () => 0n);
}

export const nobody = aPerson("made for one payment", "ethsecp256k1");
export const other = aPerson("made for another payment", "ethsecp256k1");

/** Executes a proposal without deciding it. */
export function isAccepted({ chain }: PooledChain, txs: readonly Uint8Array[]): boolean {
  const request = { ...chain.blockRequest(txs), proposedLastCommit: { round: 0, votes: [] } };
  return finish(chain.application.processProposal(request));
}
