/**
 * Runs one operation at a time: prepare, review, send. The state is outside the dialog, so closing
 * it loses nothing, and an operation of unknown outcome is remembered in storage.
 */
import { signal } from "@preact/signals";
import { ChainError } from "@pyralog/chain/base";
import { explainError, type Sending } from "@pyralog/sdk/actions";
import { fetchGasPrice, type Rpc } from "@pyralog/sdk/client";
import { createClient, type Client } from "@pyralog/sdk/library";
import type { ComponentChildren } from "preact";
import { chain, denom, rpc } from "../chain/head.ts";
import { isExtension, type Wallet } from "./state.ts";
import { remember, unsettledOf, watched, type Unsettled } from "./unsettled.ts";

export interface Progress {
  readonly stage: string;
  /** From 0 to 1, if the stage has a measure. */
  readonly done?: number;
}

interface Preview {
  readonly fee: bigint;
  /** Transactions that join notes before a private payment. */
  readonly merges?: number;
}

export interface Session {
  readonly client: Client;
  readonly sending: Required<Pick<Sending, "from" | "gasPrice">> & {
    readonly confirm: (preview: Preview) => Promise<boolean>;
  };
  readonly onProgress: (progress: Progress) => void;
}

export interface Outcome {
  /** Of a transaction in a block. */
  readonly hash?: string;
  readonly note?: ComponentChildren;
}

export interface Plan {
  readonly words: string;
  readonly facts?: Readonly<Record<string, ComponentChildren>>;
  /** A rollup operation is what pays, not the transaction that may register its key. */
  readonly isRollupOperation?: boolean;
  /** The public account does not sign it. */
  readonly isFromPool?: boolean;
  /** Must call `sending.confirm` before it signs. */
  readonly send: (session: Session) => Promise<Outcome>;
}

export type Run =
  | { readonly step: "editing"; readonly error?: string }
  | { readonly step: "preparing" | "sending"; readonly progress: Progress }
  | {
      readonly step: "review";
      readonly plan: Plan;
      readonly preview: Preview;
      readonly answer: (isAgreed: boolean) => void;
    }
  | { readonly step: "done"; readonly words: string; readonly outcome: Outcome };

export const run = signal<Run>({ step: "editing" });
/** Counts the operations that may have changed a balance. */
export const sentCount = signal(0);
/** The operation that may change `run`. One that was cancelled ends unseen. */
let current: object | undefined;

const refusals: ReadonlySet<string> = new Set([
  "FUNDS_INSUFFICIENT",
  "OPERATION_REFUSED",
  "SIGNER_REFUSED",
  "STAMP_TOO_HARD",
  "TX_FAILED",
  "TX_REFUSED",
]);

export async function start(connected: Wallet, planOf: () => Plan | Promise<Plan>): Promise<void> {
  if (run.value.step !== "editing") return;
  const own = {};
  current = own;
  const show = (next: Run): void => void (current === own && (run.value = next));
  show({ step: "preparing", progress: { stage: "Working out the fee" } });
  try {
    const plan = await planOf();
    const outcome = await carryOut(connected, { plan, show, isCurrent: () => current === own });
    show({ step: "done", words: plan.words, outcome });
  } catch (error) {
    const isQuiet =
      codeOf(error) === "REFUSED_BY_USER" || unsettledOf(connected.address) !== undefined;
    show({ step: "editing", ...(!isQuiet && { error: explain(error) }) });
  }
}

/** Gives up whatever is not signed yet. An operation that is being sent goes on. */
export function cancel(): void {
  const now = run.value;
  if (now.step === "sending") return;
  if (now.step === "review") now.answer(false);
  current = undefined;
  run.value = { step: "editing" };
}

async function carryOut(
  connected: Wallet,
  work: { plan: Plan; show: (next: Run) => void; isCurrent: () => boolean },
): Promise<Outcome> {
  const { plan, show } = work;
  let [isAgreed, mergesLeft] = [false, 0];
  let record: Unsettled | undefined;
  const keep = (more: Partial<Unsettled>): void => {
    record = { ...record, words: plan.words, ...more };
    remember(connected.address, record);
  };
  const onProgress = (progress: Progress): void =>
    show({ step: isAgreed ? "sending" : "preparing", progress });
  const node = watched(rpc(), {
    method: plan.isRollupOperation === true ? "rollup_submit" : "broadcast_tx_sync",
    onSend(request) {
      if (mergesLeft-- <= 0) keep({ request });
      onProgress({ stage: "Waiting for the network" });
    },
    onLost: () => onProgress({ stage: "The connection was lost. Looking for the outcome" }),
  });
  const confirm = async (preview: Preview): Promise<boolean> => {
    if (!work.isCurrent()) return false;
    isAgreed = await new Promise((answer) => show({ step: "review", plan, preview, answer }));
    if (!isAgreed) return false;
    mergesLeft = preview.merges ?? 0;
    // MetaMask sends the transaction itself, unseen by the page.
    if (connected.name === "MetaMask" && plan.isFromPool !== true) keep({});
    const asks = isExtension(connected) && plan.isFromPool !== true;
    onProgress({ stage: asks ? `Waiting for ${connected.name}` : "Signing" });
    return true;
  };
  const { client, sending } = await sessionOf(connected, node);
  try {
    const outcome = await plan.send({ client, sending: { ...sending, confirm }, onProgress });
    remember(connected.address, undefined);
    return outcome;
  } catch (error) {
    const hash = error instanceof ChainError ? error.facts["hash"] : undefined;
    if (mayTakeEffect(error, record)) keep(typeof hash === "string" ? { hash } : {});
    else if (record !== undefined) remember(connected.address, undefined);
    throw error;
  } finally {
    if (isAgreed) sentCount.value++;
  }
}

/** For reading: its `confirm` declines. The gas price is this node's minimum. */
export async function sessionOf(connected: Wallet, node: Rpc = rpc()): Promise<Session> {
  const [client, price] = await Promise.all([createClient(node), fetchGasPrice(node, denom())]);
  const gasPrice = `${price}${denom()}`;
  const sending = { from: connected.account, gasPrice, confirm: () => Promise.resolve(false) };
  return { client, sending, onProgress: () => undefined };
}

function explain(error: unknown): string {
  return explainError(error, chain().denominations);
}

/** For `useLoad` and `useTask`, which show an error's message. */
export function explained<Value>(work: Promise<Value>): Promise<Value> {
  return work.catch((cause: unknown) => {
    throw new Error(explain(cause), { cause });
  });
}

/** Once a request has left the page, only a refusal or a failed transaction settles it. */
function mayTakeEffect(error: unknown, record: Unsettled | undefined): boolean {
  const code = codeOf(error) ?? "";
  if (record?.request === undefined) return code === "NOT_FINAL" || code === "ANSWER_LOST";
  if (error instanceof ChainError && code === "RPC_REFUSED") {
    return error.facts["method"] !== record.request.method;
  }
  return !refusals.has(code);
}

function codeOf(error: unknown): string | undefined {
  return error instanceof ChainError ? error.code : undefined;
}
