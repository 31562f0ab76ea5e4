/**
 * The package `@ethereumjs/vm` over the chain's state. One machine runs one transaction at a time;
 * making one costs more than most transactions, so it is kept and given new ground to stand on.
 */
import { createBlock, type Block, type HeaderData } from "@ethereumjs/block";
import type { Common } from "@ethereumjs/common";
import { createEVM, paramsEVM, type EVM, type EVMMockBlockchainInterface } from "@ethereumjs/evm";
import type { TypedTransaction } from "@ethereumjs/tx";
import { createVM, runTx, type RunTxResult, type VM } from "@ethereumjs/vm";
import { defined, type Work } from "@pyralog/chain/base";
import { ContractState, type ContractGround } from "./contract-state.ts";
import { NativeCalls } from "./native-calls.ts";
import type { NativeContract } from "./native-contract.ts";
import { pricedPrecompiles } from "./precompiles.ts";
import { dearerSteps } from "./prices.ts";
import { RunAhead } from "./run-ahead.ts";
import { Turns } from "./turns.ts";

export interface MachineRun {
  readonly transaction: TypedTransaction;
  readonly header: HeaderData;
  readonly ground: ContractGround;
  /** Changes the EVM for one call or estimate, and returns the function that undoes it. */
  readonly adapt?: ((evm: EVM) => () => void) | undefined;
}

/** The EVM asks it for the hashes of earlier blocks, and for nothing else. */
class Blocks implements EVMMockBlockchainInterface {
  readonly #state: ContractState;

  constructor(state: ContractState) {
    this.#state = state;
  }

  async getBlock(number: number): Promise<{ hash: () => Uint8Array }> {
    const hash = await this.#state.blockHash(number);
    return { hash: () => hash };
  }

  putBlock(): Promise<void> {
    return Promise.resolve();
  }

  shallowCopy(): this {
    return this;
  }
}

export class Machine {
  readonly #vm: VM;
  readonly #evm: EVM;
  readonly #state: ContractState;
  readonly #turns: Turns;
  /** The transactions of a block share one header. */
  readonly #blocks = new WeakMap<HeaderData, Block>();

  private constructor(parts: { vm: VM; evm: EVM; state: ContractState; turns: Turns }) {
    this.#vm = parts.vm;
    this.#evm = parts.evm;
    this.#state = parts.state;
    this.#turns = parts.turns;
  }

  /**
   * With Ethereum's precompiles and the chain's own.
   * @yields while it is made
   */
  static *create(
    rules: Common,
    others: {
      readonly natives: readonly NativeContract[];
      readonly hasSurcharges?: boolean;
    },
  ): Work<Machine> {
    const { natives, hasSurcharges = true } = others;
    const dearer = hasSurcharges ? dearerSteps : undefined;
    const turns = new Turns();
    rules.updateParams(paramsEVM);
    return yield* turns.run(async () => {
      const state = new ContractState();
      const calls = new NativeCalls(state);
      const evm = await createEVM({
        common: rules,
        stateManager: state,
        blockchain: new Blocks(state),
        customPrecompiles: [
          ...(hasSurcharges ? pricedPrecompiles(rules, turns) : []),
          ...natives.map((native) => calls.precompile(native)),
        ],
        customOpcodes: [...new RunAhead(rules, { turns, dearer }).opcodes],
      });
      defined(evm.events, "the EVM tells what it runs").on("beforeMessage", (message) =>
        calls.announce(message),
      );
      const vm = await createVM({ common: rules, stateManager: state, evm });
      return new Machine({ vm, evm, state, turns });
    });
  }

  /**
   * @throws where the transaction may not run at all: then it has changed nothing.
   * @yields while it runs
   */
  *run({ transaction: tx, header, ground, adapt }: MachineRun): Work<RunTxResult> {
    const block = this.#blockOf(header);
    const state = this.#state;
    state.begin(ground);
    const undo = adapt?.(this.#evm);
    try {
      const run = runTx.bind(undefined, this.#vm, { tx, block, skipHardForkValidation: true });
      const result = yield* this.#turns.run(run);
      if (state.failure === undefined) return result;
    } catch (error) {
      if (state.failure === undefined) throw error;
    } finally {
      undo?.();
    }
    throw state.failure.error;
  }

  #blockOf(header: HeaderData): Block {
    const options = { common: this.#vm.common, skipConsensusFormatValidation: true };
    const block = this.#blocks.get(header) ?? createBlock({ header }, options);
    this.#blocks.set(header, block);
    return block;
  }
}
