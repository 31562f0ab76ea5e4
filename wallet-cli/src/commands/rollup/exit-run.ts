/** Carries out the steps of one owner's exit from one rollup. */
import { ChainError, defined, equalBytes } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { bytesFromField } from "@pyralog/circuits/notes";
import type { FinalBatch } from "@pyralog/circuits/rollup-reader";
import { exitWire, forceExitWire, freezeWire } from "@pyralog/circuits/rollup-wires";
import type { Context } from "../context.ts";
import { agree, anyOf, draftMessage, ownerOf, sendMessage } from "./chain-message.ts";
import { textOf } from "./coins.ts";
import { exitStepOf, type ExitStep } from "./exit-step.ts";
import { FollowedRollup } from "./followed-rollup.ts";
import type { RollupPerson } from "./person.ts";
import { Waiting } from "./waiting.ts";

type Sending = "force" | "freeze" | "exit";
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

const laterSteps = [
  "If no batch comes before the deadline, this command then freezes the rollup for everybody,",
  "and exits by Merkle path, with one transaction each.",
];

export class Exit {
  readonly steps: TakenStep[] = [];
  readonly #context: Context;
  readonly #person: RollupPerson;
  readonly #waiting: Waiting;
  /** The amounts of the owner's deposits that no batch has taken, by their index in the queue. */
  readonly #deposits = new Map<bigint, bigint>();
  #queueTaken: bigint;
  #paid = 0n;

  constructor(context: Context, person: RollupPerson) {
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

  /** Returns undefined to go on. */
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
    const { rollup, key } = this.#person;
    const batches: FinalBatch[] = [];
    const view = await rollup.refresh((batch) => void batches.push(batch));
    const index = view.tree.indexOf(key.address);
    for (const operation of batches.flatMap(({ operations }) => operations)) {
      if (!("fee" in operation)) this.#deposits.delete(this.#queueTaken++);
      if (operation.kind === "forcedExit" && operation.from === index)
        this.#paid += operation.amount;
    }
    this.#noteDeposits();
    const hasExited = view.rollup.frozen && (await rollup.registered(key.address))?.exited === true;
    const hasForced = this.steps.some(({ step }) => step === "force");
    return exitStepOf({ view, owner: key.address, hasExited, hasForced });
  }

  #noteDeposits(): void {
    const { rollup, key } = this.#person;
    for (const entry of rollup.view.queue) {
      if (entry.kind !== "deposit" || !equalBytes(entry.owner, key.address)) continue;
      this.#deposits.set(entry.index, entry.amount);
    }
  }

  #waitLine(step: "wait" | "refund"): string {
    if (step === "refund") return "Waiting for the chain to refund the queue …";
    const minutes = (this.#person.rollup.view.rollup.secondsLeft + 59n) / 60n;
    const rounded = minutes <= 60n ? `${minutes} min` : `${(minutes + 59n) / 60n} h`;
    return `Waiting for a batch; without one, the rollup can be frozen within ${rounded} …`;
  }

  /** Somebody else's batch, freeze or exit may come first; that is no failure. */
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

  /** Asks only before the first transaction. Returns false on a dry run. */
  async #send(step: Sending): Promise<boolean> {
    const [context, person] = [this.#context, this.#person];
    const plan = await this.#planOf(step);
    const drafted = await draftMessage(context, { person, ...plan });
    if (this.steps.length > 0) {
      for (const line of drafted.preview) context.output.say(line);
    } else if (
      !(await agree(context, [...drafted.preview, ...(step === "force" ? laterSteps : [])]))
    ) {
      return false;
    }
    const sending = await sendMessage(context, drafted);
    const height = this.#waiting.isWanted ? Number((await sending.included()).height) : null;
    this.steps.push({ rollup: Number(person.rollup.id), step, hash: sending.hash, height });
    if (height !== null) this.#paid += plan.paid;
    return true;
  }

  async #planOf(step: Sending): Promise<Plan> {
    const { chain, rollup } = this.#person;
    const [rollupId, owner] = [rollup.id, ownerOf(this.#context, this.#person)];
    if (step === "exit") return this.#planExit(owner);
    if (step === "freeze") {
      const doing = [`freezes rollup ${rollupId}, whose queue is overdue, and then exits from it`];
      return {
        message: anyOf(freezeWire, { sender: owner, rollupId }),
        spent: 0n,
        paid: 0n,
        doing,
      };
    }
    const fee = BigInt((await rollup.params()).queueFee);
    const message = anyOf(forceExitWire, { owner, rollupId, feeMax: String(fee) });
    const doing = [
      `forces the whole balance out of rollup ${rollupId}`,
      `and pays a queue fee of ${textOf(fee, chain)}`,
    ];
    return { message, spent: fee, paid: 0n, doing };
  }

  async #planExit(owner: string): Promise<Plan> {
    const { chain, key, rollup: followed } = this.#person;
    const rollup = followed.isRootRight()
      ? followed
      : await FollowedRollup.rebuild(this.#context, followed.id);
    const { tree } = rollup.view;
    const index = defined(tree.indexOf(key.address), "the owner has an account");
    const { keyHash, balance, nonce, dataRoot } = defined(tree.at(index), "the index is in use");
    const message = anyOf(exitWire, {
      sender: owner,
      owner,
      rollupId: rollup.id,
      keyHash: bytesFromField(keyHash),
      balance: String(balance),
      nonce,
      dataRoot: bytesFromField(dataRoot),
      path: tree.pathOf(index).map(bytesFromField),
    });
    const doing = [`takes ${textOf(balance, chain)} out of the frozen rollup ${rollup.id}`];
    return { message, spent: 0n, paid: balance, doing };
  }
}
