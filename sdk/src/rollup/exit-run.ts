/** Carries out the steps of one owner's exit from one rollup. */
import { ChainError, equalBytes } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import type { FinalBatch } from "@pyralog/circuits/rollup-reader";
import {
  claimExitWire,
  exitWire,
  forceContractExitWire,
  forceExitWire,
  freezeWire,
} from "@pyralog/circuits/rollup-wires";
import { anyOf } from "#actions";
import type { CallContext } from "#context";
import { agree, draftMessage, ownerOf, sendMessage, type DraftedMessage } from "./chain-message.ts";
import { textOf } from "./coins.ts";
import { exitStepOf, type ExitStep } from "./exit-step.ts";
import { claimOf, draftFromBalance } from "./from-balance.ts";
import { holdingsOf } from "./holdings.ts";
import type { RollupPerson } from "./person.ts";
import { Waiting } from "./waiting.ts";

type Sending = "force" | "freeze" | "claim" | "exit";
type Status = "final" | "waiting" | "dry-run";

export interface TakenStep {
  readonly rollup: number;
  readonly step: Sending;
  readonly hash: string;
  /** Null if no block was awaited. */
  readonly height: number | null;
}

interface Plan {
  readonly message: Any;
  readonly spent: bigint;
  readonly paid: bigint;
  readonly doing: readonly string[];
}

const actions = { force: "forceExit", freeze: "freeze", claim: "exit", exit: "exit" } as const;

export class Exit {
  readonly steps: TakenStep[] = [];
  readonly #context: CallContext;
  readonly #person: RollupPerson;
  readonly #waiting: Waiting;
  /** The amounts of the owner's deposits that no batch has taken, by their index in the queue. */
  readonly #deposits = new Map<bigint, bigint>();
  #queueTaken: bigint;
  #paid = 0n;
  /** The owner whose coins exit. It may differ from the person, who signs and pays the fees. */
  readonly #owner: Uint8Array;
  /** The owner's forced exit in the queue, and the time until it can be claimed. */
  #forced: { readonly index: bigint; readonly seconds: bigint | undefined } | undefined;
  /** The part of the forced exit's amount that claims have already paid out. */
  #claimed = 0n;

  constructor(
    context: CallContext,
    { person, owner }: { readonly person: RollupPerson; readonly owner: Uint8Array },
  ) {
    this.#owner = owner;
    this.#context = context;
    this.#person = person;
    this.#waiting = new Waiting(context);
    this.#queueTaken = person.rollup.view.rollup.queueHead;
    this.#noteDeposits();
  }

  get paid(): bigint {
    const { frozen, queueHead } = this.#person.rollup.view.rollup;
    const refunds = [...this.#deposits].filter(([index]) => frozen && index < queueHead);
    return refunds.reduce((sum, [, amount]) => sum + amount, this.#paid);
  }

  async run(): Promise<Status> {
    return (await this.#waiting.until(() => this.#advance())) ?? "waiting";
  }

  /** Returns undefined if more steps follow. */
  async #advance(): Promise<Status | undefined> {
    const step = await this.#dueStep();
    if (step === "done") return "final";
    if (step === "wait" || step === "refund") {
      this.#waiting.say("exit", this.#waitLine(step));
      if (this.#context.options.dryRun === true) return "dry-run";
    } else if (!(await this.#try(step))) {
      return "dry-run";
    }
    return this.#waiting.isWanted ? undefined : "waiting";
  }

  async #dueStep(): Promise<ExitStep> {
    const [{ rollup }, owner] = [this.#person, this.#owner];
    const batches: FinalBatch[] = [];
    const view = await rollup.refresh((batch) => void batches.push(batch));
    const index = view.tree.indexOf(owner);
    for (const operation of batches.flatMap(({ operations }) => operations)) {
      if (!("fee" in operation)) this.#deposits.delete(this.#queueTaken++);
      if (operation.kind === "forcedExit" && operation.from === index)
        this.#paid += operation.amount - this.#claimed;
    }
    this.#noteDeposits();
    const { balance } = await holdingsOf(rollup, owner);
    this.#claimed = (view.tree.find(owner)?.balance ?? 0n) - balance;
    const entry = view.queue.find(
      (one) => one.kind === "forcedExit" && equalBytes(one.owner, owner),
    );
    this.#forced = entry && {
      index: entry.index,
      seconds: await rollup.secondsUntilDue(entry.index),
    };
    const hasForced = this.steps.some(({ step }) => step === "force");
    return exitStepOf({
      view,
      owner,
      balance,
      hasForced,
      hasClaimed: this.#claimed > 0n,
      isDue: this.#forced?.seconds === 0n,
    });
  }

  #noteDeposits(): void {
    for (const entry of this.#person.rollup.view.queue) {
      if (entry.kind !== "deposit" || !equalBytes(entry.owner, this.#owner)) continue;
      this.#deposits.set(entry.index, entry.amount);
    }
  }

  #waitLine(step: "wait" | "refund"): string {
    if (step === "refund") return "Waiting for the chain to refund the queue …";
    const due = this.#forced?.seconds;
    if (due !== undefined)
      return `Waiting for a batch; the exit needs none after ${rounded(due)} …`;
    const left = rounded(this.#person.rollup.view.rollup.secondsLeft);
    return `Waiting for a batch; without one, the rollup can be frozen within ${left} …`;
  }

  async #laterSteps(): Promise<readonly string[]> {
    const deadline = rounded((await this.#person.rollup.params()).deadlineSeconds);
    return [
      `If no batch pays it within ${deadline}, this command then takes the balance by Merkle path.`,
      "If the queue is overdue, it first freezes the rollup for everybody. Each is a transaction.",
    ];
  }

  /** Tolerates another party's batch, freeze or exit getting there first. */
  async #try(step: Sending): Promise<boolean> {
    try {
      return await this.#send(step);
    } catch (error) {
      const code = error instanceof ChainError ? error.code : "";
      const isRefused = code === "TX_FAILED" || code === "QUERY_REFUSED";
      if (isRefused && (await this.#dueStep()) !== step) return true;
      throw error;
    }
  }

  /** Prompts only before the first transaction. Returns false on a dry run. */
  async #send(step: Sending): Promise<boolean> {
    const [context, person] = [this.#context, this.#person];
    const drafted = await this.#draft(step);
    if (this.steps.length > 0) {
      for (const line of drafted.preview) context.output.say(line);
    } else if (
      !(await agree(context, [
        ...drafted.preview,
        ...(step === "force" ? await this.#laterSteps() : []),
      ]))
    ) {
      return false;
    }
    const sending = await sendMessage(context, drafted);
    const height = this.#waiting.isWanted ? Number((await sending.included()).height) : null;
    this.steps.push({ rollup: Number(person.rollup.id), step, hash: sending.hash, height });
    if (height !== null) this.#paid += drafted.paid;
    if (height !== null && step === "claim") this.#claimed += drafted.paid;
    return true;
  }

  async #draft(step: Sending): Promise<DraftedMessage & { readonly paid: bigint }> {
    const [context, person] = [this.#context, this.#person];
    const plan = await this.#planOf(step);
    const drafted = await draftMessage(context, { person, ...plan }).catch((lack: unknown) => {
      if (!this.#isOwn) throw lack;
      const queueIndex = step === "claim" ? (this.#forced?.index ?? 0n) : 0n;
      const { doing, spent: queueFee } = plan;
      const action = actions[step];
      return draftFromBalance(context, { person, lack, action, doing, queueFee, queueIndex });
    });
    return { ...drafted, paid: plan.paid };
  }

  async #planOf(step: Sending): Promise<Plan> {
    if (step === "exit" || step === "claim") return this.#planPayout(step);
    const { chain, rollup } = this.#person;
    const [rollupId, sender] = [rollup.id, ownerOf(this.#context, this.#person)];
    if (step === "freeze") {
      const doing = [`freezes rollup ${rollupId}, whose queue is overdue, and then exits from it`];
      return { message: anyOf(freezeWire, { sender, rollupId }), spent: 0n, paid: 0n, doing };
    }
    const fee = BigInt((await rollup.params()).queueFee);
    const { address: owner } = this.#context.spelled(this.#owner, chain.prefix);
    const request = { sender, owner, rollupId, feeMax: String(fee) };
    const message = this.#isOwn
      ? anyOf(forceExitWire, request)
      : anyOf(forceContractExitWire, request);
    const doing = [
      `forces the whole balance${this.#whose} out of rollup ${rollupId}`,
      `and pays a queue fee of ${textOf(fee, chain)}`,
    ];
    return { message, spent: fee, paid: 0n, doing };
  }

  async #planPayout(step: "exit" | "claim"): Promise<Plan> {
    const [person, owner] = [this.#person, this.#owner];
    const queueIndex = this.#forced?.index ?? 0n;
    const claim = await claimOf(this.#context, { person, owner, queueIndex });
    const { balance } = await holdingsOf(person.rollup, owner);
    const message = step === "exit" ? anyOf(exitWire, claim.exit) : anyOf(claimExitWire, claim);
    const source = `${step === "exit" ? "the frozen " : ""}rollup ${person.rollup.id}`;
    const doing = [`takes ${textOf(balance, person.chain)}${this.#whose} out of ${source}`];
    return { message, spent: 0n, paid: balance, doing };
  }

  get #isOwn(): boolean {
    return equalBytes(this.#owner, this.#person.key.address);
  }

  get #whose(): string {
    const { address } = this.#context.spelled(this.#owner, this.#person.chain.prefix);
    return this.#isOwn ? "" : ` of ${address}`;
  }
}

function rounded(seconds: bigint): string {
  const minutes = (seconds + 59n) / 60n;
  return minutes <= 60n ? `${minutes} min` : `${(minutes + 59n) / 60n} h`;
}
