/** A sequencer's JSON-RPC methods. What they answer is a claim: only the chain makes it final. */
import { base64FromBytes, hexFromBytes, ok, refused, type Result } from "@pyralog/chain/base";
import { encodeSigned, type SignedIntent } from "@pyralog/circuits/accounts";
import {
  bigintAt,
  ClientError,
  createRpc,
  numberAt,
  textAt,
  textOrEmptyAt,
  type Rpc,
} from "#client";
import { sleep } from "#platform";
import { plain } from "#text";
import { CommandError, usage, type CallContext } from "#context";

export interface SequencerStatus {
  readonly rollupId: bigint;
  readonly operationFee: bigint;
  readonly poolSize: number;
  /** `idle`, `preparing`, `proving` or `submitting`. */
  readonly activity: string;
  readonly stage: string;
  readonly percent: number;
  /** Empty unless the sequencer is blocked. */
  readonly problem: string;
}

export interface PendingAccount {
  readonly balance: bigint;
  readonly nonce: bigint;
  readonly keyHash: bigint;
}

export type Claim =
  | { readonly status: "accepted" | "proved" | "unknown" }
  | { readonly status: "dropped"; readonly reason: string };

const naming = "name one with --sequencer URL, or `pyralog config set sequencer URL`";
const methodUnknown = -32_601;
const [busyTriesMax, busyPauseMs] = [30, 500];

export class SequencerClient {
  readonly url: string;
  readonly #context: CallContext;
  readonly #rpc: Rpc;
  readonly #rollupId: bigint;

  /** `--sequencer`, else the setting, else the node. */
  constructor(context: CallContext, rollupId: bigint) {
    const url = context.options.sequencer ?? context.settings.sequencer;
    if (url !== undefined && !(URL.canParse(url) && /^https?:/.test(url))) {
      throw usage(`"${url}" is not a sequencer's URL; write one such as http://127.0.0.1:26657`);
    }
    this.#context = context;
    this.#rollupId = rollupId;
    this.#rpc = url === undefined ? context.rpc : createRpc(url);
    this.url = this.#rpc.url;
  }

  /** @throws CommandError `NO_SEQUENCER`, as all methods do */
  async status(): Promise<SequencerStatus> {
    const answer = await this.#get("rollup_status", {});
    const [theirs, ours] = [textAt(answer, "chain_id"), (await this.#context.chain()).chainId];
    if (theirs !== ours) throw this.#missing(`serves the chain ${theirs}, not ${ours}; ${naming}`);
    return {
      rollupId: bigintAt(answer, "rollup_id"),
      operationFee: bigintAt(answer, "operation_fee"),
      poolSize: numberAt(answer, "pool_size"),
      activity: plain(textAt(answer, "activity")),
      stage: plain(textAt(answer, "stage")),
      percent: numberAt(answer, "percent"),
      problem: plain(textAt(answer, "problem")),
    };
  }

  /** The account as it will be once the sequencer's pending operations are final. */
  async account(owner: Uint8Array): Promise<PendingAccount> {
    const answer = await this.#get("rollup_account", { owner: hexFromBytes(owner) });
    const digits = textAt(answer, "key_hash");
    const keyHash = /^[0-9a-f]{64}$/i.test(digits) ? BigInt(`0x${digits}`) : 0n;
    return { balance: bigintAt(answer, "balance"), nonce: bigintAt(answer, "nonce"), keyHash };
  }

  async operation(hash: string): Promise<Claim> {
    const answer = await this.#get("rollup_operation", { hash });
    const status = textAt(answer, "status");
    if (status === "dropped") return { status, reason: plain(textOrEmptyAt(answer, "reason")) };
    // Only the chain can confirm finality, so the sequencer's "final" counts as "proved".
    if (status === "final" || status === "proved") return { status: "proved" };
    return { status: status === "accepted" ? status : "unknown" };
  }

  /** Sending the same operation again does no harm. A refusal begins with its code. */
  submit(signed: SignedIntent): Promise<Result<unknown, string>> {
    return this.#call("rollup_submit", { operation: base64FromBytes(encodeSigned(signed)) });
  }

  async #get(method: string, params: Readonly<Record<string, string>>): Promise<unknown> {
    const answer = await this.#call(method, params);
    if (answer.kind === "ok") return answer.value;
    throw this.#missing(`cannot serve now (${answer.error})`);
  }

  async #call(
    method: string,
    params: Readonly<Record<string, string>>,
  ): Promise<Result<unknown, string>> {
    const named = { ...params, rollup_id: String(this.#rollupId) };
    for (let tries = 1; ; tries++) {
      const answer = await this.#rpc.call(method, named).then(ok, (error: unknown) => {
        return refused(this.#refusalIn(error));
      });
      if (answer.kind === "ok" || !answer.error.startsWith("SEQUENCER_BUSY")) return answer;
      if (tries === busyTriesMax) throw this.#missing(`cannot serve now (${answer.error})`);
      await sleep(busyPauseMs);
    }
  }

  #refusalIn(error: unknown): string {
    if (!(error instanceof ClientError)) throw error;
    if (error.code !== "RPC_REFUSED") throw this.#missing(`does not answer; ${naming}`);
    const isNone =
      error.facts["rpcCode"] === methodUnknown || error.message.startsWith("NOT_A_SEQUENCER");
    if (isNone) throw this.#missing(`is not a sequencer; ${naming}`);
    return plain(error.message);
  }

  #missing(problem: string): CommandError {
    const message = `${this.url} ${problem}. \`pyralog rollup exit\` needs no sequencer`;
    return new CommandError({ code: "NO_SEQUENCER", message, facts: { url: this.url } });
  }
}

/** Returns the error if no sequencer answers, for callers that can go on without one. */
export function unlessMissing<Value>(asked: Promise<Value>): Promise<Value | CommandError> {
  return asked.catch((error: unknown) => {
    if (error instanceof CommandError && error.code === "NO_SEQUENCER") return error;
    throw error;
  });
}
