/** Polls until an operation is final, and prints each change. */
import { ChainError } from "@pyralog/chain/base";
import { sleep } from "#platform";
import { plain } from "#text";
import { CommandError, timeoutMsFrom, type CallContext } from "#context";
import { unlessMissing, type SequencerClient, type SequencerStatus } from "./sequencer-client.ts";

const timeoutDefault = "30m";
const [pauseMsMin, pauseMsMax] = [20, 500];
/** Longer than a node takes to restart. */
const silenceMsMax = 120_000;
/** These errors say nothing about the operation, so they must not end the wait. */
const unanswered: ReadonlySet<string> = new Set([
  "NODE_UNREACHABLE",
  "RPC_REFUSED",
  "ANSWER_MALFORMED",
  "ROLLUP_DATA_INVALID",
]);

export class Waiting {
  /** False with `--wait none` or `--wait pool`. */
  readonly isWanted: boolean;
  readonly #context: CallContext;
  readonly #timeoutMs: number;
  readonly #said = new Map<string, string>();

  /** @throws CommandError `USAGE`, so create it before anything is sent */
  constructor(context: CallContext) {
    const { timeout = timeoutDefault, wait = "block" } = context.options;
    this.isWanted = wait === "block";
    this.#context = context;
    this.#timeoutMs = timeoutMsFrom(timeout);
  }

  /** Returns the first value that `look` finds, or undefined on timeout. */
  async until<Value>(look: () => Promise<Value | undefined>): Promise<Value | undefined> {
    const endMs = performance.now() + this.#timeoutMs;
    let answeredMs = performance.now();
    for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
      try {
        const found = await look();
        if (found !== undefined) return found;
        answeredMs = performance.now();
      } catch (error) {
        if (!(error instanceof ChainError && unanswered.has(error.code))) throw error;
        this.say("node", `warning: trying again: ${plain(error.message)}`);
      }
      if (performance.now() > Math.min(endMs, answeredMs + silenceMsMax)) return undefined;
      await sleep(pauseMs);
    }
  }

  /** Prints the line unless it repeats the last one on this topic. */
  say(topic: string, line: string): void {
    if (this.#said.get(topic) !== line && line !== "") this.#context.output.say(line);
    this.#said.set(topic, line);
  }

  /** Returns whether the sequencer is at work. */
  async sayProgress(sequencer: SequencerClient): Promise<boolean> {
    const status = await unlessMissing(sequencer.status());
    const line = status instanceof CommandError ? `warning: ${status.message}` : progressOf(status);
    this.say("sequencer", line);
    return !(status instanceof CommandError) && status.problem === "";
  }
}

/** Empty if there is no progress to report. */
export function progressOf({ activity, stage, percent, problem }: SequencerStatus): string {
  if (problem !== "") return `warning: ${problem}`;
  const tenths = Math.floor(percent / 10);
  const detail = stage === "" ? "" : `: ${stage}${tenths === 0 ? "" : `, ${tenths * 10} %`}`;
  if (activity === "proving") return "The sequencer is proving a batch …";
  if (activity !== "preparing") return "";
  return `The sequencer is preparing its proving key (minutes, at first use)${detail} …`;
}
