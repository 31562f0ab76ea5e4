/** A chain in memory with a pool before it, whose checks the application answers at once. */
import {
  Mempool,
  type MempoolEffect,
  type MempoolInput,
  type MempoolLimits,
} from "@pyralog/chain/mempool";
import { createHeight, createTime } from "@pyralog/chain/types";
import { ContractChain } from "./contract-chain.ts";

const block = { txBytesMax: -1, gasMax: -1n };

export class PooledChain {
  readonly chain: ContractChain;
  readonly pool: Mempool;
  now = createTime(0n);

  private constructor(chain: ContractChain, limits: Partial<MempoolLimits>) {
    this.chain = chain;
    this.pool = new Mempool({ block, limits, height: createHeight(chain.chain.height) });
  }

  static async begin(limits: Partial<MempoolLimits> = {}): Promise<PooledChain> {
    return new PooledChain(await ContractChain.begin(), limits);
  }

  /** All effects, those of the checks' answers included. */
  step(input: MempoolInput): readonly MempoolEffect[] {
    const { application } = this.chain.chain;
    const effects = [...this.pool.step(input)];
    for (const effect of effects) {
      if (effect.kind !== "check") continue;
      const { height, mode: kind } = effect;
      const results = effect.txs.map(({ key, tx }) => ({
        key,
        response: application.checkTx({ tx, key, kind }),
      }));
      effects.push(...this.pool.step({ kind: "checked", height, results, now: this.now }));
    }
    return effects;
  }

  /** Why the client's transaction is refused; empty if it is not. */
  submit(tx: Uint8Array): string {
    const effects = this.step({ kind: "submitted", id: 1, tx, now: this.now });
    const [answer, ...more] = effects.filter((effect) => effect.kind === "answer");
    if (answer === undefined || more.length > 0) throw new Error("a submission has one answer");
    const { outcome } = answer;
    return outcome.kind === "ok" ? outcome.value.log : outcome.error.message;
  }

  /** Commits a block, after which the pool is checked again. Returns the result codes. */
  async commit(txs = this.waiting): Promise<readonly number[]> {
    const codes = (await this.chain.block(...txs)).map(({ code }) => code);
    const height = createHeight(this.chain.chain.height);
    this.step({ kind: "block-committed", height, txs, codes, block, now: this.now });
    return codes;
  }

  get waiting(): readonly Uint8Array[] {
    return this.pool.reap(1_000_000);
  }
}
