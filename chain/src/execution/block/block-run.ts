/**
 * One block on its own overlay: the modules' work before it, transaction by transaction, the
 * modules' work after it. It is what PrepareProposal selects from, ProcessProposal judges and
 * FinalizeBlock answers with. Which of them runs it changes no byte.
 */
import { AssertionFailure, type Work } from "#base";
import type { StateReader } from "#merkle";
import type { ChainEvent, ConsensusParams, Height, TxResult, ValidatorUpdate } from "#types";
import { ProofsOwed, type LoudFailure, type OwedProof } from "#abci";
import { runBlockWork } from "./block-work.ts";
import type { Environment, BlockServices } from "../environment.ts";
import { Events } from "../module/events.ts";
import { GasMeter } from "../state/gas.ts";
import { HandlerContext } from "../module/handler-context.ts";
import { limits } from "../limits.ts";
import type { Keepers } from "../module/keepers.ts";
import type { BlockFacts } from "../module/context.ts";
import type { BlockContext, Invariant, InvariantView } from "../module/module.ts";
import { Overlay } from "../state/overlay.ts";
import { refusals, TxError } from "../module/refusals.ts";
import { failed, noGas } from "../tx/results.ts";
import type { Ran, TxLimits } from "../tx/runner.ts";
import { Store } from "../state/store.ts";
import type { HashedTx } from "../tx/transaction-cache.ts";

/** Where the block comes from: what its modules' own work looks at. */
export type BlockOrigin = Pick<BlockContext, "proposer" | "lastCommit" | "misbehavior" | "appHash">;

export class BlockRun {
  readonly environment: Environment;
  readonly overlay: Overlay;
  readonly loud: LoudFailure[] = [];
  /** Proofs without a verdict: with any, the block is as yet executed as if they were valid. */
  readonly owed: OwedProof[] = [];
  /** What the modules' own work told. */
  readonly events: ChainEvent[] = [];
  validatorUpdates: readonly ValidatorUpdate[] = [];
  readonly #services: BlockServices;
  readonly #block: BlockFacts;
  readonly #origin: BlockOrigin;
  readonly #params: ConsensusParams;
  readonly #limits: TxLimits;
  readonly #results: TxResult[] = [];
  /** Results and owed proofs before the latest transaction. */
  #resultsBefore = 0;
  #owedBefore = 0;
  #gasUsed = 0n;
  #gasWanted = 0n;
  #cpuLeft: bigint = limits.blockCpuMax;
  #cpuLeftBefore: bigint = limits.blockCpuMax;

  constructor(options: {
    readonly below: StateReader;
    readonly block: BlockFacts;
    readonly origin: BlockOrigin;
    readonly environment: Environment;
  }) {
    this.overlay = new Overlay(options.below);
    this.environment = options.environment;
    this.#services = options.environment.blocks;
    this.#block = options.block;
    this.#origin = options.origin;
    const { keepers } = this.#services;
    this.#params = keepers.consensus.params(freeStore(this.overlay));
    this.#limits = txLimits(this.overlay, { block: options.block, keepers });
  }

  get results(): readonly TxResult[] {
    return this.#results;
  }

  /** Whether the transactions so far asked for more gas than a block has. */
  get isOverGas(): boolean {
    const { maxGas } = this.#params.block;
    return maxGas >= 0n && this.#gasWanted > maxGas;
  }

  /** Whether the block has the gas that it asks for: told without running it. */
  hasRoomFor(tx: HashedTx): boolean {
    const { maxGas } = this.#params.block;
    if (maxGas < 0n) return true;
    return this.#gasWanted + (this.#services.runner.peek(tx)?.fee.gasLimit ?? 0n) <= maxGas;
  }

  get height(): Height {
    return this.#block.height;
  }

  /** What the block's CPU meter has left. */
  get cpuLeft(): bigint {
    return this.#cpuLeft;
  }

  /**
   * A transaction that needs more than `cpuMax` is not admitted, and uses those units up: a decided
   * block takes a bounded time, whatever it holds.
   * @throws what must stop the node; the caller may `undo` the transaction and go on.
   * @yields while the transaction waits
   */
  *deliver(tx: HashedTx, cpuMax = this.#cpuLeft): Work<Ran> {
    this.overlay.keep();
    this.#resultsBefore = this.#results.length;
    this.#owedBefore = this.owed.length;
    this.#cpuLeftBefore = this.#cpuLeft;
    const ran = this.#hasGasLeft() ? yield* this.#run(tx, cpuMax) : withoutGas();
    const { cpuUsed } = ran;
    if (cpuUsed !== undefined) this.#cpuLeft -= cpuUsed < cpuMax ? cpuUsed : cpuMax;
    this.#results.push(ran.result);
    this.#gasUsed += ran.result.gasUsed;
    this.#gasWanted += ran.result.gasWanted;
    return ran;
  }

  #hasGasLeft(): boolean {
    const { maxGas } = this.#params.block;
    return maxGas < 0n || this.#gasUsed < maxGas;
  }

  #run(tx: HashedTx, cpuMax: bigint): Work<Ran> {
    return this.#services.runner.run(tx, {
      overlay: this.overlay,
      block: this.#block,
      mode: "deliver",
      limits: this.#limits,
      loud: this.loud,
      owed: this.owed,
      cpuMax,
    });
  }

  /** Whether the latest transaction holds proofs that nobody has checked. */
  get isUnchecked(): boolean {
    return this.owed.length > this.#owedBefore;
  }

  /** @throws ProofsOwed */
  requireVerdicts(): void {
    if (this.owed.length > 0) throw new ProofsOwed(this.owed);
  }

  /** Takes back the latest transaction; those before it stay. */
  undo(): void {
    this.overlay.revert(0);
    this.owed.length = this.#owedBefore;
    this.#cpuLeft = this.#cpuLeftBefore;
    for (const { gasUsed, gasWanted } of this.#results.splice(this.#resultsBefore)) {
      this.#gasUsed -= gasUsed;
      this.#gasWanted -= gasWanted;
    }
  }

  /**
   * The modules' work before the first transaction; what an upgrade changes comes first.
   * @yields a pause
   */
  *begin(upgrade: (context: BlockContext) => void): Work<void> {
    const context = this.#contextOf("BeginBlock");
    upgrade(context);
    const steps = this.#services.modules.map((module) => ({
      name: `${module.name}: BeginBlock`,
      run: () => module.beginBlock?.(context),
    }));
    yield* runBlockWork(steps, this.#around(context));
  }

  /**
   * The modules' work after the last transaction.
   * @throws AssertionFailure where it breaks an invariant that only tests look at.
   * @yields a pause
   */
  *end(): Work<void> {
    const context = this.#contextOf("EndBlock");
    const written = this.overlay.mark();
    const steps = this.#services.modules.map((module) => ({
      name: `${module.name}: EndBlock`,
      run: () => module.endBlock?.(context),
    }));
    const updates = yield* runBlockWork(steps, this.#around(context));
    this.validatorUpdates = updates.flat();
    if (this.overlay.mark() !== written && this.#services.areAllChecked) this.checkInvariants();
  }

  /** Once the block is decided. Doing it again changes nothing. */
  decided(hash: Uint8Array): void {
    const store = freeStore(this.overlay);
    for (const module of this.#services.modules) module.decided?.(store, hash);
  }

  #contextOf(mode: "BeginBlock" | "EndBlock"): BlockContext {
    const { types, isIndexed } = this.#services;
    const gas = GasMeter.unlimited();
    const context = new HandlerContext({
      block: this.#block,
      store: new Store(this.overlay, gas),
      gas,
      events: new Events({ isIndexed, messageIndex: undefined, mode }, this.events),
      overlay: this.overlay,
      types,
      loud: this.loud,
      isBlockWork: true,
    });
    return Object.assign(context, this.#origin);
  }

  /** Every node looks at the same invariants here: what they say is part of the state. */
  #around({ events }: BlockContext): Parameters<typeof runBlockWork>[1] {
    const { overlay, loud } = this;
    return { overlay, events, loud, fault: () => this.#fault(({ scope }) => scope === "changes") };
  }

  /** @throws AssertionFailure where the block leaves an invariant broken. */
  checkInvariants(): void {
    const { areAllChecked } = this.#services;
    const fault = this.#fault(({ scope }) => scope === "changes" || areAllChecked);
    if (fault !== undefined) throw new AssertionFailure(fault);
  }

  #fault(isLookedAt: (invariant: Invariant) => boolean): string | undefined {
    const { overlay } = this;
    const view: InvariantView = {
      store: freeStore(overlay),
      block: this.#block,
      changes: (prefix) => overlay.changes(prefix),
    };
    for (const invariant of this.#services.invariants) {
      const fault = isLookedAt(invariant) ? invariant.check(view) : undefined;
      if (fault !== undefined) return `${invariant.name}: ${fault}`;
    }
    return undefined;
  }

  /** The consensus parameters, where the block changed them. */
  paramUpdates(): { readonly consensusParamUpdates?: ConsensusParams } {
    const after = this.#services.keepers.consensus.params(freeStore(this.overlay));
    return after === this.#params ? {} : { consensusParamUpdates: after };
  }
}

/** A store for what nobody pays for. */
export function freeStore(overlay: Overlay): Store {
  return new Store(overlay, GasMeter.unlimited());
}

/** What every transaction on top of this state may hold and cost. */
export function txLimits(
  overlay: Overlay,
  facts: {
    readonly block: BlockFacts;
    readonly keepers: Pick<Keepers, "consensus" | "accounts">;
  },
): TxLimits {
  const store = freeStore(overlay);
  const { maxGas } = facts.keepers.consensus.params(store).block;
  const { txGasMax } = facts.block.chain;
  const blockGasMax = maxGas >= 0n ? maxGas : limits.gasWantedMax;
  const gasMax = blockGasMax < txGasMax ? blockGasMax : txGasMax;
  return { gasMax, blockGasMax, params: facts.keepers.accounts.params(store) };
}

function withoutGas(): Ran {
  const error = new TxError(refusals.OUT_OF_GAS, "no block gas left to run tx");
  const result = failed({ error, gas: noGas, events: [] });
  return { result, isAdmitted: false, responses: [], transaction: undefined };
}
