import type { JsonObject } from "@pyralog/chain/types";
import { CommandError, type CallContext } from "#context";

export interface Sent {
  /** `final` comes from chain data. `accepted` and `proved` may be only the sequencer's claim. */
  readonly status: "dry-run" | "unknown" | "accepted" | "proved" | "final";
  /** A deposit's transaction, or a signed operation. Empty after a dry run. */
  readonly hash: string;
  /** The queue's or the sequencer's fee. */
  readonly fee: bigint;
  /** Gas used by a deposit's transaction. */
  readonly gasUsed?: bigint | undefined;
  /** Set once the operation is final. */
  readonly batch?: bigint;
  readonly height?: bigint;
}

/** The JSON is a superset of a transaction's result. */
export function answerOperation(
  { output }: CallContext,
  sent: Sent & { readonly more?: JsonObject },
): void {
  const { status, hash, fee, batch, height, gasUsed } = sent;
  const json = {
    hash: hash === "" ? null : hash,
    height: numberOrNull(height),
    code: 0,
    codespace: "",
    gasUsed: numberOrNull(gasUsed),
    log: "",
    status,
    batch: numberOrNull(batch),
    operationFee: String(fee),
    ...(status === "dry-run" && { dryRun: true }),
    ...sent.more,
  };
  const final = `${hash}  final in batch ${batch}, height ${height}`;
  const text = status === "final" ? final : `${hash}  ${status}, not final`;
  output.answer({ json, text: status === "dry-run" ? "Nothing was signed or sent." : text });
}

/** Prints the known status, and returns the error to throw. */
export function notFinal(
  context: CallContext,
  sent: Sent & { readonly advice: string },
): CommandError {
  answerOperation(context, sent);
  const message = `${sent.hash} is not final yet, and may still become so; ${sent.advice}`;
  return new CommandError({ code: "NOT_FINAL", message, facts: { hash: sent.hash } });
}

function numberOrNull(value: bigint | undefined): number | null {
  return value === undefined ? null : Number(value);
}
