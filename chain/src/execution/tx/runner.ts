/**
 * Runs one transaction on an overlay: the ante handler, then all of its messages atomically.
 * Failures are rolled back and become results; only errors that must stop the node are thrown.
 */
import { ok, refused, type Result, type Work } from "#base";
import type { LoudFailure, OwedProof } from "#abci";
import type { Any, AuthParams } from "#codec";
import type { ChainEvent, TxResult } from "#types";
import { feeSourceOf, runAnte } from "./ante.ts";
import { Events, type IsIndexed } from "../module/events.ts";
import { refusalFrom } from "../module/failures.ts";
import { GasMeter } from "../state/gas.ts";
import { announce, HandlerContext, type MessageTypes } from "../module/handler-context.ts";
import { limits as executionLimits } from "../limits.ts";
import type { BlockFacts, BoundMessage, Context } from "../module/context.ts";
import type { Overlay } from "../state/overlay.ts";
import { refusals, TxError } from "../module/refusals.ts";
import { failed, formedResult, noGas, succeeded, type Gas } from "./results.ts";
import { Store } from "../state/store.ts";
import type { HashedTx, TransactionCache } from "./transaction-cache.ts";
import type { Transaction, AnteServices, SequenceNext } from "./admission.ts";
import type { FormedTransaction, AnteMode } from "./transaction-form.ts";
import type { Verdicts } from "./verdicts.ts";

export interface RunnerServices {
  readonly transactions: TransactionCache;
  readonly types: MessageTypes;
  readonly ante: AnteServices;
  readonly isIndexed: IsIndexed;
  readonly verdicts: Verdicts;
}

/** The limits on each transaction of a block. */
export interface TxLimits {
  readonly gasMax: bigint;
  readonly blockGasMax: bigint;
  readonly params: AuthParams;
}

/** The `gasWanted` that the SDK reports for a simulation. */
const unlimitedGas = 2n ** 64n - 1n;

export interface RunOptions {
  readonly overlay: Overlay;
  readonly block: BlockFacts;
  readonly mode: AnteMode;
  readonly limits: TxLimits;
  readonly loud: LoudFailure[];
  /**
   * Collects unverified proofs. Execution continues as if they were valid, so its result is
   * provisional until they are verified.
   */
  readonly owed: OwedProof[];
  readonly sequenceNext?: SequenceNext;
  /** The CPU units available; a whole block's by default. */
  readonly cpuMax?: bigint;
}

export interface Ran {
  readonly result: TxResult;
  /** Whether it passed the ante handler, and so has paid and may be included in a block. */
  readonly isAdmitted: boolean;
  readonly responses: readonly Any[];
  /** Undefined if it did not decode. */
  readonly transaction: Transaction | undefined;
  /** Only for a module-format transaction. If it did not fit, a lower bound on its need. */
  readonly cpuUsed?: bigint;
}

interface Run extends Omit<RunOptions, "sequenceNext" | "cpuMax"> {
  readonly sequenceNext: SequenceNext | undefined;
  readonly transaction: Transaction;
  readonly services: RunnerServices;
  readonly gas: GasMeter;
  readonly store: Store;
  readonly events: ChainEvent[];
}

export class Runner {
  readonly #services: RunnerServices;

  constructor(services: RunnerServices) {
    this.#services = services;
  }

  /**
   * Runs the ante handler and the messages.
   * @yields while a module-format transaction waits
   */
  *run(tx: HashedTx, options: RunOptions): Work<Ran> {
    const started = this.#start(tx, options);
    if (started.kind === "refused") return started.error;
    const run = started.value;
    const mark = run.overlay.mark();
    const ended = admit(run);
    if (ended !== undefined) return ended;
    if (run.mode === "deliver") this.#services.transactions.remember(tx, run.transaction);
    const { formed } = run.transaction;
    if (formed === undefined) return runMessages(run);
    const { cpuMax = executionLimits.blockCpuMax } = options;
    const ran = yield* runFormed(run, { formed, cpuMax });
    if (ran.cpuUsed <= cpuMax) return ran;
    run.overlay.revert(mark);
    const error = new TxError(refusals.OUT_OF_GAS, "no block CPU left to run tx");
    return { ...notRun(error), cpuUsed: ran.cpuUsed };
  }

  /** Runs only the ante handler, for CheckTx. */
  check(tx: HashedTx, options: RunOptions): Ran {
    const started = this.#start(tx, options);
    if (started.kind === "refused") return started.error;
    const run = started.value;
    return admit(run) ?? done(run, []);
  }

  /** Undefined if it does not decode. */
  peek(tx: HashedTx): Transaction | undefined {
    try {
      return this.#services.transactions.decode(tx);
    } catch {
      // Running the transaction reports the error and decides whether it is fatal.
      return undefined;
    }
  }

  #start(tx: HashedTx, options: RunOptions): Result<Run, Ran> {
    try {
      const transaction = this.#services.transactions.decode(tx);
      // A simulation pays no fee, so it is bounded by the per-transaction gas limit.
      const { overlay, block, mode, limits, loud, owed, sequenceNext } = options;
      const gas = new GasMeter(mode === "simulate" ? limits.gasMax : transaction.fee.gasLimit);
      const store = new Store(overlay, gas);
      const services = this.#services;
      // Listed field by field, because a spread is several times slower on this hot path.
      return ok({
        overlay,
        block,
        mode,
        limits,
        loud,
        owed,
        sequenceNext,
        transaction,
        services,
        gas,
        store,
        events: [],
      });
    } catch (error) {
      return refused(notRun(refusalFrom(error, { where: "decoding", loud: options.loud })));
    }
  }
}

export function notRun(error: TxError): Ran {
  const result = failed({ error, gas: noGas, events: [] });
  return { result, isAdmitted: false, responses: [], transaction: undefined };
}

/** Runs the ante handler or its replacement. Returns the outcome if rejected, else undefined. */
function admit(run: Run): Ran | undefined {
  const { transaction, mode, overlay, loud, sequenceNext } = run;
  const { gasMax, blockGasMax, params } = run.limits;
  const services = run.services.ante;
  const mark = overlay.mark();
  const context = contextOf(run, undefined);
  const admission = transaction.admission ?? runAnte;
  try {
    admission({
      transaction,
      context,
      mode,
      overlay,
      gasMax,
      blockGasMax,
      params,
      services,
      sequenceNext,
    });
    for (const message of transaction.messages) checkProofs(message, { run, context });
    return undefined;
  } catch (error) {
    overlay.revert(mark);
    const refusal = refusalFrom(error, { where: "ante chain", loud });
    run.events.length = 0;
    return fell(run, { error: refusal, isAdmitted: false });
  }
}

function checkProofs(
  message: BoundMessage,
  { run, context }: { readonly run: Run; readonly context: Context },
): void {
  if (message.owed === undefined) return;
  const { coins: fee, gasLimit } = run.transaction.fee;
  const { feeCollector } = run.services.ante;
  const proofs = message.owed(context, { fee, gasLimit, feeCollector });
  // A simulated transaction may not have its proofs yet.
  if (run.mode === "simulate") return;
  for (const proof of proofs) {
    const isValid = run.services.verdicts.find(proof.id);
    if (isValid === false) throw new TxError(refusals.PROOF_INVALID);
    if (isValid === undefined) run.owed.push(proof);
  }
}

function runMessages(run: Run): Ran {
  const { transaction, overlay, loud, events } = run;
  const mark = overlay.mark();
  const eventsBefore = events.length;
  const responses: Any[] = [];
  for (const [index, message] of transaction.messages.entries()) {
    try {
      responses.push(runMessage(message, contextOf(run, index)));
    } catch (error) {
      overlay.revert(mark);
      events.length = eventsBefore;
      const refusal = refusalFrom(error, { where: message.typeUrl, loud });
      const told = refusal.within(`failed to execute message; message index: ${index}`);
      return fell(run, { error: told, isAdmitted: true });
    }
  }
  return done(run, responses);
}

/**
 * Runs a module-format transaction, which meters its own gas and builds its own result. Any
 * exception is an internal error.
 * @yields while it waits
 */
function* runFormed(
  run: Run,
  { formed, cpuMax }: { readonly formed: FormedTransaction; readonly cpuMax: bigint },
): Work<Ran & { readonly cpuUsed: bigint }> {
  const { transaction, overlay, loud, events } = run;
  const mark = overlay.mark();
  const eventsBefore = events.length;
  const context = contextOf(run, undefined);
  try {
    const outcome = yield* formed.execute({ context, overlay, cpuMax });
    const gas = { wanted: formed.gasLimit, used: outcome.gasUsed };
    return {
      result: formedResult(outcome, { gas, events }),
      isAdmitted: true,
      responses: [],
      transaction,
      cpuUsed: outcome.cpuUsed,
    };
  } catch (error) {
    overlay.revert(mark);
    events.length = eventsBefore;
    const refusal = refusalFrom(error, { where: "a transaction of another form", loud });
    run.gas.consume(Number(formed.gasLimit - run.gas.used), "failed run");
    return { ...fell(run, { error: refusal, isAdmitted: true }), cpuUsed: formed.cpuMax };
  }
}

function runMessage(message: BoundMessage, context: Context): Any {
  announce(context, message);
  return { typeUrl: message.responseTypeUrl, value: message.execute(context) };
}

function contextOf(run: Run, messageIndex: number | undefined): Context {
  const { block, store, gas, mode, overlay, loud } = run;
  const isSilent = mode === "check" || mode === "recheck";
  const events = isSilent ? Events.silent : eventsOf(run, messageIndex);
  const { types } = run.services;
  const isBlockWork = false;
  const fee = run.transaction.fee.coins;
  // The granter's address is valid only once the ante handler has passed.
  const feeSource =
    messageIndex === undefined ? undefined : feeSourceOf(run.transaction, block.addresses);
  return new HandlerContext({
    block,
    store,
    gas,
    events,
    fee,
    feeSource,
    overlay,
    types,
    loud,
    isBlockWork,
    isSimulated: mode === "simulate",
  });
}

function eventsOf({ events, services }: Run, messageIndex: number | undefined): Events {
  const { isIndexed } = services;
  return new Events({ isIndexed, messageIndex: messageIndex?.toString() }, events);
}

function gasOf({ mode, transaction, gas }: Run): Gas {
  const wanted = mode === "simulate" ? unlimitedGas : transaction.fee.gasLimit;
  return { wanted, used: gas.used };
}

function done(run: Run, responses: readonly Any[]): Ran {
  const result = succeeded({ gas: gasOf(run), events: run.events, responses });
  return { result, isAdmitted: true, responses, transaction: run.transaction };
}

function fell(run: Run, outcome: { readonly error: TxError; readonly isAdmitted: boolean }): Ran {
  const { error, isAdmitted } = outcome;
  const result = failed({ error, gas: gasOf(run), events: run.events });
  return { result, isAdmitted, responses: [], transaction: run.transaction };
}
